package io.weft.overlay.agent.tunnels;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.linux.ip.AddressOrder;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.agent.topology.Topology;
import io.weft.overlay.registry.HostState;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.Settled;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks which peers this agent has resynchronized with since it started. The kernel still forwards
 * with the previous agent's state, which a plan must not remove before the peers' endpoints are
 * known again (INV-NET-4).
 */
public final class TakeoverController implements Controller {
  /** The check interval, and how long a peer's tunnel must be open before the peer is settled. */
  public static final long LOOK_MILLIS = 5_000;

  /**
   * How long inherited state is kept by default. Afterwards, only the state for awaited peers
   * remains, until the inherited keys expire; their agents may be down or slow.
   */
  public static final long TIMEOUT_MILLIS = 45_000;

  /**
   * How long inherited keys stay usable if no new ones replace them. Their holder may have been
   * revoked since, and may be blocking the key exchange (INV-SEC-3).
   */
  public static final long FORMER_KEYS_MILLIS = 300_000;

  private final HostContext context;
  private final Directory directory;
  private final Topology topology;
  private final RegistryReplica replica;
  private final TunnelController tunnels;

  private final TreeMap<NodeId, Long> openSince = new TreeMap<>();
  private final TreeSet<NodeId> removedBefore = new TreeSet<>();

  private Settled settled = Settled.only(List.of());
  private long giveUpNanos = Long.MAX_VALUE;
  private long lookNanos = Long.MAX_VALUE;
  private long keysEndNanos = Long.MAX_VALUE;
  private long retainUntilNanos = Long.MAX_VALUE;
  private boolean formerKeys = true;

  public TakeoverController(ClusterContext cluster, TunnelController tunnels) {
    this.context = cluster.context();
    this.directory = cluster.directory();
    this.topology = cluster.topology();
    this.replica = cluster.replica();
    this.tunnels = tunnels;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.RegistryChanged.class, _ -> registryChanged());
  }

  @Override
  public void start() {
    replica.view().hosts().stream()
        .filter(host -> host.state() == HostState.FENCED)
        .forEach(host -> removedBefore.add(host.id()));
    giveUpNanos = context.inMillis(TIMEOUT_MILLIS);
    retainUntilNanos = context.options.ranBefore() ? giveUpNanos : Long.MAX_VALUE;
    lookNanos = context.inMillis(LOOK_MILLIS);
    keysEndNanos = context.inMillis(FORMER_KEYS_MILLIS);
  }

  /** Marks in a plan which of the previous agent's state may remain. */
  public DesiredState addedTo(DesiredState planned) {
    DesiredState desired = planned.withSettled(settled);
    return formerKeys ? desired : desired.withoutFormerKeys();
  }

  /**
   * Whether the previous agent's tunnel to a peer, if it had one, is still left in place. A sparse
   * mesh settles peers without new keys, so there all count for {@link #TIMEOUT_MILLIS}
   * (INV-POL-2).
   */
  public boolean awaits(NodeId id) {
    boolean retained = topology.isSparse() && retainUntilNanos != Long.MAX_VALUE;
    return !isGone(id) && (retained || mayHaveFormerKeys(id));
  }

  /** Whether the data plane may still have the previous agent's keys for a peer. */
  public boolean mayHaveFormerKeys(NodeId id) {
    InetAddress handle = directory.tunnelHandle(id);
    return context.options.ranBefore()
        && !(handle == null ? settled.equals(Settled.ALL) : settled.contains(handle));
  }

  /** Whether the policy sets keep the previous agent's entries for addresses that a plan lacks. */
  public boolean keepsFormerOwners() {
    return context.options.ranBefore() && !settled.byDefault();
  }

  /** Whether {@link #mayHaveFormerKeys} is false for every peer. */
  public boolean isSettled() {
    return !context.options.ranBefore() || settled.equals(Settled.ALL);
  }

  /**
   * Whether the plan must list idle tunnels too, because they may carry frames on inherited keys
   * (INV-NET-4).
   */
  public boolean keepsIdleTunnels() {
    return context.options.ranBefore() && formerKeys;
  }

  /** Brings a pending check forward, since a revoked host must receive no more traffic. */
  void registryChanged() {
    if (lookNanos != Long.MAX_VALUE) {
      lookNanos = context.now();
    }
  }

  @Override
  public void runDue() {
    if (retainUntilNanos <= context.now()) {
      retainUntilNanos = Long.MAX_VALUE;
      if (topology.isSparse()) {
        replan();
      }
    }
    if (keysEndNanos <= context.now()) {
      keysEndNanos = Long.MAX_VALUE;
      formerKeys = false;
      lookNanos = Long.MAX_VALUE;
      settled = Settled.ALL;
      replan();
    }
    if (lookNanos > context.now()) {
      return;
    }
    Settled now = look();
    lookNanos = now.equals(Settled.ALL) ? Long.MAX_VALUE : context.inMillis(LOOK_MILLIS);
    if (!now.equals(settled)) {
      settled = now;
      replan();
    }
  }

  /** Requests a new plan. A first run inherits nothing, so it need not reread every peer. */
  private void replan() {
    if (context.options.ranBefore()) {
      context.planIsStale();
    } else {
      context.hostsChanged();
    }
  }

  private Settled look() {
    if (!context.options.ranBefore() && topology.isSparse()) {
      return Settled.ALL; // no former run, so no need to wait for every host
    }
    removedBefore.removeIf(id -> !isGone(id) || replica.view().revoked(id));
    Roll roll = callTheRoll();
    if (areAll(roll.heard)) {
      return Settled.ALL;
    }
    return context.now() < giveUpNanos ? beforeTimeout(roll) : afterwards(roll);
  }

  /**
   * The members known from gossip ({@code told}), those that are settled ({@code heard}), and the
   * addresses of settled and awaited members. An address may be in both sets.
   */
  private static final class Roll {
    final TreeSet<NodeId> told = new TreeSet<>();
    final TreeSet<NodeId> heard = new TreeSet<>();
    final TreeSet<InetAddress> done = new TreeSet<>(AddressOrder.BY_OCTETS);
    final TreeSet<InetAddress> awaited = new TreeSet<>(AddressOrder.BY_OCTETS);
  }

  private Roll callTheRoll() {
    Roll roll = new Roll();
    for (Member member : directory.everybody()) {
      NodeId id = member.id();
      roll.told.add(id);
      boolean done = member.state() == MemberState.LEFT || isGone(id) || isHeardOut(id);
      TreeSet<InetAddress> where = done ? roll.done : roll.awaited;
      where.add(member.address().ip());
      InetAddress handle = directory.tunnelHandle(id);
      if (handle != null) {
        where.add(handle);
      }
      if (done) {
        roll.heard.add(id);
      }
    }
    return roll;
  }

  /** Settles only the addresses of settled peers, unless an awaited peer shares the address. */
  private Settled beforeTimeout(Roll roll) {
    // A reinstalled host uses its former identity's address, even before gossip reports it.
    for (KnownPeer peer : context.options.former()) {
      NodeId id = peer.id();
      if (id != null && isGone(id)) {
        // A removed host may have come back just before the end, unknown to the copy on the disk.
        if (!removedBefore.contains(id)) {
          roll.done.add(peer.address().ip());
        }
      } else if (id != null && !roll.heard.contains(id)) {
        roll.awaited.add(peer.address().ip());
      }
    }
    roll.done.removeAll(roll.awaited);
    return Settled.only(roll.done);
  }

  /** Settles all addresses except those of awaited peers that no settled peer shares. */
  private Settled afterwards(Roll roll) {
    for (KnownPeer peer : context.options.former()) {
      NodeId id = peer.id();
      if (id != null && isGone(id)) {
        roll.done.add(peer.address().ip());
      } else if (id != null && !roll.told.contains(id)) {
        roll.awaited.add(peer.address().ip());
      }
    }
    roll.awaited.removeAll(roll.done);
    roll.awaited.remove(context.options.address().ip());
    return Settled.allBut(roll.awaited);
  }

  private boolean areAll(Set<NodeId> heard) {
    return replica.view().created()
        && replica.view().hosts().stream()
            .filter(host -> host.state() == HostState.ACTIVE)
            .allMatch(host -> host.id().equals(context.self) || heard.contains(host.id()));
  }

  private boolean isGone(NodeId id) {
    return replica.view().host(id).filter(h -> h.state() != HostState.ACTIVE).isPresent();
  }

  private boolean isHeardOut(NodeId id) {
    if (!tunnels.isOpen(id)) {
      openSince.remove(id);
      return false;
    }
    long since = openSince.computeIfAbsent(id, opened -> context.now());
    return context.now() - since >= LOOK_MILLIS * HostContext.NANOS_PER_MILLI
        && directory.isWhole(id);
  }

  @Override
  public long nextDeadlineNanos() {
    long next = Math.min(lookNanos, keysEndNanos);
    return topology.isSparse() ? Math.min(next, retainUntilNanos) : next;
  }
}
