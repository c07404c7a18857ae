package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.StatusView;
import io.weft.node.table.StatusTable;
import picocli.CommandLine.Command;

@Command(
    name = "status",
    description = "Show this host's health: members, tunnels, quorum and warnings.",
    footer = {"", "Example:", "  weft status -o json"})
final class StatusCommand extends AgentCall<StatusView> {
  @Override
  StatusView ask(ApiClient client) {
    return client.status();
  }

  @Override
  String text(StatusView answer) {
    return StatusTable.of(answer);
  }
}
