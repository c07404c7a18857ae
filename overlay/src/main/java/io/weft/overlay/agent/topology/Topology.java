package io.weft.overlay.agent.topology;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.link.LinkInput;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RegistryMessage.BodyCase;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.config.TopologyConfig;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.time.Deadline;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides which links this host needs: all in a full mesh; in a sparse one, those to its {@link
 * Rings} neighbours, those that a controller keeps, and those recently demanded.
 *
 * <p>A host that stops needing a link releases it, and the peer closes it unless it needs it
 * itself. The two ends therefore need not agree on the members or the configuration.
 */
public final class Topology implements Controller {
  /** How long a demand lasts; longer than any request waits for its response. */
  static final long DEMAND_MILLIS = 30_000;

  static final int MAX_RINGS = 3;
  private static final int HOSTS_PER_RING = 8;

  /** How long messages wait for a link. The peer then counts as unreachable until it opens. */
  private static final long CONNECT_MILLIS = 10_000;

  /** How long a new neighbour has to dial first. Crossing dials cost a second handshake. */
  private static final long HEAD_START_MILLIS = 3_000;

  private static final int MAX_QUEUED = 1024;
  private static final String NEIGHBOURS = "neighbours";

  private record Connecting(Deadline deadline, List<Runnable> queued) {}

  private final HostContext context;
  private final Directory directory;
  private final RegistryReplica replica;
  private final Links links;
  private final PeerAccess access;
  private final Map<String, SortedSet<NodeId>> kept = new TreeMap<>();

  /** When each demand ends, earliest first. */
  private final LinkedHashMap<NodeId, Deadline> demands = new LinkedHashMap<>();

  private final Map<NodeId, Connecting> connecting = new TreeMap<>();
  private final Formation formation;

  /** The new neighbours that are expected to dial, and when this host stops waiting for each. */
  private final Map<NodeId, Deadline> awaited = new TreeMap<>();

  /** The peers that have changed since the neighbours were chosen. */
  private final Set<NodeId> changed = new TreeSet<>();

  /**
   * This host and its neighbours as of the last selection; empty if all members must be visited
   * again.
   */
  private List<Member> chosen = List.of();

  /**
   * The number of members. It and {@code registered} are kept current only until {@link #isLarge}.
   */
  private long members;

  private long registered;
  private boolean sparse;
  private boolean anyUnverified;

  public Topology(
      HostContext context,
      Directory directory,
      RegistryReplica replica,
      Links links,
      PeerAccess access) {
    this.context = context;
    this.directory = directory;
    this.replica = replica;
    this.links = links;
    this.access = access;
    this.formation = new Formation(context);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.MembersChanged.class, _ -> membersChanged());
    bus.on(Signal.RegistryChanged.class, _ -> registryChanged());
    bus.on(Signal.PeerGone.class, _ -> chosen = List.of());
    bus.on(Signal.NeedLink.class, need -> demand(need.peer()));
    bus.on(Signal.LinkUp.class, up -> linkUp(up.peer()));
    bus.on(Signal.LinkDown.class, down -> update(down.peer()));
    bus.on(Signal.Greeted.class, greeted -> demand(greeted.peer()));
    bus.onMessage(BodyCase.RELEASE_LINK, (peer, _) -> released(peer));
  }

  /** Whether links and tunnels are made on demand. */
  public boolean isSparse() {
    return sparse;
  }

  /** Whether the mesh is sparse only because the cluster is still forming. */
  public boolean defersFullMesh() {
    return sparse && !exceeds(context.options.topology().fullMeshLimit());
  }

  /** This host's ring neighbours; empty in a small cluster. */
  public Set<NodeId> neighbours() {
    return Collections.unmodifiableSet(kept.getOrDefault(NEIGHBOURS, Collections.emptySortedSet()));
  }

  /** Replaces the set of peers whose links are kept for this purpose. */
  public void keep(String purpose, Collection<NodeId> peers) {
    SortedSet<NodeId> now = new TreeSet<>(peers);
    if (!purpose.equals(NEIGHBOURS)) {
      peers.forEach(awaited::remove);
    }
    Set<NodeId> before = Objects.requireNonNullElse(kept.put(purpose, now), Set.of());
    now.stream().filter(peer -> !before.contains(peer)).forEach(this::update);
    before.stream().filter(peer -> !now.contains(peer)).forEach(this::release);
  }

  private void release(NodeId peer) {
    if (directory.member(peer).filter(this::isLost).isPresent()) {
      update(peer);
    } else {
      demand(peer);
    }
  }

  /**
   * Whether to stop dialling a member unless a controller keeps its link. Otherwise every host that
   * once needed it would dial it when a partition heals (INV-LOAD-2).
   */
  private boolean isLost(Member member) {
    return member.state() == MemberState.FAILED && !links.isUp(member.id());
  }

  /** Opens a link if necessary, and keeps it for {@link #DEMAND_MILLIS}. */
  public void demand(NodeId peer) {
    if (sparse && demands.putLast(peer, context.timeout(DEMAND_MILLIS)) == null) {
      awaited.remove(peer);
      update(peer);
    }
  }

  /** Whether a link is open, or can be expected to open on demand. */
  public boolean canReach(NodeId peer) {
    Connecting attempt = connecting.get(peer);
    return links.isUp(peer)
        || (sparse
            && directory.member(peer).filter(Member::present).isPresent()
            && (attempt == null || !context.passed(attempt.deadline())));
  }

  /** Sends now, or once a link has opened on demand. Returns false if neither is possible. */
  public boolean send(NodeId peer, Channel channel, byte[] bytes) {
    demand(peer);
    if (links.isUp(peer) || !canReach(peer)) {
      return links.send(peer, channel, bytes);
    }
    List<Runnable> queued =
        connecting
            .computeIfAbsent(
                peer, _ -> new Connecting(context.timeout(CONNECT_MILLIS), new ArrayList<>()))
            .queued();
    return queued.size() < MAX_QUEUED && queued.add(() -> links.send(peer, channel, bytes));
  }

  /** Must see every change of a member that has not left. */
  public void memberChanged(Member member) {
    changed.add(member.id());
    if (isLost(member) && demands.remove(member.id()) != null) {
      connecting.remove(member.id());
      update(member.id());
    }
    // A joining host learns of all members at once, and must count them before it dials.
    if (dials(member.id()) && replica.view().created()) {
      links.want(member);
    }
    if (member.state() == MemberState.ALIVE) {
      links.step(new LinkInput.Evidence(member.id()));
    }
  }

  /** A member's first labels cause no event, but its region decides its place on the rings. */
  public void labelsReceived(NodeId peer) {
    changed.add(peer);
  }

  private void registryChanged() {
    if (!formation.isOver() && !replica.view().networks().isEmpty()) {
      formation.end();
    }
    long before = registered;
    if (before == 0 || anyUnverified || !isLarge()) {
      countRegistered();
    }
    if (before == 0 || sparse != exceedsLimit()) {
      reconcile(true);
    } else if (anyUnverified && registered != before) {
      reconcile(false);
    }
  }

  private void countRegistered() {
    registered = replica.view().hosts().stream().filter(h -> h.state() == HostState.ACTIVE).count();
    formation.observe(registered);
  }

  /** Whether further joins cannot change the kind of mesh. */
  private boolean isLarge() {
    return sparse && members > context.options.topology().fullMeshLimit();
  }

  private void membersChanged() {
    if (!isLarge() || anyUnverified || !updateNeighbours()) {
      reconcile(!replica.view().created());
    }
  }

  /**
   * While this host and its neighbours keep their places, only a changed member can become a
   * neighbour. Returns false if all members must be visited instead.
   */
  private boolean updateNeighbours() {
    if (chosen.isEmpty() || !chosen.stream().allMatch(this::keepsPlace)) {
      return false;
    }
    changed.addAll(neighbours());
    if (changed.stream().anyMatch(access::isUnverified)) {
      return false;
    }
    choose(Rings.neighbours(directory.self(), lookUp(changed).toList(), rings()));
    return true;
  }

  private boolean keepsPlace(Member before) {
    return before.id().equals(context.self)
        ? Rings.isSamePlace(before, directory.self())
        : directory.member(before.id()).filter(now -> Rings.isSamePlace(before, now)).isPresent();
  }

  private void choose(Set<NodeId> neighbours) {
    // A generation is a start time, so of two hosts at most one waits: the older.
    lookUp(neighbours)
        .filter(peer -> changed.contains(peer.id()) && !needs(peer.id()))
        .filter(peer -> peer.generation() > directory.self().generation())
        .forEach(peer -> awaited.put(peer.id(), context.timeout(HEAD_START_MILLIS)));
    changed.clear();
    chosen = Stream.concat(Stream.of(directory.self()), lookUp(neighbours)).toList();
    keep(NEIGHBOURS, neighbours);
  }

  private Stream<Member> lookUp(Set<NodeId> peers) {
    return peers.stream().flatMap(peer -> directory.member(peer).stream());
  }

  private int rings() {
    return Math.clamp(context.options.topology().fullMeshLimit() / HOSTS_PER_RING, 1, MAX_RINGS);
  }

  private boolean exceedsLimit() {
    return exceeds(context.options.topology().fullMeshLimit())
        || (!formation.isOver() && exceeds(Formation.SMALL_CLUSTER));
  }

  private boolean exceeds(int limit) {
    return Math.max(members, registered) > limit;
  }

  private void reconcile(boolean everyLink) {
    if (registered > 0 && isLarge()) {
      countRegistered();
    }
    List<Member> others = directory.others();
    List<Member> verified =
        access.hasWorkers()
            ? others.stream().filter(m -> !access.isUnverified(m.id())).toList()
            : others;
    anyUnverified = verified.size() < others.size();
    members = 1 + verified.stream().filter(m -> m.state() != MemberState.LEFT).count();
    formation.observe(members);
    boolean switched = sparse != exceedsLimit();
    sparse = exceedsLimit();
    // A host with a raised limit still takes its place on the rings, for the registry feed.
    boolean onRings = sparse || exceeds(TopologyConfig.DEFAULTS.fullMeshLimit());
    Set<NodeId> neighbours = new TreeSet<>();
    if (onRings) {
      neighbours.addAll(Rings.neighbours(directory.self(), verified, rings()));
      if (anyUnverified) {
        // A stale host may need these, but invented members must not displace real neighbours.
        neighbours.addAll(Rings.neighbours(directory.self(), others, rings()));
      }
    }
    choose(neighbours);
    if (switched) {
      links.up().forEach(this::demand);
      context.planIsStale();
      context.bus.publish(new Signal.TopologyChanged());
    }
    if (switched || everyLink) {
      others.forEach(member -> want(member.id()));
    }
    if (switched && sparse) {
      links.core().links().forEach(link -> update(link.id()));
    }
  }

  private boolean needs(NodeId peer) {
    return !sparse
        || demands.containsKey(peer)
        || kept.values().stream().anyMatch(peers -> peers.contains(peer));
  }

  private boolean dials(NodeId peer) {
    return needs(peer) && !(sparse && awaited.containsKey(peer));
  }

  private void want(NodeId peer) {
    if (dials(peer) && !replica.view().revoked(peer)) {
      directory
          .member(peer)
          .filter(member -> member.state() != MemberState.LEFT)
          .ifPresent(links::want);
    }
  }

  private void update(NodeId peer) {
    if (!sparse) {
      return;
    }
    if (needs(peer)) {
      want(peer);
    } else if (!links.isUp(peer)) {
      links.step(new LinkInput.Unwant(peer));
    } else {
      var release = RegistryMessage.newBuilder().setReleaseLink(true);
      links.send(peer, Channel.REGISTRY, release.build().toByteArray());
    }
  }

  private void released(NodeId peer) {
    if (!needs(peer)) {
      links.step(new LinkInput.Unwant(peer));
    }
  }

  private void linkUp(NodeId peer) {
    Connecting attempt = connecting.remove(peer);
    if (attempt != null && !context.passed(attempt.deadline())) {
      attempt.queued().forEach(Runnable::run);
    }
  }

  @Override
  public void runDue() {
    if (formation.deadlineNanos() <= context.now()) {
      formation.end();
      reconcile(false);
    }
    List<NodeId> overdue =
        awaited.keySet().stream()
            .filter(peer -> context.passed(awaited.getOrDefault(peer, Deadline.PASSED)))
            .toList();
    overdue.forEach(awaited::remove);
    overdue.forEach(this::want);
    while (demandEndNanos() <= context.now()) {
      NodeId peer = demands.pollFirstEntry().getKey();
      connecting.remove(peer);
      update(peer);
    }
  }

  @Override
  public long nextDeadlineNanos() {
    long next = Math.min(formation.deadlineNanos(), demandEndNanos());
    return Math.min(next, Deadline.earliestNanos(awaited.values()));
  }

  private long demandEndNanos() {
    return demands.isEmpty() ? Long.MAX_VALUE : demands.firstEntry().getValue().nanos();
  }
}
