package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.EndpointView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "unexpose",
    description = "Remove this host's own endpoint from a network.",
    footer = {"", "Example:", "  weft unexpose blue"})
final class UnexposeCommand extends AgentCall<EndpointView> {
  @Parameters(paramLabel = "NETWORK", description = "Network name.")
  private String network = "";

  @Override
  EndpointView ask(ApiClient client) {
    return client.unexpose(network);
  }

  @Override
  String text(EndpointView removed) {
    return "network "
        + removed.network()
        + " is no longer exposed; released "
        + removed.ip()
        + "\n";
  }
}
