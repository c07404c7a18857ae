package io.weft.node.cli.networks;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.EndpointView;
import io.weft.node.cli.common.AgentCall;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "detach",
    description = "Detach a local endpoint from its network.",
    footer = {"", "Example:", "  weft detach web1"})
public final class DetachCommand extends AgentCall<EndpointView> {
  @Parameters(
      paramLabel = "ENDPOINT",
      description = "Endpoint name, ID, or unique ID prefix of at least 4 characters.")
  private String endpoint = "";

  @Override
  protected EndpointView ask(ApiClient client) {
    return client.detach(endpoint);
  }

  @Override
  protected String text(EndpointView removed) {
    return "endpoint " + removed.name() + " (" + removed.ip() + ") is removed\n";
  }
}
