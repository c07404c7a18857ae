package io.weft.node.cli.host;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.MembershipView;
import io.weft.node.api.view.RemovedView;
import io.weft.node.api.view.RevokedView;
import io.weft.node.bootstrap.HostBootstrap;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.CommandGroup;
import io.weft.node.cli.common.ConfigOption;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.RotationWait;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.table.Listings;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "node",
    aliases = {"nodes", "host", "hosts"},
    description = "Manage hosts.",
    subcommands = {
      RoleCommands.Promote.class,
      RoleCommands.Demote.class,
      ApprovalCommands.Approvals.class,
      ApprovalCommands.Approve.class,
      ApprovalCommands.Unapprove.class,
      NodeCommand.Remove.class,
      NodeCommand.Revoke.class,
      NodeCommand.Adopt.class
    },
    footer = {"", "Examples:", "  weft node remove h3", "  weft node revoke 3f2a91c07be4"})
public final class NodeCommand extends CommandGroup {
  @Command(
      name = "remove",
      description = {
        "Remove a failed host that will not return. Run this on a voter.",
        "Its address blocks are fenced and become free after the quarantine, its endpoints are"
            + " removed,",
        "and it is no longer a voter. If it does return, it keeps the blocks that were not"
            + " reassigned",
        "and detaches its other endpoints."
      },
      footer = {"", "Example:", "  weft node remove h3"})
  static final class Remove extends AgentCall<RemovedView> {
    @Parameters(
        paramLabel = "HOST",
        description = "Host name, or at least 8 characters of its ID from 'weft members'.")
    private String node = "";

    @Override
    protected RemovedView ask(ApiClient client) {
      return client.removeNode(node);
    }

    @Override
    protected String text(RemovedView removed) {
      return "node %s (%s) is removed; address blocks fenced: %d, free after %d s%n"
          .formatted(
              Listings.shortId(removed.node()),
              removed.name(),
              removed.fencedBlocks(),
              removed.freeAfterMillis() / 1000);
    }
  }

  @Command(
      name = "revoke",
      description = {
        "Permanently revoke a host. Run this on a voter.",
        "All hosts reject its identity and close its links and tunnels. Its address blocks are"
            + " fenced",
        "and it is no longer a voter. It can rejoin only as a new host, with a new token.",
        "Then rotates the gossip key and, if the host may have held its key, the CA."
      },
      footer = {"", "Example:", "  weft node revoke 3f2a91c07be4"})
  static final class Revoke implements Callable<Integer> {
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
      RevokedView revoked = client.revokeNode(node);
      String rotated = new HostRotations(client, wait, output, "revoked").await(revoked.node());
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

  @Command(
      name = "adopt",
      description = {
        "Let a copied data directory replace its original. Run this with the agent stopped.",
        "Use it only if the original is permanently down: otherwise both can assign the same addresses.",
        "A directory that was copied after a clean stop needs no adoption."
      },
      footer = {"", "Example:", "  weft node adopt"})
  static final class Adopt implements Callable<Integer> {
    @Mixin private final ConfigOption config = new ConfigOption();
    @Mixin private final OutputOption output = new OutputOption();

    @Override
    public Integer call() throws IOException {
      MembershipView adopted = HostBootstrap.adopt(config.file(), config.overrides());
      output.print(adopted, () -> JoinCommand.text(adopted, "will run on this machine in"));
      return ExitCodes.DONE;
    }
  }
}
