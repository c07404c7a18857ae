package io.weft.node.resource.endpoints;

import io.weft.linux.ip.IpAddress;
import io.weft.node.api.internal.Wire.EndpointView;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts endpoints to their API form. */
public final class EndpointViews {
  private EndpointViews() {}

  public static List<EndpointView> endpoints(EndpointQueries core) {
    List<EndpointView> views = new ArrayList<>();
    Map<EndpointRecord, LocalEndpoint> local = new HashMap<>();
    core.localEndpoints().forEach(e -> local.put(e.record(), e));
    core.liveEndpoints()
        .forEach(
            (host, records) ->
                records.stream()
                    .filter(r -> r.gateway() == null)
                    .forEach(
                        r ->
                            views.add(
                                view(
                                    r,
                                    core.registry()
                                        .networkById(r.networkId())
                                        .map(Network::name)
                                        .orElse(r.networkId()),
                                    host,
                                    local.get(r)))));
    views.sort(Comparator.comparing(EndpointView::network).thenComparing(EndpointView::ip));
    return views;
  }

  private static EndpointView view(
      EndpointRecord r, String network, NodeId host, @Nullable LocalEndpoint local) {
    String ip = "";
    String ip6 = null;
    for (InetAddress address : r.ips()) {
      if (address.getAddress().length == 4) {
        ip = address.getHostAddress();
      } else {
        ip6 = IpAddress.of(address).toString();
      }
    }
    return new EndpointView(
        r.id(),
        r.name(),
        network,
        ip,
        ip6,
        r.mac().toString(),
        host.hex(),
        r.labels(),
        r.aliases(),
        local == null ? null : runtime(local),
        r.allowedAddresses().stream().map(Object::toString).toList(),
        r.ports().stream().map(Object::toString).toList(),
        local == null
            ? List.of()
            : local.options().portMappings().stream().map(Object::toString).toList());
  }

  static EndpointView view(LocalEndpoint e, NodeId host) {
    return view(e.record(), e.networkName(), host, e);
  }

  private static String runtime(LocalEndpoint endpoint) {
    return endpoint.owner().runtime().name().toLowerCase(Locale.ROOT);
  }
}
