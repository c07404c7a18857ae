package io.weft.overlay.agent.relay;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Routing;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/** In a sparse mesh, the relays to which a host that is hard to reach keeps links open. */
final class HomeRelays {
  private static final int COUNT = 3;

  /** The minimum interval between searches for relays, each of which scans all members. */
  private static final long SEARCH_MILLIS = 3_000;

  private static final String PURPOSE = "home relays";

  private final ClusterContext cluster;
  private final Routing routing;
  private final Review review;
  private final TreeSet<NodeId> chosen = new TreeSet<>();

  /**
   * The most recently linked relays. They are still dialled after they fail, because no other host
   * can reconnect this one.
   */
  private List<NodeId> lastLinked = List.of();

  private long nextSearchNanos = Long.MIN_VALUE;

  HomeRelays(ClusterContext cluster, Review review) {
    this.cluster = cluster;
    this.routing = cluster.routing();
    this.review = review;
  }

  /** Replaces unusable relays, and returns those that are linked. */
  List<NodeId> maintain(List<NodeId> unreachable) {
    HostContext context = cluster.context();
    Predicate<NodeId> usable =
        id ->
            !id.equals(context.self)
                && routing.willRelay(id)
                && routing.dialable(id)
                && !routing.behindNat(id)
                && !unreachable.contains(id);
    chosen.removeIf(usable.negate());
    if (chosen.size() < COUNT && review.passed(nextSearchNanos)) {
      nextSearchNanos = context.inMillis(SEARCH_MILLIS);
      List<NodeId> candidates = new ArrayList<>(routing.present());
      Collections.shuffle(candidates, context.random);
      candidates.removeAll(chosen);
      candidates.stream().filter(usable).limit((long) COUNT - chosen.size()).forEach(chosen::add);
    }
    TreeSet<NodeId> kept = new TreeSet<>(chosen);
    List<NodeId> linked = chosen.stream().filter(routing::hasDirectPath).toList();
    if (!linked.isEmpty()) {
      lastLinked = linked;
    } else {
      kept.addAll(lastLinked);
      routing.neighbours().stream()
          .filter(routing::willRelay)
          .filter(routing::directAllowed)
          .limit(COUNT)
          .forEach(kept::add);
    }
    kept.addAll(otherGateways());
    cluster.topology().keep(PURPOSE, kept);
    return kept.stream().filter(routing::hasDirectPath).toList();
  }

  void release() {
    chosen.clear();
    cluster.topology().keep(PURPOSE, otherGateways());
  }

  /** Gateways always link to each other: only a link repairs a missed gossip key rotation. */
  private List<NodeId> otherGateways() {
    NodeId self = cluster.context().self;
    return routing.isGateway(self)
        ? routing.gateways().stream().filter(id -> !id.equals(self)).toList()
        : List.of();
  }
}
