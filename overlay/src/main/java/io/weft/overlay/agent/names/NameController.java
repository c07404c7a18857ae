package io.weft.overlay.agent.names;

import io.weft.collect.PersistentMap;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.plan.PlanController;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.tunnels.TunnelController;
import io.weft.overlay.dns.HostProbe;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.planner.NetworkEndpoints;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a failed member's names while its data plane responds, since gossip detects only that its
 * agent is silent (INV-NET-4). Probes start at suspicion, so that a dead host's names do not
 * linger.
 */
public final class NameController implements Controller {
  private static final long ROUND_MILLIS = 500;
  private static final int MISSED_ROUNDS = 6;
  private static final int ROUNDS_PER_RETRY = 10;
  private static final int MAX_PROBES_PER_ROUND = 32;

  /** A probe succeeded. */
  public record Responded(HostProbe probe) implements HostInput {}

  /** The ESP port is closed. ICMP errors are rate-limited, so this outweighs later successes. */
  public record PortClosed(NodeId host) implements HostInput {}

  private static final class Peer {
    final NodeId id;
    long responseRound;
    long probeRound;
    int attempts;
    boolean closed;
    @Nullable HostProbe lastSuccess;

    Peer(NodeId id, long round) {
      this.id = id;
      responseRound = round;
    }
  }

  private final ClusterContext cluster;
  private final HostContext context;
  private final Directory directory;
  private final EndpointController local;
  private final TunnelController tunnels;
  private final PlanController plans;
  private final Map<NodeId, Peer> peers = new TreeMap<>();
  private long roundNanos = Long.MAX_VALUE;
  private PersistentMap<String, LocalEndpoint> published = PersistentMap.empty();
  private int resolvers;
  private long round;
  private long revision;

  public NameController(
      ClusterContext cluster,
      EndpointController local,
      TunnelController tunnels,
      PlanController plans) {
    this.plans = plans;
    this.cluster = cluster;
    this.local = local;
    this.tunnels = tunnels;
    context = cluster.context();
    directory = cluster.directory();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.FromGossip.class, signal -> memberChanged(signal.event().member().id()));
    bus.on(Responded.class, input -> responded(input.probe()));
    bus.on(PortClosed.class, input -> closed(input.host()));
  }

  private void memberChanged(NodeId id) {
    MemberState state = directory.member(id).map(Member::state).orElse(MemberState.LEFT);
    if (state == MemberState.SUSPECT || state == MemberState.FAILED) {
      peers.computeIfAbsent(id, _ -> new Peer(id, round));
    } else {
      peers.remove(id);
    }
  }

  private void responded(HostProbe probe) {
    Peer peer = peers.get(probe.host());
    if (peer != null && !peer.closed) {
      revision += responds(peer) ? 0 : 1;
      peer.responseRound = round;
      peer.lastSuccess = probe;
    }
  }

  private void closed(NodeId host) {
    Peer peer = peers.get(host);
    if (peer != null) {
      peer.closed = true;
    }
  }

  /** Counts rounds and not time, so that a pause of this agent hides no names. */
  private boolean responds(Peer peer) {
    return round - peer.responseRound <= MISSED_ROUNDS;
  }

  @Override
  public void runDue() {
    probeIfDue();
    boolean unused = resolvers == 0;
    local.published().diff(published, (_, old, now) -> resolvers += usesDns(now) - usesDns(old));
    published = local.published();
    if (unused && resolvers > 0) {
      round += ROUNDS_PER_RETRY; // nothing was probed, so no earlier response counts
    }
    if (needsRound()) {
      roundNanos = context.inMillis(ROUND_MILLIS);
    }
  }

  @Override
  public boolean isDirty() {
    return !published.equals(local.published()) || needsRound();
  }

  private boolean needsRound() {
    return roundNanos == Long.MAX_VALUE && !peers.isEmpty() && resolvers > 0;
  }

  private static int usesDns(@Nullable LocalEndpoint endpoint) {
    return endpoint != null && endpoint.options().dns() ? 1 : 0;
  }

  private void probeIfDue() {
    if (roundNanos > context.now()) {
      return;
    }
    roundNanos = Long.MAX_VALUE;
    revision +=
        peers.values().stream().filter(p -> round - p.responseRound == MISSED_ROUNDS).count();
    round++;
    Map<String, List<LocalEndpoint>> sources = sources();
    peers.values().stream()
        .filter(peer -> responds(peer) || round - peer.probeRound >= ROUNDS_PER_RETRY)
        // Otherwise every host of a large cluster would open a tunnel to a suspect.
        .filter(peer -> !tunnels.isIdle(peer.id))
        .filter(peer -> !peer.closed)
        .sorted(Comparator.comparing((Peer p) -> !responds(p)).thenComparingLong(p -> p.probeRound))
        .limit(MAX_PROBES_PER_ROUND)
        .forEach(peer -> probe(peer, sources));
  }

  /** For each network of this host, the endpoints that may ping. */
  private Map<String, List<LocalEndpoint>> sources() {
    Map<String, List<LocalEndpoint>> sources = new TreeMap<>();
    for (LocalEndpoint endpoint : local.published().values()) {
      var usable = sources.computeIfAbsent(endpoint.record().networkId(), _ -> new ArrayList<>());
      if (!endpoint.netns().isEmpty() && isUnfiltered(endpoint.record())) {
        usable.add(endpoint);
      }
    }
    return sources;
  }

  private boolean isUnfiltered(EndpointRecord endpoint) {
    RegistryView registry = cluster.replica().view();
    return endpoint.gateway() == null
        && registry.networkById(endpoint.networkId()).stream()
            .map(network -> cluster.replica().policies().in(network.name()))
            .noneMatch(policies -> policies.selects(endpoint.labels()));
  }

  /** Repeats what worked, and otherwise rotates: an endpoint may have exited or ignore pings. */
  private void probe(Peer peer, Map<String, List<LocalEndpoint>> sources) {
    if (peer.lastSuccess instanceof HostProbe.Ping ping
        && endpointsOf(peer).values().stream().noneMatch(e -> e.ips().contains(ping.target()))) {
      peer.lastSuccess = null;
    }
    HostProbe probe = peer.lastSuccess != null ? peer.lastSuccess : nextProbe(peer, sources);
    peer.lastSuccess = null;
    peer.probeRound = round;
    if (probe != null) {
      context.out().probeHost(probe);
    }
  }

  private @Nullable HostProbe nextProbe(Peer peer, Map<String, List<LocalEndpoint>> sources) {
    List<EndpointRecord> visible =
        endpointsOf(peer).values().stream()
            .filter(e -> sources.containsKey(e.networkId()))
            .toList();
    int attempt = peer.attempts++;
    for (int i = 0; i < visible.size(); i++) {
      EndpointRecord target = visible.get(Math.floorMod(attempt + i, visible.size()));
      List<LocalEndpoint> from = sources.getOrDefault(target.networkId(), List.of());
      if (!from.isEmpty() && isUnfiltered(target)) {
        peer.attempts += i;
        String netns = from.get(Math.floorMod(attempt, from.size())).netns();
        return new HostProbe.Ping(peer.id, netns, target.ips().getFirst());
      }
    }
    HostRecord host = directory.host(peer.id);
    Member member = directory.member(peer.id).orElse(null);
    // An aliased peer's own address may be a NAT's, or another machine's.
    return visible.isEmpty() || host == null || member == null || directory.isAliased(peer.id)
        ? null
        : new HostProbe.Ports(peer.id, host.vtep(), member.address().port(), host.espPort());
  }

  @Override
  public long nextDeadlineNanos() {
    return roundNanos;
  }

  /** The endpoints whose names resolve on this host. */
  public ClusterEndpoints resolvable() {
    ClusterEndpoints all = directory.endpoints().live().with(context.self, local.records());
    for (Peer peer : peers.values()) {
      if (responds(peer)) {
        all = all.with(peer.id, endpointsOf(peer));
      }
    }
    return all;
  }

  /** A silent peer cannot withdraw an endpoint whose address now has another owner (INV-DNS-1). */
  private PersistentMap<String, EndpointRecord> endpointsOf(Peer peer) {
    PersistentMap<String, EndpointRecord> endpoints = directory.endpoints().known().of(peer.id);
    for (EndpointRecord endpoint : endpoints.values()) {
      if (isDisplaced(peer.id, endpoint)) {
        endpoints = endpoints.without(endpoint.id());
      }
    }
    return endpoints;
  }

  private boolean isDisplaced(NodeId host, EndpointRecord endpoint) {
    for (NetworkEndpoints network : plans.networks()) {
      if (network.id().equals(endpoint.networkId())) {
        for (InetAddress ip : endpoint.ips()) {
          PlacedEndpoint holder = network.holders().get(ip);
          if (holder != null && !holder.host().equals(host)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /** Increases when a silent member's data plane starts or stops responding. */
  public long revision() {
    return revision;
  }
}
