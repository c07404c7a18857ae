package io.weft.overlay.planner;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.records.GatewayRole.Advertisement;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.DockerInterfaces;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredRouting;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Plans a network's local gateway, and elects a gateway for each advertised subnet. */
final class RoutePlan {
  private record Candidate(Advertisement route, InetAddress via, boolean usable, boolean local) {}

  /**
   * Ranks the gateways for a subnet. A failed or unreachable host stays the last resort, since its
   * kernel may still forward (INV-NET-4).
   */
  private static final Comparator<Candidate> BEST_FIRST =
      Comparator.comparing((Candidate c) -> !c.usable())
          .thenComparing(c -> !c.route().direct())
          .thenComparing(c -> !c.local())
          .thenComparing(Candidate::route, Advertisement.BEST_FIRST);

  private final Map<PlacedEndpoint, GatewayRole> advertisers = new TreeMap<>(PlacedEndpoint.ORDER);
  private @Nullable EndpointRecord own;

  void update(PlacedEndpoint placed, GatewayRole role, boolean local, boolean added) {
    advertisers.remove(placed);
    if (added && !role.routes().isEmpty()) {
      advertisers.put(placed, role);
    }
    if (local && (added || placed.endpoint().equals(own))) {
      own = added ? placed.endpoint() : null;
    }
  }

  List<EndpointRecord> routers() {
    return advertisers.entrySet().stream()
        .filter(entry -> !entry.getValue().routes().stream().allMatch(Advertisement::masquerade))
        .map(entry -> entry.getKey().endpoint())
        .toList();
  }

  DesiredRouting plan(Network network, HostPlan hosts, Map<InetAddress, PlacedEndpoint> holders) {
    Map<IpPrefix, Candidate> best = new TreeMap<>();
    advertisers.forEach((placed, role) -> {
      HostPlan.HostRoute host = hosts.route(placed.host());
      boolean local = placed.host().equals(hosts.input().self());
      for (InetAddress via : placed.endpoint().ips()) {
        if (host == null || !placed.equals(holders.get(via))) {
          continue;
        }
        for (Advertisement route : role.routes()) {
          if (route.subnet().isIpv6() == IpAddress.of(via).isIpv6()) {
            best.merge(
                route.subnet(),
                new Candidate(
                    route,
                    via,
                    host.present() && !hosts.input().unreachable().contains(placed.host()),
                    local),
                BinaryOperator.minBy(BEST_FIRST));
          }
        }
      }
    });
    // A network may have been created after the advertisement; its traffic must stay encrypted.
    Predicate<IpPrefix> isNetwork =
        subnet ->
            hosts
                .input()
                .registry()
                .subnets()
                .overlapping(subnet)
                .anyMatch(other -> other.kind() != NetworkKind.POOL);
    best.keySet().removeIf(isNetwork);
    Set<IpPrefix> unreachable =
        hosts.input().registry().routes().values().stream()
            .filter(route -> route.network().equals(network.name()))
            .map(DeclaredRoute::subnet)
            .filter(subnet -> !best.containsKey(subnet) && !isNetwork.test(subnet))
            .collect(Collectors.toCollection(TreeSet::new));
    Map<IpPrefix, InetAddress> nextHops = new TreeMap<>();
    best.forEach((subnet, winner) -> nextHops.put(subnet, winner.via()));
    return new DesiredRouting(
        own == null ? null : gateway(own, network, hosts.input()),
        nextHops,
        network.subnets(),
        unreachable);
  }

  private static DesiredGateway gateway(
      EndpointRecord record, Network network, PlannerInput input) {
    GatewayRole role = Objects.requireNonNull(record.gateway());
    return new DesiredGateway(
        record.id(),
        record.mac(),
        network.interfaceAddresses(record.ips()),
        role.defaultRoute(),
        role.routes().stream()
            .map(r -> new DesiredGateway.Lan(r.subnet(), r.masquerade()))
            .toList(),
        role.exportTable(),
        role.exportTable() == 0
            ? List.of()
            : input.registry().leasesOf(network.id(), input.self()).stream()
                .map(Lease::block)
                .toList(),
        role.defaultRoute()
            || (role.docker() && network.dockerInterfaces() == DockerInterfaces.ONE));
  }
}
