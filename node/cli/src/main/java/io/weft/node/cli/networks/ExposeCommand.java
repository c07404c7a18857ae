package io.weft.node.cli.networks;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.ExposeRequest;
import io.weft.node.api.view.HostZonesView;
import io.weft.node.cli.common.AgentCall;
import io.weft.node.table.Listings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "expose",
    description = {
      "Let programs on this host reach a network's endpoints.",
      "The host gets an endpoint that survives reboots. Run it again to change its options."
    },
    footer = {"", "Example:", "  weft expose blue --label app=proxy --dns"})
public final class ExposeCommand extends AgentCall<EndpointView> {
  @Parameters(paramLabel = "NETWORK", description = "Network name.")
  private String network = "";

  @Option(
      names = "--ip",
      paramLabel = "ADDRESS",
      description = "Address from this host's block or the reserved range (default: next free).")
  private @Nullable String ip;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "Endpoint name (default: HOST-NETWORK).")
  private @Nullable String name;

  @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Label; may be repeated.")
  private @Nullable Map<String, String> labels;

  @Option(
      names = "--alias",
      paramLabel = "NAME",
      description = "Additional DNS name; may be repeated.")
  private @Nullable List<String> aliases;

  @Option(
      names = "--dns",
      negatable = true,
      description = "Resolve NAME.NETWORK.weft on this host, through systemd-resolved if it runs.")
  private @Nullable Boolean dns;

  @Override
  protected EndpointView ask(ApiClient client) {
    EndpointView endpoint =
        client.expose(
            new ExposeRequest(
                network, ip, name, labels == null ? null : new TreeMap<>(labels), aliases, dns));
    if (dns != null && dns) {
      client.get("/v1/host-zones", HostZonesView.class).zones().stream()
          .filter(zone -> zone.network().equals(endpoint.network()))
          .forEach(this::check);
    }
    return endpoint;
  }

  private void check(HostZonesView.HostZoneView zone) {
    if (zone.error() != null) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the network is exposed, but its names do not resolve yet: " + zone.error());
    }
    if (!zone.resolved()) {
      note(
          "no systemd-resolved found; make your resolver forward %s to %s"
              .formatted(zone.zone(), zone.server()));
    }
  }

  @Override
  protected String text(EndpointView endpoint) {
    return Listings.endpoints(List.of(endpoint), this::host);
  }
}
