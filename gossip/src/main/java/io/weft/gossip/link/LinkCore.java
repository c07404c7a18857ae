package io.weft.gossip.link;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.budget.Work;
import io.weft.gossip.budget.WorkBudget;
import io.weft.gossip.transport.TransportListener;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Maintains one link to every wanted peer. The caller supplies time, randomness and I/O.
 *
 * <p>Reconnection uses exponential backoff with full jitter, so that a heal causes no storm
 * (INV-SYN-4). A stable link or other evidence of liveness resets the backoff. If both sides dial
 * at once, both keep the link dialled by the lower ID, without negotiation. The duplicate stays
 * open for {@link #DUPLICATE_LINGER_MILLIS} to drain.
 *
 * <p>The two ends can still choose differently, because they see handshakes finish at different
 * times and in a different order. So the end that accepted the later link keeps its duplicate as a
 * standby, and switches to it if the peer closes the other link.
 */
public final class LinkCore {

  static final long DUPLICATE_LINGER_MILLIS = 1_000;

  /** How long a standby link stays open: long enough for the peer to close its duplicate first. */
  static final long STANDBY_LINGER_MILLIS = 5_000;

  /** A link that lasts this long resets the backoff. */
  static final long STABLE_LINK_MILLIS = 10_000;

  /** Maximum dial delay after evidence that the peer is alive. */
  static final long EVIDENCE_DELAY_MILLIS = 500;

  /** Evidence shortens the backoff only this often, since a live peer's TCP port may be closed. */
  static final long EVIDENCE_INTERVAL_MILLIS = 5_000;

  /** Minimum time between the dials that {@link #expedite} causes. */
  static final long EXPEDITED_DIAL_MILLIS = 250;

  static final int MAX_SEEDS = 64;

  private record OpenLink(long id, InetAddress remote, boolean dialledByUs, long sinceNanos) {}

  private record Duplicate(NodeId peer, OpenLink link, boolean standby, long closeAtNanos) {}

  private final NodeId self;
  private final RandomGenerator random;
  private final TreeMap<NodeId, Target> wanted = new TreeMap<>();
  private final TreeMap<PeerAddress, Target> seeds = new TreeMap<>();
  private final TreeMap<NodeId, OpenLink> open = new TreeMap<>();
  private final TreeMap<Long, NodeId> peers = new TreeMap<>();
  private final TreeMap<NodeId, PeerAddress> acceptedFrom = new TreeMap<>();
  private final Deque<Duplicate> duplicates = new ArrayDeque<>();

  private final DialPlan plan;
  private final WorkBudget budget;

  /** Creates a core without peers. Outbound link IDs are even, starting at 2. */
  public LinkCore(GossipConfig config, NodeId self, RandomGenerator random) {
    this(config, self, random, new WorkBudget());
  }

  /** Creates a core whose handshakes consume its host's budget. */
  public LinkCore(GossipConfig config, NodeId self, RandomGenerator random, WorkBudget budget) {
    this.budget = budget;
    this.self = self;
    this.random = random;
    this.plan = new DialPlan(config, random);
  }

  /** Processes one input, then runs due timers. */
  public void step(long nowNanos, LinkInput input, LinkEffects out) {
    switch (input) {
      case LinkInput.Want w -> want(nowNanos, w);
      case LinkInput.Unwant u -> unwant(u.peer(), out);
      case LinkInput.Seed s -> seed(nowNanos, s.address());
      case LinkInput.Dialed d -> dialed(nowNanos, d, out);
      case LinkInput.DialFailed f -> dialFailed(nowNanos, f, out);
      case LinkInput.Accepted a -> accepted(nowNanos, a, out);
      case LinkInput.Closed c -> closed(nowNanos, c, out);
      case LinkInput.Evidence e -> evidence(nowNanos, e.peer());
      case LinkInput.Timer t -> {}
    }
    runDue(nowNanos, out);
  }

  /** When the next {@link LinkInput.Timer} is due; {@link Long#MAX_VALUE} for never. */
  public long nextDeadlineNanos() {
    long next = plan.nextDeadlineNanos();
    for (Duplicate s : duplicates) {
      next = Math.min(next, s.closeAtNanos());
    }
    return next;
  }

  /** Returns every wanted or linked peer, sorted by ID. */
  public List<PeerLink> links() {
    TreeMap<NodeId, PeerLink> all = new TreeMap<>();
    for (Map.Entry<NodeId, PeerAddress> e : acceptedFrom.entrySet()) {
      all.put(
          e.getKey(), new PeerLink(e.getKey(), e.getValue(), open.containsKey(e.getKey()), 0, ""));
    }
    for (Map.Entry<NodeId, Target> e : wanted.entrySet()) {
      Target t = e.getValue();
      boolean up = open.containsKey(e.getKey());
      long until = t.waiting && !up ? t.notBeforeNanos : 0;
      all.put(e.getKey(), new PeerLink(e.getKey(), t.address, up, until, t.lastError));
    }
    return List.copyOf(all.values());
  }

  /** Returns the ID of the active link to the peer, or -1. */
  public long linkOf(NodeId peer) {
    OpenLink link = open.get(peer);
    return link == null ? -1 : link.id();
  }

  /** Whether the peer has a link, or this core is trying to open one. */
  public boolean isLinkedOrWanted(NodeId peer) {
    return open.containsKey(peer) || wanted.containsKey(peer);
  }

  /** Cuts a wanted peer's backoff short, because an application is waiting for the link. */
  public void expedite(long nowNanos, NodeId peer) {
    Target target = wanted.get(peer);
    if (target != null && target.waiting && target.dialId < 0) {
      long soon =
          Math.max(
              nowNanos, target.lastDialNanos + EXPEDITED_DIAL_MILLIS * DialPlan.NANOS_PER_MILLI);
      plan.dialAt(target, Math.min(soon, target.notBeforeNanos));
    }
  }

  /**
   * Dials a wanted peer once more, and keeps its link until the new one opens. Does nothing if the
   * peer dialled that link, because the new one could then be discarded as a duplicate.
   */
  public void redial(long nowNanos, NodeId peer) {
    Target target = wanted.get(peer);
    OpenLink link = open.get(peer);
    if (target != null && link != null && link.dialledByUs() && !isDialling(peer)) {
      plan.dialAt(target, nowNanos);
    }
  }

  /** Whether a dial to the peer is scheduled or in progress. */
  public boolean isDialling(NodeId peer) {
    Target target = wanted.get(peer);
    return target != null && target.deadline() != Target.NONE;
  }

  /** Returns the seeds that no dial has reached yet, each with its last error or "". */
  public SortedMap<PeerAddress, String> seedErrors() {
    SortedMap<PeerAddress, String> errors = new TreeMap<>();
    seeds.forEach((address, target) -> errors.put(address, target.lastError));
    return errors;
  }

  /** Stops dialling a seed. */
  public void forgetSeed(PeerAddress address) {
    Target target = seeds.remove(address);
    if (target != null) {
      plan.remove(target);
    }
  }

  private void want(long now, LinkInput.Want w) {
    if (w.peer().equals(self)) {
      return;
    }
    Target target = wanted.get(w.peer());
    if (target == null) {
      target = plan.add(w.address(), w.peer());
      wanted.put(w.peer(), target);
    } else if (target.address.equals(w.address())) {
      return;
    } else {
      plan.move(target, w.address());
    }
    acceptedFrom.remove(w.peer());
    if (!open.containsKey(w.peer())) {
      plan.dialFirst(target, now);
    }
  }

  private void unwant(NodeId peer, LinkEffects out) {
    Target target = wanted.remove(peer);
    if (target != null) {
      plan.remove(target);
    }
    acceptedFrom.remove(peer);
    OpenLink link = open.remove(peer);
    if (link != null) {
      peers.remove(link.id());
      out.close(link.id());
      out.linkDown(peer, "no longer needed");
    }
  }

  private void seed(long now, PeerAddress address) {
    if (seeds.size() >= MAX_SEEDS && !seeds.containsKey(address)) {
      seeds.values().stream()
          .filter(old -> old.failures > 0 && old.dialId < 0)
          .findFirst()
          .ifPresent(dead -> {
            seeds.remove(dead.address);
            plan.remove(dead);
          });
    }
    if (seeds.containsKey(address) || seeds.size() >= MAX_SEEDS) {
      return;
    }
    Target target = plan.add(address, null);
    seeds.put(address, target);
    plan.dialAt(target, now);
  }

  private void dialed(long now, LinkInput.Dialed d, LinkEffects out) {
    Target target = plan.completeDial(d.linkId());
    if (target == null || d.peer().equals(self)) {
      if (target != null && seeds.values().remove(target)) { // a seed that is this node itself
        plan.remove(target);
      }
      out.close(d.linkId());
      return;
    }
    if (target.expected == null) {
      seeds.remove(target.address);
      plan.remove(target);
      acceptedFrom.putIfAbsent(d.peer(), target.address);
    }
    adopt(now, d.peer(), new OpenLink(d.linkId(), target.address.ip(), true, now), out);
  }

  private void accepted(long now, LinkInput.Accepted a, LinkEffects out) {
    budget.charge(now, Work.HANDSHAKE, 1);
    if (a.peer().equals(self)) {
      out.close(a.linkId());
      return;
    }
    if (!wanted.containsKey(a.peer())) {
      acceptedFrom.put(a.peer(), a.from());
    }
    adopt(now, a.peer(), new OpenLink(a.linkId(), a.from().ip(), false, now), out);
  }

  /** Chooses between the new and the existing link, by the same rule on both sides. */
  private void adopt(long now, NodeId peer, OpenLink link, LinkEffects out) {
    OpenLink old = open.get(peer);
    boolean lowerDials = self.compareTo(peer) < 0;
    peers.put(link.id(), peer);
    if (old != null
        && now - old.sinceNanos() < DialPlan.DIAL_TIMEOUT_MILLIS * DialPlan.NANOS_PER_MILLI
        && old.dialledByUs() != link.dialledByUs()
        && old.dialledByUs() == lowerDials) {
      retire(now, peer, link, !link.dialledByUs());
      return;
    }
    // The new link wins if it is the only one, the lower ID dialled it, or the peer redialled,
    // which implies that its old link died.
    if (old != null) {
      retire(now, peer, old, !link.dialledByUs());
    }
    activate(peer, link, out);
  }

  private void activate(NodeId peer, OpenLink link, LinkEffects out) {
    open.put(peer, link);
    Target target = wanted.get(peer);
    if (target != null) {
      plan.unschedule(target);
    }
    out.linkUp(peer, link.id());
  }

  private void retire(long now, NodeId peer, OpenLink link, boolean standby) {
    long millis = standby ? STANDBY_LINGER_MILLIS * budget.stretch() : DUPLICATE_LINGER_MILLIS;
    duplicates.addLast(new Duplicate(peer, link, standby, now + millis * DialPlan.NANOS_PER_MILLI));
  }

  private void dialFailed(long now, LinkInput.DialFailed f, LinkEffects out) {
    Target target = plan.completeDial(f.linkId());
    if (target != null) {
      failed(now, target, f.cause());
      NodeId peer = target.expected;
      if (peer != null
          && !open.containsKey(peer)
          && f.cause().contains(TransportListener.REFUSED)) {
        out.refused(peer);
      }
    }
  }

  private void failed(long now, Target target, String cause) {
    target.lastError = cause;
    if (target.expected != null && open.containsKey(target.expected)) {
      return;
    }
    plan.backOff(now, target);
  }

  private void closed(long now, LinkInput.Closed c, LinkEffects out) {
    NodeId peer = peers.remove(c.linkId());
    duplicates.removeIf(s -> s.link().id() == c.linkId());
    if (peer == null) {
      return;
    }
    OpenLink link = open.get(peer);
    if (link == null || link.id() != c.linkId()) {
      return;
    }
    open.remove(peer);
    for (Duplicate duplicate : duplicates.reversed()) {
      if (duplicate.standby() && duplicate.peer().equals(peer)) {
        duplicates.remove(duplicate);
        out.linkDown(peer, c.cause()); // messages may have been lost with the closed link
        activate(peer, duplicate.link(), out);
        return;
      }
    }
    Target target = wanted.get(peer);
    if (target != null) {
      target.lastError = c.cause();
      if (now - link.sinceNanos() >= STABLE_LINK_MILLIS * DialPlan.NANOS_PER_MILLI) {
        target.failures = 0;
      }
      if (target.dialId < 0) {
        plan.backOff(now, target);
      }
    } else {
      acceptedFrom.remove(peer);
    }
    out.linkDown(peer, c.cause());
  }

  private void evidence(long now, NodeId peer) {
    Target target = wanted.get(peer);
    if (target == null || !target.waiting || target.dialId >= 0 || open.containsKey(peer)) {
      return;
    }
    long soon = now + random.nextLong(EVIDENCE_DELAY_MILLIS * DialPlan.NANOS_PER_MILLI + 1);
    boolean allowed =
        !target.evidenceUsed
            || now - target.evidenceNanos >= EVIDENCE_INTERVAL_MILLIS * DialPlan.NANOS_PER_MILLI;
    if (target.notBeforeNanos > soon && allowed) {
      target.evidenceUsed = true;
      target.evidenceNanos = now;
      target.failures = 1;
      plan.dialAt(target, soon);
    }
  }

  private void runDue(long now, LinkEffects out) {
    for (Iterator<Duplicate> it = duplicates.iterator(); it.hasNext(); ) {
      Duplicate s = it.next();
      if (s.closeAtNanos() <= now) {
        it.remove();
        peers.remove(s.link().id());
        out.close(s.link().id());
      }
    }
    for (Target due = plan.due(now); due != null; due = plan.due(now)) {
      dial(now, due, out);
    }
  }

  private void dial(long now, Target target, LinkEffects out) {
    Work work = target.failures > 1 ? Work.REDIAL : Work.HANDSHAKE;
    if (target.dialId >= 0) {
      out.close(target.dialId);
      plan.abandonDial(target);
      failed(now, target, "no response within " + DialPlan.DIAL_TIMEOUT_MILLIS + " ms");
    } else if (target.expected == null && isLinkedAt(target.address)) {
      forgetSeed(target.address);
    } else if (awaitsSeedDial(target)) {
      plan.dialAt(target, now + EXPEDITED_DIAL_MILLIS * DialPlan.NANOS_PER_MILLI);
    } else if (budget.tryStart(now, work, 1)) {
      out.dial(plan.begin(now, target), target.address, target.expected);
    } else {
      plan.dialAt(target, budget.readyNanos(work));
    }
  }

  /**
   * Whether a wanted peer at this address has a link. The link's remote IP must match too, because
   * a peer can advertise another host's address.
   */
  private boolean isLinkedAt(PeerAddress address) {
    return open.entrySet().stream()
        .filter(link -> link.getValue().remote().equals(address.ip()))
        .map(link -> wanted.get(link.getKey()))
        .anyMatch(target -> target != null && target.address.equals(address));
  }

  /**
   * Whether the first dial to a seed at the target's address is in progress. A starting host learns
   * its seeds' identities by gossip while it is still dialling them.
   */
  private boolean awaitsSeedDial(Target target) {
    Target seed = seeds.get(target.address);
    return seed != null && seed.dialId >= 0 && seed.failures == 0;
  }
}
