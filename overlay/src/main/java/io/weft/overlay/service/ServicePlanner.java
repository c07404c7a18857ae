package io.weft.overlay.service;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.planner.NetworkEndpoints;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.policy.PublishedAccess;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.service.Selections.Selection;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.ReturnPaths;
import io.weft.vxlan.desired.ServiceNetwork;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Plans the services of the networks on this host, reusing the frontends whose inputs are
 * unchanged.
 */
public final class ServicePlanner {
  private record Inputs(
      Service service,
      List<Backend> backends,
      boolean steady,
      boolean gateway,
      NetworkPolicies policies) {}

  private record Planned(Inputs inputs, List<Frontend> frontends) {}

  private final List<Integer> agentPorts;
  private final Function<Selection, List<Backend>> backendsOf;
  private final Predicate<Selection> steady;
  private final Map<String, BackendNeighbours> neighboursByNetwork = new TreeMap<>();
  private Map<String, Planned> planned = Map.of();

  /** The agent's own ports are never published, since that would cut the host off. */
  public ServicePlanner(
      List<Integer> agentPorts,
      Function<Selection, List<Backend>> backendsOf,
      Predicate<Selection> steady) {
    this.agentPorts = agentPorts;
    this.backendsOf = backendsOf;
    this.steady = steady;
  }

  /** Makes the next plan read all backends. Required after a service or a network has changed. */
  public void reset() {
    neighboursByNetwork.clear();
  }

  /** Plans all services, but reads the backends only of those named in {@code dirty}. */
  public List<ServiceNetwork> plan(
      PolicyIndex index,
      List<NetworkEndpoints> networks,
      Collection<Selection> all,
      Set<String> dirty) {
    Map<String, Planned> before = planned;
    planned = new TreeMap<>();
    List<ServiceNetwork> result = new ArrayList<>();
    for (NetworkEndpoints network : networks) {
      List<Selection> own =
          all.stream().filter(s -> s.network().id().equals(network.id())).toList();
      if (!own.isEmpty()) {
        result.add(planNetwork(network, own, index, before, dirty));
      }
    }
    return result;
  }

  private ServiceNetwork planNetwork(
      NetworkEndpoints network,
      List<Selection> selections,
      PolicyIndex index,
      Map<String, Planned> before,
      Set<String> dirty) {
    Network known = selections.getFirst().network();
    NetworkPolicies policies = index.in(known.name());
    boolean gateway = network.local().values().stream().anyMatch(e -> e.gateway() != null);
    BackendNeighbours macs =
        neighboursByNetwork.computeIfAbsent(network.id(), _ -> new BackendNeighbours());
    List<Frontend> frontends = new ArrayList<>();
    for (Selection selection : selections) {
      Service service = selection.service();
      Planned entry = before.get(service.name());
      if (entry != null
          && entry.inputs().gateway() == gateway
          && macs.has(service.name())
          && !dirty.contains(service.name())) {
        planned.put(service.name(), entry);
        frontends.addAll(entry.frontends());
        continue;
      }
      List<Backend> backends =
          backendsOf.apply(selection).stream().filter(b -> holdsItsAddresses(network, b)).toList();
      macs.put(service.name(), backends);
      Inputs inputs =
          new Inputs(
              service,
              backends,
              steady.test(selection),
              gateway,
              service.balancing().publishes() ? policies : NetworkPolicies.NONE);
      if (entry == null || !entry.inputs().equals(inputs)) {
        entry =
            new Planned(
                inputs,
                Rotation.frontends(
                    service,
                    backends,
                    inputs.steady(),
                    port -> gateway && !agentPorts.contains(port),
                    policies));
      }
      planned.put(service.name(), entry);
      frontends.addAll(entry.frontends());
    }
    Map<InetAddress, String> clients = new LinkedHashMap<>();
    PersistentMap<InetAddress, MacAddress> neighbours = macs.all();
    for (EndpointRecord endpoint : network.local().values()) {
      if (endpoint.gateway() == null) {
        for (InetAddress ip : endpoint.ips()) {
          clients.put(ip, DeviceNames.port(endpoint.id()));
          neighbours = neighbours.with(ip, macs.all().getOrDefault(ip, endpoint.mac()));
        }
      }
    }
    List<IpPrefix> subnets =
        Stream.concat(Stream.of(known.subnet()), Stream.ofNullable(known.subnet6())).toList();
    return new ServiceNetwork(
        network.vni(),
        subnets,
        gateway,
        clients,
        neighbours,
        frontends,
        returnPaths(network, selections.stream().map(s -> s.service().balancing()).toList()));
  }

  /**
   * The return paths for replies from local backends. Clients keep their addresses on some
   * published ports, and on any port if they are routed.
   */
  private static Optional<ReturnPaths> returnPaths(
      NetworkEndpoints network, List<ServiceSpec> services) {
    List<PublishedAccess.Target> targets = new ArrayList<>();
    for (ServiceSpec spec : services) {
      spec.ports().stream()
          .filter(port ->
              !network.routers().isEmpty()
                  || (spec.preserveClient() && !port.published().isEmpty()))
          .forEach(port -> targets.add(new PublishedAccess.Target(spec.selector(), port, true)));
    }
    if (targets.isEmpty()) {
      return Optional.empty();
    }
    Map<MacAddress, List<PortRange>> backends = new LinkedHashMap<>();
    network
        .local()
        .values()
        .forEach(e -> backends.put(e.mac(), PublishedAccess.preservedPorts(e, targets)));
    backends.values().removeIf(List::isEmpty);
    if (backends.isEmpty()) {
      return Optional.empty();
    }
    Optional<MacAddress> own =
        network.local().values().stream()
            .filter(e -> e.gateway() != null)
            .map(EndpointRecord::mac)
            .findFirst();
    Stream<EndpointRecord> entries =
        services.stream().anyMatch(ServiceSpec::preserveClient)
            ? network.holders().values().stream().map(PlacedEndpoint::endpoint)
            : network.routers().stream();
    Map<InetAddress, MacAddress> remote = new LinkedHashMap<>();
    entries
        .filter(e -> e.gateway() != null && !network.local().containsKey(e.id()))
        .forEach(e ->
            e.ips().stream()
                .filter(ip -> !(ip instanceof Inet6Address))
                .forEach(ip -> remote.put(ip, e.mac())));
    return Optional.of(
        new ReturnPaths(
            backends,
            own.orElse(null),
            remote,
            network.routers().stream().map(EndpointRecord::mac).toList()));
  }

  /**
   * Whether the backend still holds all of its addresses. A failed host's address may have passed
   * to an endpoint that is no backend.
   */
  private static boolean holdsItsAddresses(NetworkEndpoints network, Backend backend) {
    PlacedEndpoint placed = new PlacedEndpoint(backend.host(), backend.endpoint());
    return backend.endpoint().ips().stream()
        .allMatch(ip -> placed.equals(network.holders().get(ip)));
  }
}
