package io.weft.overlay.agent.routing;

import io.weft.gossip.MemberState;
import io.weft.security.identity.NodeId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The members, and which of them are adjacent. Edges are computed, so the size is linear. */
final class HostGraph {
  /** A member that has not left. The region is empty if it has no such label. */
  record Vertex(NodeId id, MemberState state, String region, boolean gateway, Reachability reach) {
    boolean present() {
      return state != MemberState.FAILED;
    }

    boolean relays() {
      return present() && reach.relay();
    }
  }

  /** The evidence for a direct path between two hosts. */
  enum Edge {
    NONE,
    ASSUMED,
    CONFIRMED
  }

  private final Map<Long, Vertex> vertices = new LinkedHashMap<>();
  private final Set<NodeId> reporters = new TreeSet<>();

  /**
   * The gateways of each region. Failed ones stay listed, so that an outage does not lift
   * confinement.
   */
  private final TreeMap<String, TreeSet<NodeId>> gateways = new TreeMap<>();

  @Nullable Vertex get(long prefix) {
    return vertices.get(prefix);
  }

  Collection<Vertex> vertices() {
    return vertices.values();
  }

  /** Returns the vertex that was replaced, or removed by passing null. */
  @Nullable Vertex put(NodeId id, @Nullable Vertex vertex) {
    Vertex old = vertex == null ? vertices.remove(id.prefix()) : vertices.put(id.prefix(), vertex);
    if (old != null) {
      reporters.remove(old.id());
    }
    if (vertex != null && vertex.present() && !vertex.reach().unreachable().isEmpty()) {
      reporters.add(id);
    }
    if (old != null && old.gateway()) {
      gateways.computeIfPresent(
          old.region(), (_, ids) -> ids.remove(old.id()) && ids.isEmpty() ? null : ids);
    }
    if (vertex != null && vertex.gateway()) {
      gateways.computeIfAbsent(vertex.region(), _ -> new TreeSet<>()).add(id);
    }
    return old;
  }

  List<NodeId> reporters() {
    return List.copyOf(reporters);
  }

  boolean hasGateways() {
    return !gateways.isEmpty();
  }

  List<NodeId> gateways() {
    return gateways.values().stream().flatMap(Set::stream).toList();
  }

  Set<NodeId> gateways(String region) {
    Set<NodeId> ids = gateways.get(region);
    return ids == null ? Set.of() : ids;
  }

  boolean allowed(Vertex a, Vertex b) {
    return a.region().equals(b.region()) || (!confined(a) && !confined(b));
  }

  private boolean confined(Vertex host) {
    return !host.gateway() && gateways.containsKey(host.region());
  }

  Edge edge(Vertex a, Vertex b) {
    if (!allowed(a, b) || lists(a, b, Reachability::unreachable)) {
      return Edge.NONE;
    }
    if (lists(a, b, Reachability::linked)) {
      return Edge.CONFIRMED;
    }
    // Gossip crosses an edge without a link by UDP.
    return sameSide(a, b) && !a.reach().udpBlocked() && !b.reach().udpBlocked()
        ? Edge.ASSUMED
        : Edge.NONE;
  }

  /**
   * Whether no NAT is known to separate the two. Confined hosts never learn of their site's NAT.
   */
  boolean sameSide(Vertex a, Vertex b) {
    return a.reach().natAddress().equals(b.reach().natAddress())
        || servesRegion(a, b)
        || servesRegion(b, a);
  }

  private static boolean servesRegion(Vertex gateway, Vertex host) {
    return gateway.gateway() && gateway.region().equals(host.region()) && !host.reach().behindNat();
  }

  private static boolean lists(Vertex a, Vertex b, Function<Reachability, List<Long>> list) {
    return (a.present() && list.apply(a.reach()).contains(b.id().prefix()))
        || (b.present() && list.apply(b.reach()).contains(a.id().prefix()));
  }
}
