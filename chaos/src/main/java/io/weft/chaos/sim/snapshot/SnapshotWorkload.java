package io.weft.chaos.sim.snapshot;

import io.weft.linux.ip.IpAddress;
import io.weft.node.api.view.BackendView;
import io.weft.node.api.view.BalancerView;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.TopologyHostView;
import io.weft.overlay.registry.networks.TemporaryNetwork;
import io.weft.simulator.scenario.Work;
import io.weft.simulator.whatif.Summaries;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Recreates networks and services with as few endpoints as keep their placement. */
final class SnapshotWorkload {
  private static final long NETWORKS_MILLIS = 3_000;
  private static final long ENDPOINTS_MILLIS = 4_000;
  private static final long SERVICES_MILLIS = 5_000;

  /** Real subnets may be IPv6 or overlap the simulated underlay, so they are replaced. */
  private static final IpAddress FIRST_SUBNET = IpAddress.parse("10.128.0.0");

  /** The backend states that a rotation can fall back on. */
  private static final Set<String> USABLE = Set.of("healthy", "ejected", "unreachable");

  private SnapshotWorkload() {}

  static List<Work> of(LiveCluster live, SnapshotHosts hosts, List<String> warnings) {
    List<Work> work = new ArrayList<>();
    List<String> dead = new ArrayList<>();
    // Room for two /24 blocks per host.
    int bits = Math.max(16, 9 + Integer.SIZE - Integer.numberOfLeadingZeros(hosts.views().size()));
    long subnets = 0;
    for (NetworkView network : live.networks()) {
      String name = network.name();
      if (network.kind().equals("pool") || TemporaryNetwork.matches(name)) {
        continue;
      }
      work.add(
          new Work.CreateNetwork(
              NETWORKS_MILLIS,
              name,
              FIRST_SUBNET.plus(subnets++ << bits) + "/" + (Integer.SIZE - bits)));
      List<ServiceView> services =
          live.services().stream().filter(service -> service.network().equals(name)).toList();
      List<Integer> clients =
          new ArrayList<>(
              hosts.numbers(
                  services.stream().anyMatch(SnapshotWorkload::isPublished)
                      ? hosts.present().map(TopologyHostView::id)
                      : live.endpoints().stream()
                          .filter(endpoint -> endpoint.network().equals(name))
                          .map(EndpointView::host)));
      for (ServiceView service : services) {
        List<Integer> backends = hosts.numbers(backendHosts(service));
        if (backends.isEmpty()) {
          dead.add(service.name());
          continue;
        }
        SortedMap<String, String> labels = new TreeMap<>(Map.of("service", service.name()));
        work.add(new Work.Attach(ENDPOINTS_MILLIS, name, 1, backends, labels, false));
        work.add(new Work.CreateService(SERVICES_MILLIS, service.name(), name, labels));
        clients.removeAll(backends);
      }
      if (!clients.isEmpty()) {
        work.add(new Work.Attach(ENDPOINTS_MILLIS, name, 1, clients));
      }
    }
    if (!dead.isEmpty()) {
      warnings.add("services without a usable backend are left out: " + Summaries.names(dead));
    }
    work.sort(Comparator.comparingLong(Work::atMillis));
    return work;
  }

  private static boolean isPublished(ServiceView service) {
    return Optional.ofNullable(service.balancer())
        .map(BalancerView::publish)
        .filter(ports -> !ports.isEmpty())
        .isPresent();
  }

  /**
   * The hosts of a service's usable backends. A named address counts as a service with one backend.
   */
  private static Stream<String> backendHosts(ServiceView service) {
    List<BackendView> backends = service.backends();
    return backends == null
        ? Stream.ofNullable(service.host())
        : backends.stream()
            .filter(backend -> backend.weight() > 0 && USABLE.contains(backend.state()))
            .map(BackendView::host);
  }
}
