package io.weft.overlay.agent.routing;

import com.google.protobuf.ByteString;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.RoundTrip;
import io.weft.gossip.core.GossipCore;
import io.weft.gossip.core.GossipEvent;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.routing.HostGraph.Edge;
import io.weft.overlay.agent.routing.HostGraph.Vertex;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.agent.state.RestartGrace;
import io.weft.overlay.scope.WorkerScope;
import io.weft.security.identity.NodeId;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The routing service: who may be contacted directly, and through which relays otherwise. */
public final class Routing {
  public static final String REGION_LABEL = WorkerScope.REGION_LABEL;
  public static final String ZONE_LABEL = "zone";

  /**
   * The host label that marks a region's gateways when {@code true}. Traffic that leaves the region
   * is then confined to them.
   */
  public static final String GATEWAY_LABEL = WorkerScope.GATEWAY_LABEL;

  /** A search considers at most this many relays, whatever the cluster's size. */
  private static final int MAX_CANDIDATES = 40;

  private static final int MAX_CACHED = 256;
  private static final int MAX_DISCOVERED = 2;

  /**
   * How long routes are cached. They must expire, because round-trip times change without an event.
   */
  private static final long CACHE_MILLIS = 30_000;

  /** How long after the first link a neighbour without a region may just lack its labels. */
  private static final long LABELS_MILLIS = 1_000;

  // Edge costs, in milliseconds of round-trip time.
  private static final double HOP_COST = 20;
  private static final double UNMEASURED_COST = 20;
  private static final double UNCONFIRMED_COST = 10;
  private static final double UNLISTED_COST = 300;
  private static final double SUSPECT_COST = 1_000;

  private final HostContext context;
  private final GossipCore gossip;
  private final RegistryReplica replica;
  private final RestartGrace grace;
  private final HostGraph graph = new HostGraph();
  private final TreeSet<NodeId> neighbours = new TreeSet<>();
  private final TreeMap<NodeId, List<RelayRoute>> cache = new TreeMap<>();
  private final LinkedHashSet<NodeId> discovered = new LinkedHashSet<>();
  private Reachability own;
  private long cacheExpiresNanos = Long.MIN_VALUE;
  private long revision;

  private long labelsDueNanos = Long.MAX_VALUE;

  public Routing(
      HostContext context, GossipCore gossip, RegistryReplica replica, RestartGrace grace) {
    this.grace = grace;
    this.context = context;
    this.gossip = gossip;
    this.replica = replica;
    own =
        new Reachability(
            context.options.relay().enabled(), ByteString.EMPTY, false, List.of(), List.of());
    context.bus.on(HostInput.Start.class, _ -> gossip.members().forEach(this::update));
    context.bus.on(Signal.FromGossip.class, signal -> handle(signal.event()));
    context.bus.on(Signal.PeerGone.class, gone -> put(gone.peer(), null));
  }

  /** Increases whenever routes or permissions may have changed. */
  public long revision() {
    return revision;
  }

  /** Up to three routes over willing relays, best first, even if the direct path works. */
  public List<RelayRoute> routes(NodeId peer) {
    if (peer.equals(context.self)) {
      return List.of();
    }
    if (cacheExpiresNanos <= context.now() || cache.size() >= MAX_CACHED) {
      cacheExpiresNanos = context.inMillis(CACHE_MILLIS);
      cache.clear();
    }
    return cache.computeIfAbsent(
        peer,
        _ ->
            new RouteSearch(candidates(vertex(peer)), this::cost)
                .between(vertex(context.self), vertex(peer)));
  }

  /** Whether region confinement lets this host contact the peer directly. */
  public boolean directAllowed(NodeId peer) {
    return directAllowed(context.self, peer);
  }

  /**
   * Whether to open a link to the peer now. A starting host learns of members before their labels,
   * and so before it can tell that it is confined.
   */
  public boolean mayDial(NodeId peer) {
    boolean labelsPending =
        context.now() < labelsDueNanos
            && !region(context.self).isEmpty()
            && neighbours.stream().anyMatch(id -> region(id).isEmpty());
    return !labelsPending && directAllowed(peer);
  }

  public boolean directAllowed(NodeId a, NodeId b) {
    return !graph.hasGateways() || graph.allowed(vertex(a), vertex(b));
  }

  /**
   * Whether the peer's advertised address is allowed, and not behind another NAT than this host.
   */
  public boolean dialable(NodeId peer) {
    return directAllowed(peer)
        && (!behindNat(peer) || graph.sameSide(vertex(context.self), vertex(peer)));
  }

  /** Whether confinement allows contact with whoever is at a seed's address. */
  public boolean seedAllowed(PeerAddress seed) {
    if (!graph.hasGateways()) {
      return true;
    }
    List<NodeId> there =
        gossip.members().stream()
            .filter(m -> m.address().equals(seed) && m.state() != MemberState.LEFT)
            .map(Member::id)
            .toList();
    return there.isEmpty() || there.stream().anyMatch(this::directAllowed);
  }

  public boolean willRelay(NodeId host) {
    return vertex(host).relays();
  }

  public boolean behindNat(NodeId host) {
    return reachability(host).behindNat();
  }

  public Reachability reachability(NodeId host) {
    return vertex(host).reach();
  }

  /** The host's region label, or empty. */
  public String region(NodeId host) {
    return vertex(host).region();
  }

  public boolean isGateway(NodeId host) {
    return vertex(host).gateway();
  }

  /** The gateways of all regions, including failed ones. */
  public List<NodeId> gateways() {
    return graph.gateways();
  }

  /** Whether the host is alive or only suspected. */
  public boolean isPresent(NodeId host) {
    return vertex(host).present();
  }

  /** The members that are present, including this host. */
  public List<NodeId> present() {
    return graph.vertices().stream().filter(Vertex::present).map(Vertex::id).toList();
  }

  /** The present members that list a peer as unreachable. */
  public List<NodeId> reportersOfBrokenPaths() {
    return graph.reporters();
  }

  /** The member with this {@link NodeId#prefix}, or null. */
  public @Nullable NodeId resolve(long prefix) {
    Vertex vertex = graph.get(prefix);
    return vertex == null ? null : vertex.id();
  }

  /** Measured from this host, estimated between others, and a default if unknown. */
  public double roundTripMillis(NodeId a, NodeId b) {
    return gossip.roundTrip(a, b).map(RoundTrip::millis).orElse(UNMEASURED_COST);
  }

  /** Records whether this host has a working direct link to the peer. */
  public void setNeighbour(NodeId peer, boolean linked) {
    if (linked ? neighbours.add(peer) : neighbours.remove(peer)) {
      labelsDueNanos = Math.min(labelsDueNanos, context.inMillis(LABELS_MILLIS));
      changed();
    }
  }

  /** Whether this host has a direct link to the peer that works and is allowed. */
  public boolean hasDirectPath(NodeId peer) {
    return neighbours.contains(peer) && directAllowed(peer);
  }

  /** The peers with a working direct link. */
  public Set<NodeId> neighbours() {
    return Collections.unmodifiableSet(neighbours);
  }

  /** Whether the cluster is small enough for a route search to consider every relay. */
  public boolean searchesAll() {
    return graph.vertices().size() <= MAX_CANDIDATES;
  }

  /** Prefers a relay that reached a peer which the computed routes did not. */
  public void addDiscovered(NodeId relay) {
    discovered.addLast(relay);
    if (discovered.size() > MAX_DISCOVERED) {
      discovered.removeFirst();
    }
    changed();
  }

  public List<NodeId> discovered() {
    return List.copyOf(discovered);
  }

  /** Sets this host's own record, which applies here before it is published. */
  public void setOwn(Reachability reachability) {
    if (!own.equals(reachability)) {
      own = reachability;
      update(gossip.self());
    }
  }

  private void handle(GossipEvent event) {
    switch (event) {
      case GossipEvent.OfUser _ -> {}
      case GossipEvent.RecordChanged record when !record.key().equals(Reachability.KEY) -> {}
      default -> refresh(event.member().id());
    }
  }

  /** Rereads a member. An event's own copy may predate the member's labels. */
  public void refresh(NodeId id) {
    gossip.member(id).ifPresentOrElse(this::update, () -> put(id, null));
  }

  private void update(Member member) {
    NodeId id = member.id();
    if (!id.equals(context.self)
        && (member.state() == MemberState.LEFT || replica.view().revoked(id))) {
      put(id, null);
      return;
    }
    byte[] record =
        member.present()
            ? gossip.record(id, Reachability.KEY).orElse(null)
            : gossip.lastRecords(id, Reachability.KEY).get(Reachability.KEY);
    Reachability reach = record == null ? Reachability.DEFAULT : Reachability.decode(record);
    String region = member.labels().getOrDefault(REGION_LABEL, "");
    boolean gateway = !region.isEmpty() && Boolean.parseBoolean(member.labels().get(GATEWAY_LABEL));
    put(
        id,
        new Vertex(
            id, grace.stateOf(member), region, gateway, id.equals(context.self) ? own : reach));
  }

  private void put(NodeId id, @Nullable Vertex vertex) {
    Vertex holder = graph.get(id.prefix());
    if (holder != null && !holder.id().equals(id) && !replica.view().active(id)) {
      return; // an invented ID can share a real host's prefix
    }
    if (!Objects.equals(graph.put(id, vertex), vertex)) {
      changed();
    }
  }

  private void changed() {
    revision++;
    cache.clear();
  }

  private Vertex vertex(NodeId id) {
    Vertex known = graph.get(id.prefix());
    return known != null && known.id().equals(id)
        ? known
        : new Vertex(id, MemberState.FAILED, "", false, Reachability.DEFAULT);
  }

  /** Everybody in a small cluster; otherwise the gateways and neighbours of the two ends. */
  private List<Vertex> candidates(Vertex destination) {
    Set<NodeId> ids = new LinkedHashSet<>();
    if (searchesAll()) {
      ids.addAll(present());
    } else {
      ids.addAll(discovered);
      ids.add(destination.id());
      ids.addAll(graph.gateways(region(context.self)));
      ids.addAll(graph.gateways(destination.region()));
      ids.add(context.self);
      addLinked(ids);
      ids.addAll(neighbours);
      addLinked(ids);
      ids.addAll(graph.gateways());
    }
    ids.remove(context.self);
    ids.remove(destination.id());
    return ids.stream().map(this::vertex).filter(Vertex::relays).limit(MAX_CANDIDATES).toList();
  }

  private void addLinked(Set<NodeId> ids) {
    for (NodeId id : List.copyOf(ids)) {
      reachability(id).linked().stream()
          .map(this::resolve)
          .filter(Objects::nonNull)
          .forEach(ids::add);
    }
  }

  private double cost(Vertex from, Vertex to) {
    boolean linked = from.id().equals(context.self) && neighbours.contains(to.id());
    Edge edge = linked && graph.allowed(from, to) ? Edge.CONFIRMED : graph.edge(from, to);
    if (edge == Edge.NONE) {
      return Double.POSITIVE_INFINITY;
    }
    if (discovered.contains(from.id()) || discovered.contains(to.id())) {
      return HOP_COST / 2;
    }
    double unconfirmed = to.reach().linked().isEmpty() ? UNCONFIRMED_COST : UNLISTED_COST;
    return HOP_COST
        + roundTripMillis(from.id(), to.id())
        + (edge == Edge.CONFIRMED ? 0 : unconfirmed)
        + (to.state() == MemberState.SUSPECT ? SUSPECT_COST : 0);
  }
}
