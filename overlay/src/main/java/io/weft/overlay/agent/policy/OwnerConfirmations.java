package io.weft.overlay.agent.policy;

import io.weft.collect.PersistentMap;
import io.weft.gossip.Member;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.control.Backoff;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.agent.tunnels.OnDemandTunnels;
import io.weft.overlay.agent.tunnels.TakeoverController;
import io.weft.overlay.agent.tunnels.TunnelController;
import io.weft.overlay.endpoint.AddressRelease;
import io.weft.overlay.endpoint.UnconfirmedReleases;
import io.weft.overlay.planner.NetworkEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which local endpoints every peer has applied. Until then a peer's rules may mistake an
 * endpoint for a former owner of its address, so this host also enforces the peer's side of its
 * flows (INV-POL-1). A confirmation ends that duplicate check. Only {@link TunnelOpenings} wait for
 * one.
 *
 * <p>Each new or changed endpoint gets the next sequence number, and starts as pending. For each
 * peer, it is applied once {@code appliedSequence} reaches that number, and confirmed once {@code
 * confirmedSequence} does. The duplicate check ends when it is confirmed for every peer.
 *
 * <pre>
 * pending          → applied    the peer responds HOLDING, as it may still hold earlier frames
 * pending, applied → confirmed  the peer responds CONFIRMED
 * pending, applied → unchanged  an empty response or a failed request; retried with backoff
 * any              → pending    the endpoint changes, or the peer restarts or is tracked again
 * </pre>
 *
 * <p>Each of the {@link UnconfirmedReleases} also gets a number, and ends once confirmed for every
 * peer.
 *
 * <p>The first plan's unconfirmed endpoints are also {@link #restored()}. That ends when the
 * endpoint changes or is confirmed, a peer is added, an on-demand tunnel opens, a restarted peer
 * could learn of a former owner, or {@code RESTORED_MILLIS} have passed.
 */
public final class OwnerConfirmations implements Controller {
  private static final RpcTopic TOPIC = RpcTopic.CONFIRM_OWNERS;
  private static final int MAX_BATCH = 256;
  private static final int MAX_IN_FLIGHT = 32;
  private static final long MIN_RETRY_MILLIS = 50;
  private static final long MAX_RETRY_MILLIS = 10_000;

  /**
   * How long the previous agent's confirmations count. This is bounded, because a peer may have
   * restarted unnoticed while this agent was down.
   */
  private static final long RESTORED_MILLIS = 60_000;

  private static final byte[] CONFIRMED = {1};

  /**
   * The response that confirms the claims while frames that passed the peer's earlier rules may
   * still wait for its key.
   */
  private static final byte[] HOLDING = {2};

  private static final class Peer {
    final NodeId id;
    final long generation;
    long appliedSequence;
    long confirmedSequence;
    final Backoff retry = new Backoff(MIN_RETRY_MILLIS, MAX_RETRY_MILLIS);
    long dueNanos = Long.MIN_VALUE;

    Peer(NodeId id, long generation) {
      this.id = id;
      this.generation = generation;
    }
  }

  private final ClusterContext cluster;
  private final HostContext context;
  private final TunnelController tunnels;
  private final TakeoverController takeover;
  private final TunnelOpenings openings;
  private final ReleaseQueue releases;

  /** The local endpoints of networks with policies, in the order of their last change. */
  private final NavigableMap<Long, EndpointRecord> bySequence = new TreeMap<>();

  private final Map<String, Long> sequences = new TreeMap<>();
  private Map<String, PersistentMap<String, EndpointRecord>> tracked = new TreeMap<>();
  private PersistentMap<String, EndpointRecord> unconfirmed = PersistentMap.empty();
  private Map<NodeId, Peer> peers = Map.of();
  private List<NetworkEndpoints> networks = List.of();
  private Set<String> withPolicies = Set.of();
  private PolicyIndex plannedPolicies = PolicyIndex.EMPTY;
  private final Set<String> restored = new TreeSet<>();
  private long restoredUntilNanos;
  private boolean planned;
  private boolean planInherits;

  private long sequence;
  private long confirmedByAll;
  private long appliedVersion;
  private boolean rulesStale;
  private int inFlight;
  private long dueNanos = Long.MAX_VALUE;

  public OwnerConfirmations(
      ClusterContext cluster,
      TunnelController tunnels,
      TakeoverController takeover,
      UnconfirmedReleases releases) {
    this.cluster = cluster;
    this.tunnels = tunnels;
    this.takeover = takeover;
    this.releases = new ReleaseQueue(releases);
    context = cluster.context();
    openings = new TunnelOpenings(context, tunnels);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(PolicyController.Enforcement.class, state -> rulesStale = state.stale());
    bus.on(HostInput.PlanApplied.class, this::applied);
    bus.on(OnDemandTunnels.Opening.class, opening -> opening(opening.peer()));
    bus.on(
        Signal.RegistryUpdated.class,
        signal -> {
          if (!withPolicies.isEmpty()
              && signal.update().changes().stream()
                  .anyMatch(RegistryChange.HostIs.class::isInstance)) {
            context.hostsChanged();
          }
        });
  }

  private void applied(HostInput.PlanApplied plan) {
    appliedVersion = plan.failures().isEmpty() ? plan.version() : -1;
    if (!rulesStale) {
      openings.rulesApplied(plan.version());
    }
  }

  private void opening(NodeId peer) {
    if (withPolicies.isEmpty()) {
      return;
    }
    context.hostsChanged();
    restored.clear(); // the previous agent did not poll a peer without a tunnel
    if (!bySequence.isEmpty()) {
      openings.begin(peer, sequence);
      dueNanos = Math.min(dueNanos, context.inMillis(1));
    }
  }

  @Override
  public void start() {
    context.bus.deliver(new RpcController.Serve(TOPIC, this::respond));
  }

  /**
   * Takes the networks of the next plan, and returns its unconfirmed endpoints by ID.
   *
   * @param hostsChanged whether members or tunnels have changed
   */
  public PersistentMap<String, EndpointRecord> plan(
      List<NetworkEndpoints> next, boolean hostsChanged) {
    networks = next;
    planInherits = takeover.keepsFormerOwners();
    PolicyIndex policies = cluster.replica().policies();
    boolean clusterChanged = hostsChanged || !policies.equals(plannedPolicies);
    if (clusterChanged) {
      plannedPolicies = policies;
      withPolicies = policies.networks();
      peers = withPolicies.isEmpty() ? Map.of() : currentPeers();
    }
    long before = sequence;
    trackEndpoints();
    releases.update(() -> ++sequence);
    if (clusterChanged || sequence != before) {
      updateUnconfirmed();
      if (!unconfirmed.isEmpty() || !openings.isEmpty() || !releases.bySequence().isEmpty()) {
        dueNanos = Math.min(dueNanos, context.inMillis(1));
      }
    }
    if (!planned) {
      planned = true;
      restored.addAll(unconfirmed.keySet());
      restoredUntilNanos = context.inMillis(RESTORED_MILLIS);
    }
    restored.removeIf(id -> !unconfirmed.containsKey(id));
    return unconfirmed;
  }

  /** The endpoints of the last plan for which the previous agent's confirmations still count. */
  public Set<String> restored() {
    return new TreeSet<>(restored);
  }

  /** The hosts that may exchange frames with this one. A restarted agent must confirm again. */
  private Map<NodeId, Peer> currentPeers() {

    Set<NodeId> ids = new TreeSet<>();
    if (tunnels.opensOnDemand() && takeover.isSettled()) {
      ids.addAll(tunnels.activePeers());
    } else {
      cluster.replica().view().hosts().forEach(host -> ids.add(host.id()));
      cluster.directory().others().forEach(member -> ids.add(member.id()));
    }
    ids.removeIf(id -> !cluster.replica().view().active(id) && !isPresent(id));
    ids.removeIf(id -> id.equals(context.self) || isClosed(id));
    Map<NodeId, Peer> current = new TreeMap<>();
    for (NodeId id : ids) {
      long generation = cluster.directory().member(id).map(Member::generation).orElse(-1L);
      Peer known = peers.get(id);
      if (known == null) {
        restored.clear();
      } else if (known.generation >= 0 && known.generation != generation) {
        restored.removeIf(this::formerOwnerMayReturn);
      }
      current.put(
          id, known != null && known.generation == generation ? known : new Peer(id, generation));
    }
    return current;
  }

  private boolean isClosed(NodeId id) {
    return tunnels.isIdle(id) && tunnels.keys(id).isEmpty() && !takeover.mayHaveFormerKeys(id);
  }

  /**
   * Whether a restarted peer could receive the record of a confirmed endpoint's predecessor. In a
   * full mesh, every host has dropped this host's earlier records, but perhaps not another's.
   */
  private boolean formerOwnerMayReturn(String id) {
    EndpointRecord endpoint = unconfirmed.get(id);
    return endpoint == null
        || cluster.topology().isSparse()
        || networks.stream()
            .filter(network -> network.id().equals(endpoint.networkId()))
            .flatMap(network -> network.known().stream())
            .anyMatch(
                known -> endpoint.ips().stream().map(IpAddress::of).anyMatch(known::reserves));
  }

  private boolean isPresent(NodeId id) {
    return cluster.directory().member(id).filter(Member::present).isPresent();
  }

  private void trackEndpoints() {
    Map<String, PersistentMap<String, EndpointRecord>> before = tracked;
    tracked = new TreeMap<>();
    for (NetworkEndpoints network : networks) {
      if (network.known().filter(known -> withPolicies.contains(known.name())).isPresent()) {
        tracked.put(network.id(), network.local());
        network
            .local()
            .diff(
                Objects.requireNonNullElse(before.remove(network.id()), PersistentMap.empty()),
                (id, _, now) -> changed(id, now));
      }
    }
    before.values().forEach(gone -> gone.keySet().forEach(id -> changed(id, null)));
  }

  private void changed(String id, @Nullable EndpointRecord endpoint) {
    restored.remove(id);
    Long old = sequences.remove(id);
    if (old != null) {
      openings.endpointChanged(old, Objects.requireNonNull(bySequence.remove(old)));
    }
    if (endpoint != null) {
      sequences.put(id, ++sequence);
      bySequence.put(sequence, endpoint);
    }
    unconfirmed = unconfirmed.with(id, endpoint);
  }

  /** Returns whether any endpoint became confirmed or unconfirmed. */
  private boolean updateUnconfirmed() {
    long before = confirmedByAll;
    confirmedByAll =
        peers.values().stream().mapToLong(peer -> peer.confirmedSequence).min().orElse(sequence);
    releases.confirmUpTo(confirmedByAll);
    var crossed =
        bySequence.subMap(
            Math.min(before, confirmedByAll), false, Math.max(before, confirmedByAll), true);
    crossed.forEach(
        (at, e) -> unconfirmed = unconfirmed.with(e.id(), at > confirmedByAll ? e : null));
    return !crossed.isEmpty();
  }

  @Override
  public void runDue() {
    if (!restored.isEmpty() && restoredUntilNanos <= context.now()) {
      restored.clear();
      context.endpointsChanged();
    }
    if (nextDeadlineNanos() > context.now()) {
      return;
    }
    openings.release(peer -> withPolicies.isEmpty() || tunnels.isIdle(peer));
    dueNanos = Long.MAX_VALUE;
    if (updateUnconfirmed()) {
      context.endpointsChanged();
    }
    for (Peer peer : peers.values()) {
      if (inFlight < MAX_IN_FLIGHT
          && (bySequence.higherKey(peer.confirmedSequence) != null
              || releases.bySequence().higherKey(peer.confirmedSequence) != null
              || openings.contains(peer.id))
          && canConfirm(peer.id)) {
        if (peer.dueNanos <= context.now()) {
          request(peer);
        }
        dueNanos = Math.min(dueNanos, peer.dueNanos);
      }
    }
  }

  private boolean canConfirm(NodeId id) {
    return isPresent(id) && !tunnels.isIdle(id);
  }

  private void request(Peer peer) {
    long awaited = Math.clamp(openings.awaitedSequence(peer.id), peer.appliedSequence, sequence);
    long from = peer.appliedSequence;
    long last = batchEnd(releases.bySequence(), from, batchEnd(bySequence, from, awaited));
    Stream<String> batch =
        Stream.concat(
            bySequence.subMap(from, false, last, true).values().stream().map(OwnerClaims::of),
            releases.bySequence().subMap(from, false, last, true).values().stream()
                .filter(this::isLeasedHere)
                .flatMap(release -> OwnerClaims.ofRelease(release, networks)));
    boolean opens = openings.contains(peer.id) && last == awaited;
    String lines =
        Stream.concat(
                batch,
                openings.changedSenders(peer.id).stream()
                    .flatMap(sender -> OwnerClaims.ofAddresses(sender, context.self, networks)))
            .collect(Collectors.joining("\n"));
    peer.dueNanos = Long.MAX_VALUE;
    inFlight++;
    context.bus.deliver(
        new RpcController.Call(
            peer.id,
            TOPIC,
            lines.getBytes(StandardCharsets.UTF_8),
            Reply.of(
                response -> completed(peer, last, opens, response),
                _ -> completed(peer, last, opens, new byte[0]))));
  }

  /**
   * Whether this host still leases a released address. Another host may have assigned a returned
   * address, in a network that this host's plan no longer has. No peer would confirm that it is
   * free, nor anything later in the sequence.
   */
  private boolean isLeasedHere(AddressRelease release) {
    return cluster
        .replica()
        .view()
        .leaseAt(release.networkId(), release.address())
        .filter(lease -> lease.holder().equals(context.self))
        .isPresent();
  }

  private static long batchEnd(NavigableMap<Long, ?> pending, long from, long to) {
    return pending.subMap(from, false, to, true).keySet().stream()
        .skip(MAX_BATCH - 1)
        .findFirst()
        .orElse(to);
  }

  private void completed(Peer peer, long last, boolean opens, byte[] response) {
    inFlight--;
    boolean confirmed = Arrays.equals(response, CONFIRMED);
    if (confirmed || Arrays.equals(response, HOLDING)) {
      if (confirmed || last > peer.appliedSequence) {
        peer.retry.reset();
      }
      peer.appliedSequence = last;
      if (opens && peer.equals(peers.get(peer.id))) {
        openings.release(peer.id::equals);
      }
    }
    if (confirmed) {
      peer.confirmedSequence = last;
    }
    peer.dueNanos = context.inMillis(peer.retry.millis());
    peer.retry.increase();
    dueNanos = Math.min(dueNanos, context.inMillis(1));
  }

  private void respond(RpcController.Request request) {
    NodeId peer = request.peer();
    boolean applied =
        !rulesStale
            && appliedVersion == context.planVersion()
            && new String(request.payload(), StandardCharsets.UTF_8)
                .lines()
                .allMatch(line -> OwnerClaims.holds(line, peer, cluster, networks, planInherits));
    boolean holding = cluster.topology().isSparse() && !tunnels.isOpen(peer);
    context.bus.deliver(
        new RpcController.Respond(request, !applied ? new byte[0] : holding ? HOLDING : CONFIRMED));
  }

  @Override
  public long nextDeadlineNanos() {
    long next = Math.min(dueNanos, openings.nextDeadlineNanos());
    return restored.isEmpty() ? next : Math.min(next, restoredUntilNanos);
  }
}
