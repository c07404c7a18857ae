package io.weft.overlay.agent.paths;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.paths.proto.CircuitSetup;
import io.weft.overlay.agent.replication.Cluster;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.tunnels.TunnelController;
import io.weft.overlay.path.SelectedPath;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.registry.HostState;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.TunnelPath;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The path sessions of all peers: creates and expires them, and publishes their selections. */
final class Sessions implements PathSession.Environment {
  private static final long DISCOVERY_MILLIS = 5_000;
  private static final int MAX_OBSERVERS = 4;

  /** A session's result, as the plan and the operator last saw it. */
  record Published(TunnelPath path, SelectedPath selected) {}

  private final Cluster cluster;
  private final HostContext context;
  private final TunnelController tunnels;
  private final ProbeTransport transport;
  private final ExpectedDetours expected;
  private final SavedDetours saved;
  private final TreeMap<NodeId, PathSession> sessions = new TreeMap<>();
  private final TreeMap<NodeId, Published> published = new TreeMap<>();
  private final TreeSet<NodeId> changed = new TreeSet<>();

  /** Peers whose last tunnel was off its default path, so the next one probably will be too. */
  private final TreeSet<NodeId> detoured = new TreeSet<>();

  private long dueNanos = Long.MAX_VALUE;
  private long discoveryNanos = Long.MIN_VALUE;
  private long sequence;

  Sessions(
      Cluster cluster,
      TunnelController tunnels,
      ProbeTransport transport,
      ExpectedDetours expected,
      SavedDetours saved) {
    this.cluster = cluster;
    context = cluster.context();
    this.tunnels = tunnels;
    this.transport = transport;
    this.expected = expected;
    this.saved = saved;
  }

  /** The peer's session, for the caller to change. */
  Optional<PathSession> find(NodeId peer) {
    PathSession session = sessions.get(peer);
    if (session != null) {
      changed.add(peer);
    }
    return Optional.ofNullable(session);
  }

  /** As {@link #find}, but starts a session unless the peer is unknown or does not encrypt. */
  Optional<PathSession> open(NodeId peer) {
    PeerAddress home = home(peer);
    PathSession known = sessions.get(peer);
    if (home != null && (known == null || !known.homeAddress().equals(home))) {
      sessions.put(peer, new PathSession(cluster, this, transport, peer, home));
    }
    return find(peer);
  }

  private @Nullable PeerAddress home(NodeId peer) {
    HostRecord host = cluster.directory().host(peer);
    return host == null || host.driver() == DriverKind.CLEAR
        ? null
        : new PeerAddress(host.vtep(), host.espPort());
  }

  void forEach(Consumer<PathSession> action) {
    sessions.values().forEach(action);
    changed.addAll(sessions.keySet());
  }

  /** Ends the sessions of peers that have moved or left. */
  void prune() {
    saved.removeIf(
        peer ->
            home(peer) == null
                && cluster
                    .replica()
                    .view()
                    .host(peer)
                    .filter(host -> host.state() != HostState.ACTIVE)
                    .isPresent());
    detoured.removeIf(peer -> home(peer) == null);
    List.copyOf(sessions.keySet())
        .forEach(
            peer ->
                find(peer)
                    .filter(session -> !session.homeAddress().equals(home(peer)))
                    .ifPresent(_ -> close(peer)));
  }

  void close(NodeId peer) {
    sessions.remove(peer);
    if (published.remove(peer) != null) {
      context.planIsStale();
    }
  }

  void runDue() {
    publishChanges();
    if (context.now() < dueNanos) {
      return;
    }
    dueNanos = Long.MAX_VALUE;
    new TreeMap<>(sessions)
        .forEach(
            (peer, session) -> {
              if (session.schedule().dueNanos() > context.now()) {
                dueNanos = Math.min(dueNanos, session.schedule().dueNanos());
              } else if (session.isExpired()) {
                if (published.containsKey(peer)) {
                  detoured.add(peer);
                }
                close(peer);
              } else {
                session.round();
                changed.add(peer);
              }
            });
    publishChanges();
  }

  private void publishChanges() {
    while (!changed.isEmpty()) {
      NodeId peer = changed.removeFirst();
      PathSession session = sessions.get(peer);
      if (session != null) {
        dueNanos = Math.min(dueNanos, session.schedule().dueNanos());
        publish(peer, session);
      }
    }
  }

  private void publish(NodeId peer, PathSession session) {
    var standard = new Published(TunnelPath.HOME, SelectedPath.direct(session.homeAddress().ip()));
    Published before = published.getOrDefault(peer, standard);
    if (spis(peer).isEmpty()) {
      return;
    }
    var now = new Published(session.tunnelPath(), session.selected());
    if (tunnels.keys(peer).outbound() != null) {
      detoured.remove(peer);
      saved.set(peer, now.path() instanceof TunnelPath.Hop);
    }
    if (now.equals(standard)) {
      published.remove(peer);
    } else {
      published.put(peer, now);
    }
    if (!now.path().equals(before.path())) {
      context.planIsStale();
    }
    if (!now.selected().equals(before.selected())
        && !now.selected().describe().equals(before.selected().describe())) {
      context.event(
          "path-changed",
          cluster.directory().nameOf(peer),
          "now %s, was %s: %s"
              .formatted(
                  now.selected().describe(), before.selected().describe(), session.reason()));
    }
  }

  /** The tunnels that are not on their default path. */
  SortedMap<NodeId, Published> published() {
    return published;
  }

  long nextDeadlineNanos() {
    return changed.isEmpty() ? dueNanos : context.now();
  }

  @Override
  public void changed(NodeId peer) {
    changed.add(peer);
  }

  @Override
  public @Nullable Neighbour hopTo(NodeId host, boolean urgent) {
    Optional<PathSession> session =
        cluster.routing().directAllowed(host) ? open(host) : Optional.empty();
    session.ifPresent(PathSession::need);
    if (urgent) {
      session.ifPresent(s -> s.schedule().soon());
    }
    return session.map(PathSession::hop).orElse(null);
  }

  @Override
  public List<Integer> spis(NodeId peer) {
    return tunnels.outboundSpis(peer);
  }

  @Override
  public boolean isDoubtful(NodeId peer) {
    return !cluster.routing().dialable(peer)
        || cluster
            .directory()
            .member(peer)
            .filter(m -> cluster.links().isTranslated(peer, m.address()))
            .isPresent()
        || detoured.contains(peer)
        || (saved.contains(peer) && tunnels.keys(peer).outbound() == null)
        || cluster.routing().reachability(peer).udpBlocked()
        || cluster.routing().reachability(context.self).udpBlocked()
        || cluster.directory().isAliased(peer)
        || (cluster.links().isUp(peer) && cluster.links().directLink(peer) < 0)
        || (cluster.routing().behindNat(context.self) && !cluster.routing().behindNat(peer));
  }

  @Override
  public CircuitSetup nextSetup(List<Integer> spis) {
    return CircuitSetup.newBuilder()
        .setGeneration(context.options.generation())
        .setSequence(++sequence)
        .addAllSpi(spis)
        .build();
  }

  /** Uses members outside the NAT as STUN servers: each response reports the observed address. */
  @Override
  public void discoverAddresses() {
    Routing routing = cluster.routing();
    if (context.now() < discoveryNanos || !routing.behindNat(context.self)) {
      return;
    }
    discoveryNanos = context.inMillis(DISCOVERY_MILLIS);
    routing.neighbours().stream()
        .filter(routing::directAllowed)
        .flatMap(host -> observer(host).stream())
        .sorted(Comparator.comparing(observer -> routing.behindNat(observer.id())))
        .limit(MAX_OBSERVERS)
        .forEach(
            to ->
                transport.request(
                    to,
                    transport.requestTo(List.of(), to.id()).setDetour(detours(to.id())),
                    _ -> {}));
  }

  /** Empty for a host on this side of the NAT, which sees only the private address. */
  private Optional<Neighbour> observer(NodeId host) {
    PeerAddress home = home(host);
    Routing routing = cluster.routing();
    return home == null
            || routing
                .reachability(host)
                .natAddress()
                .equals(routing.reachability(context.self).natAddress())
        ? Optional.empty()
        : Optional.of(new Neighbour(host, CandidateSet.dialled(cluster, host, home)));
  }

  @Override
  public void expectDetour(NodeId peer) {
    expected.add(peer);
  }

  /** False after a restart: an inherited SA has no known key to derive a UDP twin from. */
  boolean canAcceptDetour(NodeId peer) {
    return !tunnels.keys(peer).inbound().isEmpty();
  }

  boolean detours(NodeId peer) {
    PathSession session = sessions.get(peer);
    return session != null && session.detours();
  }
}
