package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.EndpointsView;
import io.weft.node.table.Listings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "endpoints",
    aliases = "endpoint",
    description = "Show the endpoints of all hosts.",
    footer = {"", "Example:", "  weft endpoints"})
final class EndpointsCommand extends AgentCall<EndpointsView> {
  @Mixin final ListOptions list = new ListOptions(ResourceType.ENDPOINT);

  @Override
  EndpointsView ask(ApiClient client) {
    return client.endpoints();
  }

  @Override
  String text(EndpointsView answer) {
    return Listings.endpoints(answer.endpoints(), this::host);
  }
}
