package io.weft.overlay.agent.voters;

import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Counts, for voter selection, the admins that cannot connect to each host. */
final class BrokenPaths {
  /** How long a path must stay broken before it affects voter selection. */
  private static final long STABLE_MILLIS = 30_000;

  private final HostContext context;
  private final PeerAccess access;
  private final RegistryReplica replica;
  private final Routing routing;
  private final TreeMap<NodeId, Set<NodeId>> cutOff = new TreeMap<>();
  private long revision = -1;
  private long registryIndex;
  private List<NodeId> affectedVoters = List.of();
  private long stableNanos;

  BrokenPaths(ClusterContext cluster) {
    this.context = cluster.context();
    this.access = cluster.access();
    this.replica = cluster.replica();
    this.routing = cluster.routing();
  }

  void refresh(List<NodeId> voters) {
    if (revision != routing.revision() || registryIndex != replica.index()) {
      registryIndex = replica.index();
      revision = routing.revision();
      cutOff.clear();
      routing.reportersOfBrokenPaths().forEach(this::addPathsOf);
    }
    List<NodeId> affected = voters.stream().filter(cutOff::containsKey).toList();
    if (!affected.equals(affectedVoters)) {
      affectedVoters = affected;
      stableNanos = context.inMillis(STABLE_MILLIS);
    }
  }

  private void addPathsOf(NodeId host) {
    for (long prefix : routing.reachability(host).unreachable()) {
      NodeId peer = routing.resolve(prefix);
      if (peer != null && routing.isPresent(peer) && counts(host) && counts(peer)) {
        cutOff.computeIfAbsent(host, _ -> new TreeSet<>()).add(peer);
        cutOff.computeIfAbsent(peer, _ -> new TreeSet<>()).add(host);
      }
    }
  }

  /**
   * Whether a host's broken paths count. A worker's do not, since it could report or cause one to
   * each voter that it wants replaced.
   */
  private boolean counts(NodeId host) {
    return !access.mayBeWorker(host);
  }

  /**
   * The number of admins that cannot connect to the host; the maximum value behind NAT, so that it
   * ranks last.
   */
  int unreachableFrom(NodeId host) {
    return routing.behindNat(host) && !routing.reachability(host).natUnconfirmed()
        ? Integer.MAX_VALUE
        : cutOff.getOrDefault(host, Set.of()).size();
  }

  boolean isStable() {
    return affectedVoters.isEmpty() || stableNanos <= context.now();
  }
}
