package io.weft.overlay.agent.paths;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Routing;
import io.weft.security.identity.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Uses members outside this host's NAT as STUN servers: each response reports the source it saw.
 */
final class AddressDiscovery {
  private static final long INTERVAL_MILLIS = 5_000;
  private static final int MAX_OBSERVERS = 4;

  private final ClusterContext cluster;
  private final ProbeTransport transport;
  private long earliestNanos = Long.MIN_VALUE;

  AddressDiscovery(ClusterContext cluster, ProbeTransport transport) {
    this.cluster = cluster;
    this.transport = transport;
  }

  /**
   * Sends a round of queries, unless one was sent recently. Like any probe, each announces a
   * detour.
   */
  void run(Predicate<NodeId> needsDetour) {
    HostContext context = cluster.context();
    Routing routing = cluster.routing();
    if (context.now() < earliestNanos || !routing.behindNat(context.self)) {
      return;
    }
    earliestNanos = context.inMillis(INTERVAL_MILLIS);
    routing.neighbours().stream()
        .filter(routing::directAllowed)
        .flatMap(host -> observer(host).stream())
        .sorted(Comparator.comparing(observer -> routing.behindNat(observer.id())))
        .limit(MAX_OBSERVERS)
        .forEach(to ->
            transport.request(
                to,
                transport.requestTo(List.of(), to.id()).setDetour(needsDetour.test(to.id())),
                _ -> {}));
  }

  /** Empty for a host behind the same NAT, which sees only the private address. */
  private Optional<Neighbour> observer(NodeId host) {
    PeerAddress home = CandidateSet.home(cluster, host);
    Routing routing = cluster.routing();
    return home == null
            || routing
                .reachability(host)
                .natAddress()
                .equals(routing.reachability(cluster.context().self).natAddress())
        ? Optional.empty()
        : Optional.of(new Neighbour(host, CandidateSet.dialled(cluster, host, home)));
  }
}
