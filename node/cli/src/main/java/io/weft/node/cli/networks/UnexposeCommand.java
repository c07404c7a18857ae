package io.weft.node.cli.networks;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.EndpointView;
import io.weft.node.cli.common.AgentCall;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "unexpose",
    description = "Remove this host's own endpoint from a network.",
    footer = {"", "Example:", "  weft unexpose blue"})
public final class UnexposeCommand extends AgentCall<EndpointView> {
  @Parameters(paramLabel = "NETWORK", description = "Network name.")
  private String network = "";

  @Override
  protected EndpointView ask(ApiClient client) {
    return client.unexpose(network);
  }

  @Override
  protected String text(EndpointView removed) {
    return "network "
        + removed.network()
        + " is no longer exposed; released "
        + removed.ip()
        + "\n";
  }
}
