package io.weft.overlay.agent.paths;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.ChangedPeers;
import io.weft.overlay.agent.tunnels.TunnelController;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives each peer a {@link PathMachine}, and a {@link PathProber} while its path is in question. It
 * runs the probers' rounds, and passes their results to the machines.
 */
final class PeerPaths {
  private final ClusterContext cluster;
  private final HostContext context;
  private final TunnelController tunnels;
  private final ProbeTransport transport;
  private final SavedDetours saved;
  private final DefaultPathRisk risk;
  private final AddressDiscovery discovery;
  private final ChangedPeers changedHosts;
  private final TreeMap<NodeId, PathMachine> machines = new TreeMap<>();
  private final TreeMap<NodeId, PathProber> probers = new TreeMap<>();

  /** The peers whose machines have new evidence. */
  private final TreeSet<NodeId> changed = new TreeSet<>();

  private long dueNanos = Long.MAX_VALUE;
  private Map<InetAddress, PeerAddress> sources = Map.of();

  PeerPaths(DefaultPathRisk risk, ProbeTransport transport) {
    this.risk = risk;
    this.transport = transport;
    cluster = risk.cluster();
    context = cluster.context();
    tunnels = risk.tunnels();
    saved = risk.saved();
    discovery = new AddressDiscovery(cluster, transport);
    changedHosts = cluster.directory().trackChanges();
  }

  Map<NodeId, PathMachine> machines() {
    return Collections.unmodifiableMap(machines);
  }

  /** Ensures that a peer has a machine, and returns its home; empty if it can have no tunnel. */
  Optional<PeerAddress> track(NodeId peer) {
    PeerAddress home = CandidateSet.home(cluster, peer);
    if (home != null) {
      machines.computeIfAbsent(peer, _ -> new PathMachine(peer, home.ip()));
      if (find(peer).filter(prober -> !prober.home().equals(home)).isPresent()) {
        stopProbing(peer, "the peer's address changed");
      }
      changed.add(peer);
    }
    return Optional.ofNullable(home);
  }

  /** The peer's prober, for the caller to change. */
  Optional<PathProber> find(NodeId peer) {
    PathProber prober = probers.get(peer);
    if (prober != null) {
      changed.add(peer);
    }
    return Optional.ofNullable(prober);
  }

  /** As {@link #find}, but starts probing. */
  Optional<PathProber> open(NodeId peer) {
    return track(peer)
        .map(home ->
            probers.computeIfAbsent(peer, _ -> new PathProber(risk, transport, peer, home)));
  }

  void forEach(Consumer<PathProber> action) {
    changed.addAll(probers.keySet());
    List.copyOf(probers.values()).forEach(action);
  }

  /** Notes that a peer's prober may have a new result. */
  void changed(NodeId peer) {
    changed.add(peer);
  }

  void stopProbing(NodeId peer, String reason) {
    if (probers.remove(peer) != null) {
      change(peer, machine -> machine.close(context.now(), reason));
    }
  }

  /** Starts probing the peers whose tunnels are silent or poor. */
  void measured(List<PathStatus> statuses) {
    for (PathStatus status : statuses) {
      NodeId peer = status.peer().id();
      if (status.silent() || (status.poor() && !context.budget.isLate())) {
        open(peer).ifPresent(PathProber::need);
      }
      find(peer).ifPresent(prober -> prober.measured(status));
    }
  }

  void framesFrom(Map<InetAddress, PeerAddress> next) {
    sources = next;
    changed.addAll(machines.keySet());
  }

  /** Rereads the changed host records, and forgets the peers that have left. */
  void refresh() {
    saved.removeIf(peer ->
        CandidateSet.home(cluster, peer) == null
            && cluster
                .replica()
                .view()
                .host(peer)
                .filter(host -> host.state() != HostState.ACTIVE)
                .isPresent());
    for (NodeId peer : changedHosts.take()) {
      if (machines.containsKey(peer) && track(peer).isEmpty()) {
        stopProbing(peer, "the peer is gone");
        machines.remove(peer);
      }
    }
    changed.addAll(probers.keySet()); // their paths also depend on other hosts
  }

  void runDue() {
    advanceChanged();
    if (context.now() < dueNanos) {
      return;
    }
    dueNanos = Long.MAX_VALUE;
    // The longest wait first, because the budget may not cover all.
    List<PathProber> all = new ArrayList<>(probers.values());
    all.sort(Comparator.comparingLong(prober -> prober.schedule.sentNanos()));
    all.forEach(this::runIfDue);
    advanceChanged();
  }

  private void runIfDue(PathProber prober) {
    NodeId peer = prober.peer;
    boolean due = prober.schedule.dueNanos() <= context.now();
    if (due && prober.isExpired()) {
      stopProbing(peer, "the tunnel closed");
    } else if (due && prober.schedule.admit(isOnDetour(peer) || risk.isDoubtful(peer))) {
      prober.round(this::hopTo);
      if (prober.isPunching()) {
        discovery.run(this::needsDetour);
      }
      changed.add(peer);
    } else {
      dueNanos = Math.min(dueNanos, prober.schedule.dueNanos());
    }
  }

  private void advanceChanged() {
    while (!changed.isEmpty()) {
      NodeId peer = changed.removeFirst();
      PathProber prober = probers.get(peer);
      PeerAddress home = CandidateSet.home(cluster, peer);
      if (home != null && !tunnels.outboundSpis(peer).isEmpty()) {
        ProbeResult result = prober == null ? null : prober.result();
        change(
            peer,
            machine -> machine.advance(context.now(), home.ip(), result, sources.get(home.ip())));
      }
      if (prober != null) {
        dueNanos = Math.min(dueNanos, prober.schedule.dueNanos());
        if (tunnels.keys(peer).outbound() != null) {
          saved.set(peer, isOnDetour(peer));
        }
      }
    }
  }

  /** Steps a peer's machine, and reports a new path to the plan and the operator. */
  private void change(NodeId peer, Consumer<PathMachine> step) {
    PathMachine machine = machines.get(peer);
    if (machine == null) {
      return;
    }
    PathMachine.State before = machine.state();
    step.accept(machine);
    PathMachine.State after = machine.state();
    if (!after.path().equals(before.path())) {
      context.peerChanged(peer);
    }
    if (!after.selected().equals(before.selected()) && probers.containsKey(peer)) {
      String was = before.selected().describe();
      String now = after.selected().describe();
      if (!now.equals(was)) {
        context.event(
            "path-changed",
            cluster.directory().nameOf(peer),
            "now %s, was %s: %s".formatted(now, was, machine.transitions().getLast().reason()));
      }
    }
  }

  long nextDeadlineNanos() {
    return changed.isEmpty() ? dueNanos : context.now();
  }

  boolean isOnDetour(NodeId peer) {
    PathMachine machine = machines.get(peer);
    return machine != null && machine.state().mode().isDetour();
  }

  /** What this host announces to the peer in each path message. */
  boolean needsDetour(NodeId peer) {
    PathProber prober = probers.get(peer);
    return prober != null && prober.needsDetour();
  }

  /** The best direct transport to a host, which is then kept alive for a while. */
  @Nullable Neighbour hopTo(NodeId host, boolean urgent) {
    Optional<PathProber> prober =
        cluster.routing().directAllowed(host) ? open(host) : Optional.empty();
    prober.ifPresent(PathProber::need);
    if (urgent) {
      prober.ifPresent(found -> found.schedule.soon());
    }
    return prober.map(PathProber::hop).orElse(null);
  }
}
