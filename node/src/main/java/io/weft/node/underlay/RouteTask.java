package io.weft.node.underlay;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.config.HostNetwork;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Warns when a network hides a destination of this host from its endpoints. */
final class RouteTask implements HostTask {

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private List<Network> checked = List.of();
  private List<Problem> problems = List.of();
  private long dueNanos = Long.MIN_VALUE;

  @Override
  public List<Problem> run(Snapshot state) {
    if (System.nanoTime() >= dueNanos || !state.networks().equals(checked)) {
      dueNanos = System.nanoTime() + INTERVAL_NANOS;
      checked = state.networks();
      List<IpPrefix> routes = HostNetwork.routes();
      // A pool is meant for a bridge or LAN of the host.
      problems =
          checked.stream()
              .filter(network -> network.kind() != NetworkKind.POOL)
              .flatMap(network -> overlap(network, routes).stream())
              .toList();
    }
    return problems;
  }

  private static Optional<Problem> overlap(Network network, List<IpPrefix> routes) {
    IpPrefix subnet6 = network.subnet6();
    return routes.stream()
        .filter(route ->
            route.overlaps(network.subnet()) || (subnet6 != null && route.overlaps(subnet6)))
        .findFirst()
        .map(route ->
            Problem.warn(
                "subnet-overlap",
                "network %s overlaps this host's route to %s".formatted(network.name(), route),
                "if its endpoints must reach those addresses, create it with another --subnet"));
  }
}
