package io.weft.overlay.agent.voters;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The other admins' liveness for voter selection. Workers can forge gossip, so in a cluster with
 * workers an admin's own link overrides it (INV-SEC-6).
 */
final class AdminLiveness {
  private final ClusterContext cluster;
  private final HostContext context;

  /** When each failed or unknown host was first noticed. */
  private final Map<NodeId, Long> awaySince = new TreeMap<>();

  /** The hosts that would have been selected if they had a link. */
  private final Set<NodeId> unconfirmed = new TreeSet<>();

  private boolean disputed;

  AdminLiveness(ClusterContext cluster) {
    this.cluster = cluster;
    context = cluster.context();
  }

  MemberState stateOf(NodeId id) {
    MemberState gossiped = gossiped(id);
    RegistryView view = cluster.replica().view();
    if (!cluster.access().hasWorkers() || !view.active(id)) {
      return gossiped;
    }
    if (cluster.links().works(id)) {
      return MemberState.ALIVE;
    }
    // Voters keep links to each other, and a real departure also reaches the registry.
    if (view.wantedVoters().contains(id) || gossiped == MemberState.LEFT) {
      return MemberState.FAILED;
    }
    return gossiped == MemberState.ALIVE && unconfirmed.contains(id)
        ? MemberState.SUSPECT
        : gossiped;
  }

  private MemberState gossiped(NodeId id) {
    return cluster.directory().member(id).map(Member::state).orElse(MemberState.FAILED);
  }

  /** How long a failed host has been away. */
  long awayNanos(NodeId id) {
    return context.now() - awaySince.computeIfAbsent(id, _ -> context.now());
  }

  void memberChanged(Member member) {
    if (!cluster.access().hasWorkers()) {
      record(member.id(), member.state());
    }
  }

  private void record(NodeId id, MemberState state) {
    if (state == MemberState.FAILED) {
      awaySince.putIfAbsent(id, context.now());
    } else {
      awaySince.remove(id);
    }
  }

  /** Probes the admins in doubt. Followers do too, so that an election restarts no delay. */
  void refresh() {
    disputed = false;
    if (!cluster.access().hasWorkers()) {
      return;
    }
    if (!cluster.voters().engineServes()) {
      awaySince.clear();
      return;
    }
    RegistryView view = cluster.replica().view();
    awaySince.keySet().removeIf(id -> !view.isAdmin(id));
    unconfirmed.removeIf(id -> !view.isAdmin(id) || cluster.links().works(id));
    for (Host host : view.hosts()) {
      NodeId id = host.id();
      if (view.isAdmin(id) && !id.equals(context.self)) {
        if (gossiped(id) != MemberState.ALIVE || unconfirmed.contains(id)) {
          cluster.topology().demand(id);
          cluster.links().suspect(id);
          disputed |= cluster.links().works(id);
        }
        record(id, stateOf(id));
      }
    }
  }

  /** Whether gossip accuses an admin that responds. Its broken paths then go unreported. */
  boolean isDisputed() {
    return disputed;
  }

  /** Whether all may become voters now. Any that lacks a link is a suspect until it has one. */
  boolean confirm(List<NodeId> newcomers) {
    if (!cluster.access().hasWorkers()) {
      return true;
    }
    List<NodeId> unlinked =
        newcomers.stream()
            .filter(id -> !id.equals(context.self) && !cluster.links().works(id))
            .toList();
    unconfirmed.addAll(unlinked);
    unlinked.forEach(cluster.topology()::demand);
    return unlinked.isEmpty();
  }
}
