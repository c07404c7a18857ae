package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.CaRotationView;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code weft ca rotate}. */
@Command(
    name = "ca",
    description = "Replace the cluster's certificate authority.",
    subcommands = {CaCommand.Rotate.class},
    footer = {"", "Example:", "  weft ca rotate"})
final class CaCommand extends CommandGroup {
  @Command(
      name = "rotate",
      description = {
        "Make a new CA and give every host a certificate of it; asked of a voter.",
        "Links and tunnels stay up. All hosts must be there, and none can join or leave. Join tokens",
        "and backups from before are void. Do it after a voter was revoked: it knew the CA's key."
      },
      footer = {"", "Example:", "  weft ca rotate"})
  static final class Rotate implements Callable<Integer> {
    @Mixin private final SocketOption socket = new SocketOption();
    @Mixin private final OutputOption output = new OutputOption();
    @Mixin private final RotationWait wait = new RotationWait();

    @Override
    public Integer call() throws InterruptedException {
      ApiClient client = socket.client();
      CaRotationView begun = client.rotateCa();
      while (!wait.isOff()) {
        List<String> behind = client.keys().ca().waitingFor();
        if (behind.isEmpty()) {
          break;
        }
        wait.pause("the new CA waits for " + String.join(", ", behind));
      }
      String how =
          wait.isOff()
              ? "is being installed; 'weft keys' shows how it goes"
              : "is the only one; make a new backup with 'weft registry backup'";
      output.print(
          begun,
          () ->
              "CA %s %s%nits hosts: %s%n"
                  .formatted(
                      QueryCommands.shortId(begun.fingerprint()),
                      how,
                      String.join(", ", begun.hosts())));
      return ExitCodes.DONE;
    }
  }
}
