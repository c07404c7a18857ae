package io.weft.node.cli.diagnostics;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.NetworkList;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.StatusView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.table.StatusTable;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;

@Command(
    name = "status",
    description = {
      "Show this host's health: members, tunnels, quorum and warnings.",
      "JSON and YAML add details, such as its ID and Raft state."
    },
    footer = {"", "Example:", "  weft status -o json"})
public final class StatusCommand extends AgentCall<StatusView> {
  private Supplier<List<NetworkView>> networks = List::of;

  @Override
  protected StatusView ask(ApiClient client) {
    networks = () -> client.get("/v1/networks?local=true", NetworkList.class).networks();
    return client.status();
  }

  @Override
  protected String text(StatusView answer) {
    return StatusTable.of(answer, networks.get());
  }
}
