package io.weft.node.cli.host;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.RemovedView;
import io.weft.node.api.view.RevokedView;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.RotationWait;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.table.Listings;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code weft node remove} and {@code weft node revoke}. */
public final class RemovalCommands {
  private RemovalCommands() {}

  @Command(
      name = "remove",
      description = {
        "Remove a failed host that will not return.",
        "Revokes it and its join token, as 'weft node revoke' does, but refuses a host that is alive.",
        "Its address blocks become free after the quarantine. An ephemeral host may return."
      },
      footer = {"", "Example:", "  weft node remove h3"})
  public static final class Remove implements Callable<Integer> {
    @Mixin private final SocketOption socket = new SocketOption();
    @Mixin private final OutputOption output = new OutputOption();
    @Mixin private final RotationWait wait = new RotationWait();

    @Parameters(
        paramLabel = "HOST",
        description = "Host name, or at least 8 characters of its ID from 'weft members'.")
    private String node = "";

    @Override
    public Integer call() throws InterruptedException {
      ApiClient client = socket.client();
      HostRotations rotations = new HostRotations(client, wait, output, "removed");
      RemovedView removed = client.removeNode(node);
      String rotated = rotations.rotatesAny() ? rotations.await(removed.node()) + "\n" : "";
      output.print(
          removed,
          () ->
              "node %s (%s) is removed; address blocks fenced: %d, free after %d s%n%s"
                  .formatted(
                      Listings.shortId(removed.node()),
                      removed.name(),
                      removed.fencedBlocks(),
                      removed.freeAfterMillis() / 1000,
                      rotated));
      return ExitCodes.DONE;
    }
  }

  @Command(
      name = "revoke",
      description = {
        "Permanently revoke a host.",
        "All hosts reject its key and close its links and tunnels. Its address blocks are"
            + " fenced",
        "and it is no longer a voter. Its join token is revoked; it can rejoin only with a new one.",
        "Then rotates the gossip key and, if the host may have held its key, the CA."
      },
      footer = {"", "Example:", "  weft node revoke 3f2a91c07be4"})
  public static final class Revoke implements Callable<Integer> {
    @Mixin private final SocketOption socket = new SocketOption();
    @Mixin private final OutputOption output = new OutputOption();
    @Mixin private final RotationWait wait = new RotationWait();

    @Parameters(
        paramLabel = "ID",
        description = "Host name, or at least 8 characters of its ID from 'weft members'.")
    private String node = "";

    @Override
    public Integer call() throws InterruptedException {
      ApiClient client = socket.client();
      HostRotations rotations = new HostRotations(client, wait, output, "revoked");
      RevokedView revoked = client.revokeNode(node);
      String rotated = rotations.await(revoked.node());
      output.print(
          revoked,
          () ->
              "node %s (%s) is revoked; address blocks fenced: %d%n%s%n"
                  .formatted(
                      Listings.shortId(revoked.node()),
                      revoked.name(),
                      revoked.fencedBlocks(),
                      rotated));
      return ExitCodes.DONE;
    }
  }
}
