package io.weft.overlay.agent.relay;

import com.google.protobuf.ByteString;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.core.GossipInput;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Reachability;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.time.Deadline;
import io.weft.security.identity.NodeId;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Maintains and publishes this host's {@link Reachability}. */
public final class ReachabilityController implements Controller {
  private static final long PUBLISH_MILLIS = 500;

  /**
   * How long a false suspicion of this host is remembered. It may mean that a firewall drops
   * unsolicited packets.
   */
  private static final long SUSPECTED_MILLIS = 3_600_000;

  /** How long after its first link a restarted host has to rediscover NATs and broken paths. */
  private static final long REDISCOVERY_MILLIS = 10_000;

  private final ClusterContext cluster;
  private final HostContext context;
  private final Routing routing;
  private final RelayDialer dialer;
  private final GossipRouter gossip;
  private final Review review;
  private final HomeRelays homeRelays;

  /** The peers that saw this host at a foreign address, the latest last. */
  private final LinkedHashMap<NodeId, ByteString> observed = new LinkedHashMap<>();

  /** The peers that list this host as unreachable. */
  private final TreeSet<NodeId> reporters = new TreeSet<>();

  private List<NodeId> unreachable = List.of();
  private boolean udpBlocked;
  private boolean hasWorkers;
  private long suspectedUntilNanos = Long.MIN_VALUE;
  private Reachability published = Reachability.DEFAULT;
  private long nextPublishNanos = Long.MIN_VALUE;

  /** Whether peers may still hold a record from before this agent restarted. */
  private boolean staleRecord;

  private @Nullable Deadline withdrawal;

  public ReachabilityController(ClusterContext cluster, RelayDialer dialer, GossipRouter gossip) {
    this.cluster = cluster;
    this.context = cluster.context();
    this.routing = cluster.routing();
    this.dialer = dialer;
    this.gossip = gossip;
    this.review = new Review(cluster);
    this.homeRelays = new HomeRelays(cluster, review);
    this.staleRecord = context.options.ranBefore();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.Greeted.class, g -> observedAt(g.peer(), g.hello().getObservedIp()));
    bus.on(Signal.PeerGone.class, gone -> observed.remove(gone.peer()));
    bus.on(Signal.FromGossip.class, signal -> handle(signal.event()));
    bus.on(Signal.TopologyChanged.class, _ -> review.at(context.now()));
  }

  private void observedAt(NodeId peer, ByteString address) {
    byte[] own = context.options.address().ip().getAddress();
    if (address.size() != own.length || context.options.relay().portsForwarded()) {
      return;
    }
    if (address.equals(ByteString.copyFrom(own))) {
      observed.remove(peer);
    } else {
      observed.putLast(peer, address);
    }
    review.at(context.now());
  }

  private void handle(GossipEvent event) {
    NodeId id = event.member().id();
    if (event instanceof GossipEvent.MemberRenewed && id.equals(context.self)) {
      if (!context.budget.isLate()) {
        suspectedUntilNanos = context.inMillis(SUSPECTED_MILLIS);
        review.at(context.now());
      }
    } else if (event.member().present()
        && routing.reachability(id).unreachable().contains(context.self.prefix())) {
      reporters.add(id);
    } else {
      reporters.remove(id);
    }
  }

  @Override
  public void runDue() {
    if (isDirty()) {
      udpBlocked = gossip.udpBlocked();
      hasWorkers = cluster.access().hasWorkers();
      unreachable = dialer.unreachable();
      review.at(context.now());
    }
    if (!review.begin()) {
      return;
    }
    if (!observed.isEmpty() && routing.neighbours().stream().anyMatch(this::dialledFromOutside)) {
      observed.clear();
    }
    Reachability now =
        new Reachability(
            context.options.relay().enabled(),
            natAddress(),
            udpBlocked && cluster.topology().isSparse(),
            linked().stream().map(NodeId::prefix).toList(),
            unreachable.stream().filter(this::seemsAdjacent).map(NodeId::prefix).toList(),
            !observed.isEmpty() && onlyWorkersObserved(),
            hasWorkers ? context.options.address() : null);
    routing.setOwn(now);
    if (!now.equals(published) && review.passed(nextPublishNanos)) {
      published = now;
      staleRecord = false;
      nextPublishNanos = context.inMillis(PUBLISH_MILLIS);
      context.gossip(
          now.equals(Reachability.DEFAULT)
              ? new GossipInput.RemoveRecord(Reachability.KEY)
              : new GossipInput.PutRecord(Reachability.KEY, now.encode()));
    }
    withdrawStaleRecord();
  }

  /**
   * Peers keep the previous generation's record for {@code gossip.superseded} unless it is
   * replaced, and would not route over the paths that it lists as broken (INV-NET-6).
   */
  private void withdrawStaleRecord() {
    if (!staleRecord || routing.neighbours().isEmpty()) {
      return;
    }
    if (withdrawal == null) {
      withdrawal = context.timeout(REDISCOVERY_MILLIS);
    }
    if (review.passed(withdrawal.nanos())) {
      staleRecord = false;
      context.withdrawStaleRecord(Reachability.KEY);
    }
  }

  @Override
  public boolean isDirty() {
    return udpBlocked != gossip.udpBlocked()
        || hasWorkers != cluster.access().hasWorkers()
        || !unreachable.equals(dialer.unreachable());
  }

  /**
   * Whether the peer dialled this host from behind another NAT. That proves this host reachable,
   * even if its outbound connections are translated.
   */
  private boolean dialledFromOutside(NodeId peer) {
    ByteString nat = routing.reachability(peer).natAddress();
    boolean credible =
        !cluster.access().isWorker(peer)
            || cluster.access().isWorker(context.self)
            || onlyWorkersObserved();
    return credible
        && !observed.containsValue(nat)
        && cluster
            .links()
            .source(peer)
            .filter(ip -> nat.equals(ByteString.copyFrom(ip.getAddress())))
            .isPresent();
  }

  private boolean onlyWorkersObserved() {
    return observed.keySet().stream().allMatch(cluster.access()::isWorker);
  }

  /** Keeps the published address while a linked peer confirms it, since a NAT may have several. */
  private ByteString natAddress() {
    if (observed.isEmpty()) {
      return ByteString.EMPTY;
    }
    ByteString before = published.natAddress();
    return routing.neighbours().stream().map(observed::get).anyMatch(before::equals)
        ? before
        : observed.lastEntry().getValue();
  }

  private List<NodeId> linked() {
    boolean sparse = cluster.topology().isSparse();
    if (sparse
        && (!observed.isEmpty()
            || udpBlocked
            || !reporters.isEmpty()
            || !review.passed(suspectedUntilNanos))) {
      return homeRelays.maintain(unreachable);
    }
    homeRelays.release();
    return observed.isEmpty()
        ? List.of()
        : routing.neighbours().stream().sorted(Comparator.comparing(routing::behindNat)).toList();
  }

  /** Whether others would otherwise route over the edge to this peer. */
  private boolean seemsAdjacent(NodeId peer) {
    return routing.dialable(peer)
        || routing.reachability(peer).linked().contains(context.self.prefix());
  }

  @Override
  public long nextDeadlineNanos() {
    return review.nextNanos();
  }

  @Override
  public void problems(Consumer<Problem> report) {
    String label = cluster.directory().ownLabels().getOrDefault(Routing.GATEWAY_LABEL, "false");
    if (!label.equalsIgnoreCase("false")
        && !(routing.isGateway(context.self) && routing.willRelay(context.self))) {
      report.accept(
          Problem.warn(
              "gateway-inactive",
              "this host has the label region-gateway, but does not act as a region gateway",
              "a region gateway needs region-gateway=true, a region label and relay.enabled"));
    }
    if (context.options.driver() == DriverKind.CLEAR && !routing.gateways().isEmpty()) {
      report.accept(
          Problem.warn(
              "frames-not-confined",
              "the clear driver sends frames directly, bypassing region gateways",
              "use the kernel or user driver"));
    }
    String region = routing.region(context.self);
    List<NodeId> gateways =
        routing.gateways().stream().filter(id -> routing.region(id).equals(region)).toList();
    if (!gateways.isEmpty() && gateways.stream().noneMatch(routing::willRelay)) {
      report.accept(
          Problem.fail(
              "no-region-gateway",
              "this host's region has no working region gateway, so other regions are unreachable",
              "restore a region gateway, or set the label region-gateway=true on another host in the region"));
    }
  }
}
