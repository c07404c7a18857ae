package io.weft.node.dns.standby;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.node.api.ApiClient;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.RouteView;
import io.weft.node.api.view.RoutesView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.dns.state.Clients;
import io.weft.node.dns.state.DnsState;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.dns.CustomNames;
import io.weft.overlay.dns.Preferences;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.overlay.service.BackendState;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.PortRange;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Rebuilds a running agent's DNS state from its files and API, which older releases also have. */
public final class StandbyState {
  private StandbyState() {}

  public static DnsState read(LocalState local, RegistryView registry, ApiClient agent) {
    PersistentMap<String, DnsState.Client> clients = PersistentMap.empty();
    Clients factory = new Clients(registry.policyIndex());
    for (LocalEndpoint endpoint : local.endpoints()) {
      if (endpoint.stage().isPublished() && !endpoint.netns().isEmpty()) {
        clients = clients.with(endpoint.record().id(), factory.of(endpoint));
      }
    }
    if (clients.values().stream().noneMatch(DnsState.Client::dns)) {
      return DnsState.UNUSED;
    }
    ClusterEndpoints endpoints = ClusterEndpoints.NONE;
    for (EndpointView view : agent.endpoints().endpoints()) {
      NodeId host = new NodeId(view.host());
      var record = registry.network(view.network()).map(network -> recordOf(view, network));
      endpoints = endpoints.with(host, endpoints.of(host).with(view.id(), record.orElse(null)));
    }
    List<Service> services = registry.services().stream().filter(Service::isBalanced).toList();
    Map<String, CustomNames> custom = new TreeMap<>();
    for (Network network : registry.networks()) {
      custom.computeIfAbsent(network.name(), name -> CustomNames.of(registry, name));
    }
    return new DnsState(
        clients,
        registry.networks(),
        endpoints,
        new Preferences(
            PersistentMap.index(services, Service::name),
            tasks(agent, endpoints),
            region(agent),
            custom,
            routes(agent),
            new NodeId(agent.status().node())),
        List.of());
  }

  private static Map<String, Set<IpPrefix>> routes(ApiClient agent) {
    Map<String, Set<IpPrefix>> routes = new TreeMap<>();
    for (RouteView route : agent.get("/v1/routes", RoutesView.class).routes()) {
      if (route.type().equals("advertised") && !route.state().equals("pending")) {
        routes
            .computeIfAbsent(route.network(), _ -> new TreeSet<>())
            .add(IpPrefix.parse(route.subnet()));
      }
    }
    return routes;
  }

  private static EndpointRecord recordOf(EndpointView view, Network network) {
    return new EndpointRecord(
        view.id(),
        view.name(),
        network.id(),
        network.vni(),
        Stream.of(view.ip(), view.ip6())
            .filter(Objects::nonNull)
            .map(InetAddress::ofLiteral)
            .toList(),
        MacAddress.parse(view.mac()),
        view.labels(),
        0,
        view.aliases(),
        view.ports().stream().map(PortRange::parse).toList());
  }

  private static Map<String, List<EndpointRecord>> tasks(
      ApiClient agent, ClusterEndpoints endpoints) {
    Map<String, List<EndpointRecord>> tasks = new TreeMap<>();
    for (ServiceView service : agent.services().services()) {
      tasks.put(
          service.name(),
          Stream.ofNullable(service.backends())
              .flatMap(List::stream)
              .filter(b -> BackendState.valueOf(b.state().toUpperCase(Locale.ROOT)).passesChecks())
              .flatMap(b -> Stream.ofNullable(endpoints.of(new NodeId(b.host())).get(b.id())))
              .toList());
    }
    return tasks;
  }

  private static Set<NodeId> region(ApiClient agent) {
    Map<NodeId, String> regions = new TreeMap<>();
    for (MemberView member : agent.members().members()) {
      regions.compute(new NodeId(member.id()), (_, _) -> member.labels().get(Routing.REGION_LABEL));
    }
    String own = regions.get(new NodeId(agent.status().node()));
    regions.values().removeIf(region -> !region.equals(own));
    return regions.keySet();
  }
}
