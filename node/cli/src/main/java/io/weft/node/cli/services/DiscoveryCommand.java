package io.weft.node.cli.services;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.DiscoveryTokenView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.cli.common.CommandGroup;
import picocli.CommandLine.Command;

@Command(
    name = "discovery",
    description = "Let Prometheus and Traefik find containers by their labels.",
    subcommands = {DiscoveryCommand.Enable.class, DiscoveryCommand.Disable.class},
    footer = {"", "Example:", "  weft discovery enable"})
public final class DiscoveryCommand extends CommandGroup {
  @Command(
      name = "enable",
      description = {
        "Serve discovery on this host's admin port, and print its bearer token.",
        "Repeating it prints the same token. See 'weft help guides/services'."
      },
      footer = {"", "Example:", "  weft discovery enable"})
  static final class Enable extends AgentCall<DiscoveryTokenView> {
    @Override
    protected DiscoveryTokenView ask(ApiClient client) {
      return client.call("POST", "/v1/discovery", null, DiscoveryTokenView.class);
    }

    @Override
    protected String text(DiscoveryTokenView view) {
      return view.token() + "\n";
    }
  }

  @Command(
      name = "disable",
      description = "Stop serving discovery, and revoke the token.",
      footer = {"", "Example:", "  weft discovery disable"})
  static final class Disable extends AgentCall<DiscoveryTokenView> {
    @Override
    protected DiscoveryTokenView ask(ApiClient client) {
      return client.call("DELETE", "/v1/discovery", null, DiscoveryTokenView.class);
    }

    @Override
    protected String text(DiscoveryTokenView view) {
      return "discovery is disabled on this host\n";
    }
  }
}
