package io.weft.overlay.agent.paths;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.paths.proto.CircuitSetup;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.ChangedPeers;
import io.weft.overlay.agent.tunnels.TunnelController;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.records.UdpPeers;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.tunnelhealth.PathState;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the {@link PathMachine} of each peer, and holds what they share. */
final class PathMachines {
  private static final long DISCOVERY_MILLIS = 5_000;
  private static final int MAX_OBSERVERS = 4;

  private final ClusterContext cluster;
  private final HostContext context;
  private final TunnelController tunnels;
  private final ProbeTransport transport;
  private final ExpectedDetours expected;
  private final SavedDetours saved;
  private final ChangedPeers changedHosts;
  private final TreeMap<NodeId, PathMachine> machines = new TreeMap<>();
  private final TreeMap<NodeId, PathMachine> probed = new TreeMap<>();
  private final TreeSet<NodeId> changed = new TreeSet<>();

  /** Peers whose last tunnel was off its default path, so the next one probably will be too. */
  private final TreeSet<NodeId> detoured = new TreeSet<>();

  private long dueNanos = Long.MAX_VALUE;
  private long discoveryNanos = Long.MIN_VALUE;
  private long sequence;
  private long reports;
  private UdpPeers udpPeers = UdpPeers.NONE;
  private Map<InetAddress, PeerAddress> sources = Map.of();

  PathMachines(
      ClusterContext cluster,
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
    changedHosts = cluster.directory().trackChanges();
  }

  Optional<PathMachine> get(NodeId peer) {
    return Optional.ofNullable(machines.get(peer));
  }

  /** The peer's machine, created if necessary. Empty if the peer is unknown or does not encrypt. */
  Optional<PathMachine> update(NodeId peer) {
    HostRecord host = cluster.directory().host(peer);
    if (host != null && host.driver() != DriverKind.CLEAR) {
      machines
          .computeIfAbsent(peer, _ -> new PathMachine(cluster, this, peer, host))
          .recordChanged(host);
      changed(peer);
    }
    return get(peer);
  }

  /** The peer's prober, for the caller to change. */
  Optional<PathProber> find(NodeId peer) {
    Optional<PathProber> prober = get(peer).map(PathMachine::prober);
    prober.ifPresent(_ -> changed(peer));
    return prober;
  }

  /** As {@link #find}, but starts probing. */
  Optional<PathProber> open(NodeId peer) {
    return update(peer)
        .map(
            machine -> {
              probed.put(peer, machine);
              return machine.startProbing(transport);
            });
  }

  private @Nullable PeerAddress home(NodeId peer) {
    HostRecord host = cluster.directory().host(peer);
    return host == null || host.driver() == DriverKind.CLEAR
        ? null
        : new PeerAddress(host.vtep(), host.espPort());
  }

  void forEach(Consumer<PathProber> action) {
    probing().forEach(machine -> find(machine.peer).ifPresent(action));
  }

  void measured(List<PathStatus> statuses, boolean mayProbe) {
    reports++;
    for (PathStatus status : statuses) {
      NodeId peer = status.peer().id();
      if (mayProbe && (status.silent() || (status.poor() && !context.budget.isLate()))) {
        open(peer).ifPresent(PathProber::need);
      }
      if (find(peer).isPresent() || status.state() == PathState.DOWN) {
        get(peer).ifPresent(machine -> machine.tunnelMeasured(status, reports));
      }
    }
  }

  void framesFrom(Map<InetAddress, PeerAddress> next) {
    sources = next;
    machines.keySet().forEach(this::changed);
  }

  UdpPeers udpPeers() {
    return context.options.alwaysUdp() ? UdpPeers.ALWAYS : udpPeers;
  }

  void udpRequestsChanged() {
    UdpPeers next =
        UdpPeers.of(
            machines.values().stream()
                .filter(PathMachine::requestsUdp)
                .map(machine -> machine.home().ip())
                .toList());
    if (!next.equals(udpPeers)) {
      udpPeers = next;
      machines.keySet().forEach(this::changed); // too many requests turn into one for all peers
      context.hostsChanged();
    }
  }

  /** Rereads the changed host records, and forgets the peers that have left. */
  void refresh() {
    saved.removeIf(
        peer ->
            home(peer) == null
                && cluster
                    .replica()
                    .view()
                    .host(peer)
                    .filter(host -> host.state() != HostState.ACTIVE)
                    .isPresent());
    boolean anyRemoved = false;
    for (NodeId peer : changedHosts.take()) {
      HostRecord host = cluster.directory().host(peer);
      if (host == null || host.driver() == DriverKind.CLEAR) {
        detoured.remove(peer);
        close(peer);
        anyRemoved |= machines.remove(peer) != null;
      } else if (machines.containsKey(peer)
          || host.udp().with().contains(context.options.address().ip())) {
        update(peer);
      }
    }
    if (anyRemoved) {
      udpRequestsChanged();
    }
    probing().forEach(machine -> changed(machine.peer)); // their paths also depend on other hosts
  }

  /** The machines that have a prober. The others need no attention until their own peer changes. */
  private List<PathMachine> probing() {
    probed.values().removeIf(machine -> machine.prober() == null);
    return List.copyOf(probed.values());
  }

  void close(NodeId peer) {
    get(peer).ifPresent(machine -> machine.stopProbing("the peer is gone"));
  }

  void runDue() {
    advanceChanged();
    if (context.now() < dueNanos) {
      return;
    }
    dueNanos = Long.MAX_VALUE;
    // The longest wait first, because the budget may not cover all.
    for (PathMachine machine :
        probing().stream()
            .sorted(
                Comparator.comparingLong(
                    m -> Objects.requireNonNull(m.prober()).schedule().sentNanos()))
            .toList()) {
      PathProber prober = Objects.requireNonNull(machine.prober());
      if (prober.schedule().dueNanos() > context.now()) {
        dueNanos = Math.min(dueNanos, prober.schedule().dueNanos());
      } else if (prober.isExpired()) {
        if (machine.mode().isDetour()) {
          detoured.add(machine.peer);
        }
        machine.stopProbing("the tunnel closed");
      } else if (prober.schedule().admit(machine.mode().isDetour() || isDoubtful(machine.peer))) {
        prober.round();
        changed(machine.peer);
      } else {
        dueNanos = Math.min(dueNanos, prober.schedule().dueNanos());
      }
    }
    advanceChanged();
  }

  private void advanceChanged() {
    while (!changed.isEmpty()) {
      get(changed.removeFirst()).ifPresent(this::advance);
    }
  }

  private void advance(PathMachine machine) {
    NodeId peer = machine.peer;
    if (!spis(peer).isEmpty()) {
      machine.advance(sources.get(machine.home().ip()));
    }
    PathProber prober = machine.prober();
    if (prober != null) {
      dueNanos = Math.min(dueNanos, prober.schedule().dueNanos());
      if (tunnels.keys(peer).outbound() != null) {
        detoured.remove(peer);
        saved.set(peer, machine.mode().isDetour());
      }
    }
  }

  Collection<PathMachine> all() {
    return machines.values();
  }

  boolean isOnDetour(NodeId peer) {
    return get(peer).filter(machine -> machine.mode().isDetour()).isPresent();
  }

  /** Whether the tunnel is on a detour, or was on one when the previous agent stopped. */
  boolean wasOnDetour(NodeId peer) {
    return isOnDetour(peer) || saved.contains(peer);
  }

  /** Whether the tunnel's first key waits for a detour like the one that it last used. */
  boolean resumesDetour(NodeId peer) {
    return wasOnDetour(peer) && tunnels.keys(peer).outbound() == null;
  }

  long nextDeadlineNanos() {
    return changed.isEmpty() ? dueNanos : context.now();
  }

  void changed(NodeId peer) {
    changed.add(peer);
  }

  /** The best direct transport to a host, which is then kept alive for a while. */
  @Nullable Neighbour hopTo(NodeId host, boolean urgent) {
    Optional<PathProber> prober =
        cluster.routing().directAllowed(host) ? open(host) : Optional.empty();
    prober.ifPresent(PathProber::need);
    if (urgent) {
      prober.ifPresent(s -> s.schedule().soon());
    }
    return prober.map(PathProber::hop).orElse(null);
  }

  boolean isExchangingKeys(NodeId peer) {
    return tunnels.isExchanging(peer);
  }

  List<Integer> spis(NodeId peer) {
    return tunnels.outboundSpis(peer);
  }

  /** Whether there is reason to doubt that the advertised address is reachable. */
  boolean isDoubtful(NodeId peer) {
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

  CircuitSetup nextSetup(List<Integer> spis) {
    return CircuitSetup.newBuilder()
        .setGeneration(cluster.directory().self().generation())
        .setSequence(++sequence)
        .addAllSpi(spis)
        .build();
  }

  /** Uses members outside the NAT as STUN servers: each response reports the observed address. */
  void discoverAddresses() {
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

  /**
   * The neighbour to query for this host's public address. Empty for a host behind the same NAT,
   * which sees only the private address.
   */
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

  void expectDetour(NodeId peer) {
    expected.add(peer);
  }

  /**
   * Whether this host can receive the peer's frames on a detour. False after a restart, since
   * deriving a UDP-encapsulated SA needs the key, which is unknown for an inherited SA.
   */
  boolean canAcceptDetour(NodeId peer) {
    return !tunnels.keys(peer).inbound().isEmpty();
  }

  boolean detours(NodeId peer) {
    return get(peer).filter(PathMachine::detours).isPresent();
  }
}
