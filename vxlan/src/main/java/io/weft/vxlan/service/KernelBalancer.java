package io.weft.vxlan.service;

import io.weft.vxlan.conntrack.ZoneMove;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.desired.ServiceTraffic;
import io.weft.vxlan.ip.IpPort;
import io.weft.vxlan.kernel.CachedKernel;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.nftables.SetElement;
import io.weft.vxlan.nftables.TableCounters;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reconciles the kernel with the host's services. They keep working after it is closed; apply an
 * empty list to remove them. Use it from one thread, in the host's network namespace.
 */
public final class KernelBalancer implements AutoCloseable {
  private final Kernel host = CachedKernel.openForLinks();
  private final ServiceBridges bridges = new ServiceBridges(host);
  private final ServiceTables tables = new ServiceTables(host.nftables());
  private final Connections connections = new Connections();
  private List<ServiceNetwork> applied = List.of();
  private Map<IpPort, Set<IpPort>> udpBackends = Map.of();
  private Set<SetElement> observed = Set.of();
  private boolean complete;
  private boolean countsConnections;
  private boolean countsRefusals;

  /** New connections from this host by service; empty if it has no table. */
  public static Map<String, Long> connectionTotals() {
    Map<String, Long> totals = new TreeMap<>();
    TableCounters.read(ServiceRuleset.INET)
        .forEach((name, count) -> totals.put(name.replaceFirst(ServiceRuleset.COUNTER, ""), count));
    return totals;
  }

  /** Whether the kernel has services, perhaps of a previous run. */
  public static boolean isInUse(Kernel kernel) {
    return kernel.links().stream()
        .anyMatch(link -> DeviceNames.vniOfServices(link.name()).isPresent());
  }

  /** Removes all services, once nothing maintains them. */
  public static void removeAll(Kernel kernel) {
    if (isInUse(kernel)) {
      try (KernelBalancer balancer = new KernelBalancer()) {
        balancer.apply(List.of());
      }
    }
  }

  /**
   * Applies what has changed, and repairs what others have. A network's bridge may appear later.
   *
   * @return whether someone else had modified the tables
   */
  public boolean apply(List<ServiceNetwork> networks) {
    boolean damaged = complete && networks.equals(applied) && tables.apply();
    boolean changed = damaged || !complete || !networks.equals(applied);
    complete = false;
    if (!networks.isEmpty()) {
      bridges.requireNetfilter();
    }
    bridges.retain(networks);
    Map<LinkState, ServiceNetwork> present = byBridge(networks);
    present.forEach((bridge, network) -> bridges.prepare(network, bridge));
    if (changed) {
      countsConnections =
          frontends(networks).anyMatch(f -> f.algorithm() == Frontend.Algorithm.LEAST_CONNECTIONS);
      countsRefusals = frontends(networks).anyMatch(Frontend::reportRefusals);
      List<ZoneMove> moves = zoneMoves(networks);
      moves.forEach(ZoneMove::prepare);
      tables.render(networks, needsSamples());
      damaged |= tables.apply();
      moves.forEach(ZoneMove::finish);
    }
    present.forEach((bridge, network) -> bridges.announce(network, bridge));
    if (damaged) {
      udpBackends = Map.of(); // flows that began meanwhile were not translated
    }
    clearUdp(networks);
    clearUnanswered(networks);
    clearDenied(networks);
    applied = networks;
    complete = true;
    return damaged;
  }

  /** Where there is a policy, its rules choose the zone, and its enforcer moves the entries. */
  private List<ZoneMove> zoneMoves(List<ServiceNetwork> networks) {
    Map<Integer, Integer> before =
        applied.stream().collect(Collectors.toMap(ServiceNetwork::vni, ServiceRuleset::zone));
    List<ZoneMove> moves = new ArrayList<>();
    for (ServiceNetwork network : networks) {
      int to = ServiceRuleset.zone(network);
      int from = before.getOrDefault(network.vni(), to);
      if (from != to && !network.hasPolicy()) {
        moves.add(new ZoneMove(host, network.subnets(), from, to));
      }
    }
    return moves;
  }

  private Map<LinkState, ServiceNetwork> byBridge(List<ServiceNetwork> networks) {
    Map<LinkState, ServiceNetwork> present = new HashMap<>();
    for (ServiceNetwork network : networks) {
      host.link(network.bridge())
          .filter(link -> link.up() && link.kind().equals(LinkState.BRIDGE))
          .ifPresent(bridge -> present.put(bridge, network));
    }
    return present;
  }

  /** A busy UDP flow never expires, so it would stay with a former backend, or with none. */
  private void clearUdp(List<ServiceNetwork> networks) {
    Map<IpPort, Set<IpPort>> now = new HashMap<>();
    for (Frontend frontend :
        frontends(networks).filter(f -> f.protocol() == PortRange.Protocol.UDP).toList()) {
      Set<IpPort> backends = Set.copyOf(frontend.slots());
      now.put(frontend.address(), backends);
      for (HostPort port : frontend.published()) {
        Stream.concat(
                port.boundTo().stream(), host.addresses().stream().map(own -> own.prefix().ip()))
            .filter(own -> own.isIpv6() == frontend.isIpv6() && port.covers(own))
            .forEach(own -> now.put(new IpPort(own.toInetAddress(), port.port()), backends));
      }
    }
    if (!now.equals(udpBackends)) {
      Map<IpPort, Set<IpPort>> withRemoved = new HashMap<>(now);
      udpBackends.keySet().forEach(frontend -> withRemoved.putIfAbsent(frontend, Set.of()));
      connections.deleteStaleUdp(withRemoved);
      udpBackends = now;
    }
  }

  private void clearUnanswered(List<ServiceNetwork> networks) {
    Set<InetAddress> gone = new HashSet<>();
    frontends(applied).forEach(f -> f.slots().forEach(slot -> gone.add(slot.ip())));
    frontends(networks).forEach(f -> f.slots().forEach(slot -> gone.remove(slot.ip())));
    if (!gone.isEmpty()) {
      connections.deleteUnanswered(gone);
    }
  }

  /** A NAT chain checks only a connection's first packet. */
  private void clearDenied(List<ServiceNetwork> networks) {
    Set<Connections.Admission> now = admissions(networks);
    if (!admissions(applied).containsAll(now)) {
      connections.deleteDenied(now);
    }
  }

  private static Set<Connections.Admission> admissions(List<ServiceNetwork> networks) {
    return frontends(networks)
        .filter(f -> !f.published().isEmpty() && !f.sources().isEmpty())
        .map(
            f ->
                new Connections.Admission(
                    f.isIpv6(), f.protocol().number(), f.published(), f.sources()))
        .collect(Collectors.toSet());
  }

  private static Stream<Frontend> frontends(List<ServiceNetwork> networks) {
    return networks.stream().flatMap(network -> network.frontends().stream());
  }

  /** Whether any service depends on {@link #sample}. */
  public boolean needsSamples() {
    return countsConnections || countsRefusals;
  }

  /** Reads the traffic. Call it at least twice a second, or refusals are missed. */
  public ServiceTraffic sample() {
    Set<SetElement> before = observed;
    observed =
        countsRefusals
            ? host.nftables()
                .elements(
                    ServiceRuleset.INET,
                    set ->
                        set.startsWith(ServiceRuleset.REFUSED)
                            || set.startsWith(ServiceRuleset.ACCEPTED))
            : Set.of();
    Map<IpPort, Integer> refused = new HashMap<>();
    Set<IpPort> accepting = new HashSet<>();
    for (SetElement element : observed) {
      if (element.set().startsWith(ServiceRuleset.ACCEPTED)) {
        accepting.add(ServiceRuleset.backendOf(element));
      } else if (!before.contains(element)) {
        refused.merge(ServiceRuleset.backendOf(element), 1, Integer::sum);
      }
    }
    return new ServiceTraffic(
        countsConnections ? connections.countOpen() : Map.of(), refused, accepting);
  }

  @Override
  public void close() {
    connections.close();
    host.close();
  }
}
