package io.weft.overlay.planner;

import io.weft.gossip.MemberState;
import io.weft.overlay.records.HostRecord;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The part of a plan that does not depend on endpoints, updated one peer at a time. */
final class HostPlan {
  /**
   * How a host's endpoints are reached.
   *
   * @param vtep null for this host, and for a peer without a tunnel address
   * @param innerMtu 0 if unknown
   */
  record HostRoute(boolean present, @Nullable InetAddress vtep, int innerMtu) {}

  private static final HostRoute LOCAL = new HostRoute(true, null, 0);

  private final Map<NodeId, PlannedPeer> peers = new LinkedHashMap<>();
  private final TunnelPlan tunnels = new TunnelPlan();
  private PlannerInput input;

  HostPlan(PlannerInput first) {
    input = first;
    update(first, List.of(), _ -> {});
  }

  /** The latest input, without its peers. */
  PlannerInput input() {
    return input;
  }

  TunnelPlan tunnels() {
    return tunnels;
  }

  List<NodeId> peerIds() {
    return List.copyOf(peers.keySet());
  }

  /** See {@link Planner#peersChanged}. Reports each host whose {@link #route} changes. */
  void update(PlannerInput next, Collection<NodeId> changed, Consumer<NodeId> rerouted) {
    input = next.withoutPeers();
    Set<NodeId> gone = new LinkedHashSet<>(changed);
    for (PlannedPeer peer : next.peers()) {
      gone.remove(peer.id());
      put(peer.id(), peer, rerouted);
    }
    gone.forEach(id -> put(id, null, rerouted));
  }

  private void put(NodeId id, @Nullable PlannedPeer peer, Consumer<NodeId> rerouted) {
    PlannedPeer old = peers.get(id);
    if (id.equals(input.self()) || Objects.equals(old, peer)) {
      return;
    }
    Map<NodeId, Optional<HostRoute>> before = new TreeMap<>();
    Consumer<NodeId> remember = host -> before.put(host, Optional.ofNullable(route(host)));
    remember.accept(id);
    tunnels.rivalsOf(old).forEach(rival -> remember.accept(rival.id()));
    tunnels.rivalsOf(peer).forEach(rival -> remember.accept(rival.id()));
    peers.compute(id, (_, _) -> peer);
    tunnels.replace(input, old, peer);
    before.forEach((host, route) -> {
      if (!Objects.equals(route.orElse(null), route(host))) {
        rerouted.accept(host);
      }
    });
  }

  /** The route to a host; null if its endpoints are excluded from the plan. */
  @Nullable HostRoute route(NodeId id) {
    PlannedPeer peer = peers.get(id);
    if (peer == null) {
      return id.equals(input.self()) ? LOCAL : null;
    }
    // A host deletes its endpoints before it releases its blocks, and gossip may never report that
    // (INV-NET-2). It stays a member, because it may still have a vote to hand over.
    if (peer.released() && !peer.present()) {
      return null;
    }
    HostRecord host = peer.host();
    if (host != null && peer.carries() && tunnels.holdsAddress(input, peer)) {
      return new HostRoute(peer.present(), peer.handle(host), host.innerMtu());
    }
    // Policy and routes must keep the endpoints behind an inherited tunnel (INV-POL-2).
    return peer.carries() || (peer.inherited() && peer.state() == MemberState.FAILED)
        ? new HostRoute(peer.present(), null, 0)
        : null;
  }
}
