package io.weft.node.cli.networks;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.EndpointsView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.ListOptions;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.table.Listings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "endpoints",
    aliases = "endpoint",
    description = "Show the endpoints of all hosts.",
    footer = {"", "Example:", "  weft endpoints"})
public final class EndpointsCommand extends AgentCall<EndpointsView> {
  @Mixin final ListOptions list = new ListOptions(ResourceType.ENDPOINT);

  @Override
  protected EndpointsView ask(ApiClient client) {
    return client.endpoints();
  }

  @Override
  protected String text(EndpointsView answer) {
    return Listings.endpoints(answer.endpoints(), this::host);
  }
}
