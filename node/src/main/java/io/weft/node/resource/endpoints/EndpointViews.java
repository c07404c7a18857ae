package io.weft.node.resource.endpoints;

import io.weft.linux.ip.IpAddress;
import io.weft.node.api.view.EndpointView;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.BandwidthOptions;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts endpoints to their API form. */
public final class EndpointViews {
  private EndpointViews() {}

  /** Takes a snapshot on the control thread. The result builds the list, on any thread. */
  static Supplier<List<EndpointView>> endpoints(EndpointQueries core) {
    Map<String, LocalEndpoint> local = new HashMap<>();
    core.localEndpoints().forEach(e -> local.put(e.record().id(), e));
    Map<String, Network> networks = new HashMap<>();
    core.registry().networks().forEach(network -> networks.put(network.id(), network));
    NodeId self = core.self().id();
    ClusterEndpoints live = core.liveEndpointSnapshot();
    return () -> {
      List<EndpointView> views = new ArrayList<>();
      for (var host : live.byHost().entrySet()) {
        for (EndpointRecord r : host.getValue().values()) {
          if (r.gateway() == null) {
            LocalEndpoint own = host.getKey().equals(self) ? local.get(r.id()) : null;
            var network = Optional.ofNullable(networks.get(r.networkId()));
            views.add(view(r, network, r.networkId(), host.getKey(), own));
          }
        }
      }
      views.sort(Comparator.comparing(EndpointView::network).thenComparing(EndpointView::ip));
      return views;
    };
  }

  private static EndpointView view(
      EndpointRecord r,
      Optional<Network> network,
      String unknownNetwork,
      NodeId host,
      @Nullable LocalEndpoint local) {
    Map<String, String> limits =
        BandwidthOptions.of(WeftLabels.bandwidth(r.labels(), network)).texts();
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
        network.map(Network::name).orElse(unknownNetwork),
        ip,
        ip6,
        r.mac().toString(),
        host.hex(),
        labels(r, local),
        r.aliases(),
        local == null ? null : runtime(local),
        r.allowedAddresses().stream().map(Object::toString).toList(),
        r.ports().stream().map(Object::toString).toList(),
        local == null
            ? List.of()
            : local.options().portMappings().stream().map(Object::toString).toList(),
        limits.get(BandwidthOptions.INGRESS),
        limits.get(BandwidthOptions.EGRESS));
  }

  static EndpointView view(LocalEndpoint e, RegistryView registry, NodeId host) {
    return view(e.record(), registry.networkById(e.record().networkId()), e.networkName(), host, e);
  }

  /** Its own host also shows the labels that it keeps from gossip. */
  private static SortedMap<String, String> labels(
      EndpointRecord record, @Nullable LocalEndpoint local) {
    SortedMap<String, String> labels =
        new TreeMap<>(local == null ? record.labels() : local.record().labels());
    labels.compute(WeftLabels.STATE, (key, _) -> record.labels().get(key));
    labels
        .keySet()
        .removeAll(List.of(WeftLabels.RUNTIME, WeftLabels.NO_ROUTE, WeftLabels.DISCOVERY_VERSION));
    return labels;
  }

  private static String runtime(LocalEndpoint endpoint) {
    return endpoint.owner().runtime().name().toLowerCase(Locale.ROOT);
  }
}
