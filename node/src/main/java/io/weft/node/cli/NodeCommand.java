package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.RemovedView;
import io.weft.node.api.view.RevokedView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code weft node remove|revoke}. */
@Command(
    name = "node",
    aliases = {"nodes", "host", "hosts"},
    description = "Manage hosts.",
    subcommands = {NodeCommand.Remove.class, NodeCommand.Revoke.class},
    footer = {"", "Examples:", "  weft node remove h3", "  weft node revoke 3f2a91c07be4"})
final class NodeCommand extends CommandGroup {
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
    RemovedView ask(ApiClient client) {
      return client.removeNode(node);
    }

    @Override
    String text(RemovedView removed) {
      return "node %s (%s) is removed; address blocks fenced: %d, free after %d s%n"
          .formatted(
              QueryCommands.shortId(removed.node()),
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
        "and it is no longer a voter. It can rejoin only as a new host, with a new token."
      },
      footer = {"", "Example:", "  weft node revoke 3f2a91c07be4"})
  static final class Revoke extends AgentCall<RevokedView> {
    @Parameters(
        paramLabel = "ID",
        description = "Host name, or at least 8 characters of its ID from 'weft members'.")
    private String node = "";

    @Override
    RevokedView ask(ApiClient client) {
      return client.revokeNode(node);
    }

    @Override
    String text(RevokedView revoked) {
      return "node "
          + QueryCommands.shortId(revoked.node())
          + " ("
          + revoked.name()
          + ") is revoked; address blocks fenced: "
          + revoked.fencedBlocks()
          + "\n";
    }
  }
}
