package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.TunnelsView;
import io.weft.node.table.Listings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "tunnels",
    aliases = "tunnel",
    description = "Show the encrypted tunnel to each peer.",
    footer = {"", "Example:", "  weft tunnels -o json"})
final class TunnelsCommand extends AgentCall<TunnelsView> {
  @Mixin final ListOptions list = new ListOptions(ResourceType.TUNNEL);

  @Override
  TunnelsView ask(ApiClient client) {
    return client.tunnels();
  }

  @Override
  String text(TunnelsView answer) {
    return Listings.tunnels(answer, this::host);
  }
}
