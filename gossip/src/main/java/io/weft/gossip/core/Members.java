package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.budget.WorkBudget;
import io.weft.gossip.core.CounterLimits.Origin;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The member table: merges updates, runs suspicions, emits events and queues gossip.
 *
 * <p>Merging has two exceptions. Failures learned through anti-entropy may be stale, since both
 * sides of a healed partition list each other as failed. They only raise a suspicion, or just
 * notify the member if it was heard from recently or the sender has just returned. And items about
 * this node go to {@link LocalMember}.
 */
final class Members {
  enum Source {
    /** The member itself, or a gossiped update. */
    GOSSIP,
    /** Anti-entropy. */
    ANTI_ENTROPY
  }

  /** Includes members that failed or left. */
  static final int MAX_MEMBERS = 16_384;

  /** Anti-entropy cannot make a suspect of a member heard from within this many probe intervals. */
  static final int EVIDENCE_INTERVALS = 4;

  /** For this many probe intervals after a member's return, its table makes no suspects. */
  static final int RETURN_INTERVALS = 30;

  private static final long NEVER = Long.MAX_VALUE;

  private final GossipConfig config;
  private final RecordStore store;
  private final Disseminator updates;
  private final IdTable<MemberEntry> table = new IdTable<>();
  private final MemberIndex index;
  private final Departed departed = new Departed();
  private final ExpiredMembers expired;
  private final CounterLimits counterLimits;
  private final SuspicionTimes times;
  private final ProbeHints hints;
  private final FlapDamper damper;
  final MemberViews views;
  private final LocalMember local;
  private final SignedGenerations generations;
  private final UnverifiedMembers unverified;
  private long droppedWhenFull;
  private long expiryNanos = NEVER;

  Members(
      GossipConfig config,
      MemberItem item,
      RecordStore store,
      Buckets buckets,
      Disseminator updates,
      LocalHealth health,
      FlapDamper damper,
      ProbeHints hints,
      Schedule schedule,
      IdentityProofs proofs,
      SignedGenerations generations) {
    this.config = config;
    this.times = new SuspicionTimes(config);
    this.counterLimits = new CounterLimits(item.generation());
    this.expired = new ExpiredMembers(item.id());
    this.hints = hints;
    this.index = new MemberIndex(buckets, schedule);
    this.store = store;
    this.updates = updates;
    this.damper = damper;
    this.views = new MemberViews(store);
    this.local =
        new LocalMember(
            item,
            table,
            index,
            store,
            buckets,
            updates,
            health,
            damper,
            views,
            proofs,
            generations);
    this.generations = generations;
    this.unverified = new UnverifiedMembers(config, table, updates);
  }

  LocalMember local() {
    return local;
  }

  MemberItem self() {
    return local.item();
  }

  @Nullable MemberEntry get(NodeId id) {
    return table.get(id);
  }

  /** Like {@link #get}, but returns a detached entry for a member that has expired. */
  @Nullable MemberEntry getOrExpired(NodeId id) {
    MemberEntry entry = table.get(id);
    if (entry != null || expiryNanos == NEVER) {
      return entry;
    }
    MemberItem failed = expired.lastItem(id);
    MemberItem last = failed == null ? departed.finalItem(id) : failed;
    return last == null ? null : new MemberEntry(last);
  }

  /** The other members, in unspecified order. */
  List<MemberEntry> others() {
    return table.values();
  }

  /** The positions in {@link #others} of the members in these buckets. */
  BitSet positionsIn(long mask) {
    return table.positionsIn(mask);
  }

  /** See {@link IdTable#rotatedIn}. */
  List<MemberEntry> rotatedIn(long mask, RandomGenerator random) {
    return table.rotatedIn(mask, random);
  }

  SuspicionTimes times() {
    return times;
  }

  MemberIndex index() {
    return index;
  }

  /** Present members including this node; scales the timeouts. */
  int clusterSize() {
    return 1 + index.presentCount();
  }

  CounterLimits counterLimits() {
    return counterLimits;
  }

  Departed departed() {
    return departed;
  }

  ExpiredMembers expired() {
    return expired;
  }

  void expireAfter(long nanos) {
    expiryNanos = nanos;
  }

  /** Number of items about new members dropped because the table was full. */
  long droppedWhenFull() {
    return droppedWhenFull;
  }

  /** Checks a received item's signature, if any. Returns what to {@link #merge}, or null. */
  @Nullable MemberItem verify(Step step, Route route, MemberItem item) {
    if (item.signed() == null) {
      return item;
    }
    MemberEntry entry = table.get(item.id());
    MemberItem known = entry == null ? departed.finalItem(item.id()) : entry.item;
    return generations.verify(step, route, item, item.id().equals(self().id()) ? self() : known);
  }

  void merge(Step step, MemberItem item, Source source, NodeId sender) {
    if (item.id().equals(self().id())) {
      if (counterLimits.admits(step, item, self(), Origin.ABOUT_SELF)) {
        local.onClaim(step, item, sender);
      }
      return;
    }
    MemberEntry entry = table.get(item.id());
    Origin origin = item.id().equals(sender) ? Origin.FIRST_HAND : Origin.SECOND_HAND;
    if (!counterLimits.admits(step, item, entry == null ? null : entry.item, origin)) {
      return;
    }
    // An accusation learned through anti-entropy may be old, so its accuser does not count.
    MemberItem reported = source == Source.ANTI_ENTROPY ? item.with(item.state(), null) : item;
    if (entry == null) {
      if (!departed.isOver(item) && !expired.rejects(item)) {
        add(step, reported, sender);
      }
      return;
    }
    MemberItem effective =
        source == Source.ANTI_ENTROPY
            ? downgradeSynced(step, entry, reported, sender)
            : downgradeFailure(entry, reported);
    if (effective == null) {
      return;
    }
    int order = effective.precedence(entry.item);
    if (order > 0) {
      replace(step, entry, effective, cause(effective, sender));
    } else if (order == 0 && effective.state() == MemberState.SUSPECT) {
      NodeId accuser = witness(effective);
      if (accuser != null && index.confirm(entry, accuser, step.nowNanos())) {
        updates.member(effective);
      }
    }
  }

  /** Returns the accuser if it is a present member other than the accused. */
  private @Nullable NodeId witness(MemberItem item) {
    NodeId accuser = item.accuser();
    if (accuser == null || accuser.equals(item.id())) {
      return null;
    }
    MemberEntry known = table.get(accuser);
    return accuser.equals(self().id()) || (known != null && known.present()) ? accuser : null;
  }

  /** Downgrades a peer's failure report to a suspicion, since that peer may be the faulty one. */
  private MemberItem downgradeFailure(MemberEntry entry, MemberItem item) {
    return config.detector().witnesses()
            && item.state() == MemberState.FAILED
            && entry.present()
            && item.generation() >= entry.item.generation()
        ? item.with(MemberState.SUSPECT, item.accuser())
        : item;
  }

  /** Downgrades an accusation learned through anti-entropy; null means ignore it. */
  private @Nullable MemberItem downgradeSynced(
      Step step, MemberEntry entry, MemberItem item, NodeId sender) {
    boolean failure = item.state() == MemberState.FAILED || item.state() == MemberState.SUSPECT;
    if (!failure
        || !entry.present()
        || item.generation() < entry.item.generation()
        || (item.generation() == entry.item.generation()
            && item.incarnation() < entry.item.incarnation())) {
      return item;
    }
    long window = EVIDENCE_INTERVALS * config.probeIntervalMillis() * Step.NANOS_PER_MILLI;
    if (entry.item.state() == MemberState.ALIVE && wasCutOff(step, sender)) {
      // Still shows that the network, not this node, is at fault.
      damper.onPeerAccused(step.nowNanos(), index.presentOrFailedCount());
      hints.accuse(item);
      return null;
    }
    if (entry.item.state() == MemberState.ALIVE && entry.heardWithin(step.nowNanos(), window)) {
      hints.accuse(item);
      return null;
    }
    return item.with(MemberState.SUSPECT, null);
  }

  /** Whether the sender is returning from a partition, in which it saw this whole side fail. */
  private boolean wasCutOff(Step step, NodeId sender) {
    MemberEntry entry = table.get(sender);
    return entry != null && (!entry.present() || step.nowNanos() < entry.returningUntilNanos);
  }

  private void add(Step step, MemberItem item, NodeId sender) {
    boolean capped = step.out().isUnverified(item.id());
    if (capped && item.state() != MemberState.ALIVE) {
      return;
    }
    if (expiryNanos != NEVER
        && (item.state() == MemberState.FAILED || item.state() == MemberState.LEFT)) {
      // Items carry no age. If each new member restarted the timer, churn would prevent expiry.
      keepTombstone(item);
      return;
    }
    if ((capped && unverified.isFull(step)) || !makeRoom(step, item)) {
      droppedWhenFull++;
      return;
    }
    departed.remove(item.id());
    expired.remove(item.id());
    MemberEntry entry = new MemberEntry(item);
    entry.addedNanos = step.nowNanos();
    table.put(item.id(), entry);
    step.out().memberChanged(item.id());
    if (capped) {
      unverified.add(entry);
    } else {
      updates.member(item);
    }
    index.update(entry, null);
    if (item.state() == MemberState.LEFT) {
      index.goneSince(entry, step.nowNanos());
      return;
    }
    store.ensureGeneration(item.id(), item.generation(), step.nowNanos());
    if (entry.present()) {
      hints.arrived(entry);
      step.out()
          .emit(new GossipEvent.MemberJoined(views.of(entry), "reported by " + sender.shortForm()));
    }
    afterChange(
        step,
        entry,
        item.state() == MemberState.ALIVE ? MemberState.ALIVE : null,
        cause(item, sender));
  }

  /** Preloads an unknown member without gossip or events. */
  void preload(Known known) {
    MemberItem item = known.item;
    if (item.id().equals(self().id()) || table.get(item.id()) != null) {
      return;
    }
    MemberEntry entry = new MemberEntry(item);
    table.put(item.id(), entry);
    index.update(entry, null);
    store.adopt(known.records);
  }

  private void replace(Step step, MemberEntry entry, MemberItem item, String cause) {
    MemberItem old = entry.item;
    entry.item = item;
    step.out().memberChanged(item.id());
    entry.introduced &= item.generation() == old.generation(); // lost in a restart
    if (item.generation() != old.generation() || !item.address().equals(old.address())) {
      entry.resetPath(); // the path may have changed
    } else if (item.incarnation() > old.incarnation() && item.name().equals(old.name())) {
      entry.refuted(step.nowNanos());
    }
    index.update(entry, old);
    if (item.generation() > old.generation()) {
      updates.forgetRecords(item.id());
    }
    if (item.state() == MemberState.LEFT) {
      index.goneSince(entry, step.nowNanos());
      store.remove(item.id());
      updates.forgetRecords(item.id());
    } else {
      store.ensureGeneration(item.id(), item.generation(), step.nowNanos());
    }
    if (UnverifiedMembers.mayAdvertise(step, item)) {
      updates.member(item);
    }
    if (entry.present() && (old.state() == MemberState.LEFT || old.state() == MemberState.FAILED)) {
      hints.arrived(entry);
    }
    if (entry.present() && old.state() == MemberState.LEFT) {
      step.out().emit(new GossipEvent.MemberJoined(views.of(entry), cause));
    } else if (entry.present() && old.state() == MemberState.FAILED) {
      entry.returningUntilNanos = step.in(RETURN_INTERVALS * config.probeIntervalMillis());
      step.out().emit(new GossipEvent.MemberRejoined(views.of(entry), cause));
    } else if (item.state() == MemberState.ALIVE && old.state() == MemberState.SUSPECT) {
      if (item.generation() == old.generation()) {
        // Only its probers see a late ack, and the suspicion may end before the port check.
        entry.respondedLate(step.nowNanos());
      }
      step.out().emit(new GossipEvent.MemberRefuted(views.of(entry), cause));
    } else if (item.state() == MemberState.ALIVE) {
      step.out().emit(updated(entry, old, cause));
    }
    afterChange(step, entry, old.state(), cause);
  }

  private GossipEvent updated(MemberEntry entry, MemberItem old, String cause) {
    MemberItem item = entry.item;
    if (!item.address().equals(old.address())) {
      String moved = "its address was " + old.address() + ", now " + item.address();
      return new GossipEvent.MemberUpdated(views.of(entry), moved + "; " + cause);
    }
    return item.name().equals(old.name())
        ? new GossipEvent.MemberRenewed(views.of(entry), cause)
        : new GossipEvent.MemberUpdated(
            views.of(entry), "its name was " + old.name() + "; " + cause);
  }

  private void afterChange(Step step, MemberEntry entry, @Nullable MemberState old, String cause) {
    switch (entry.item.state()) {
      case ALIVE -> {}
      case SUSPECT -> {
        NodeId accuser = entry.item.accuser();
        index.suspect(entry, times.suspicion(step, witness(entry.item), clusterSize()));
        if (config.detector().witnesses() && !self().id().equals(accuser)) {
          hints.suspect(entry);
        }
        if (accuser != null && !self().id().equals(accuser)) {
          damper.onPeerAccused(step.nowNanos(), index.presentOrFailedCount());
        }
        if (old != MemberState.SUSPECT) {
          step.out().emit(new GossipEvent.MemberSuspected(views.of(entry), cause));
        }
      }
      case FAILED -> {
        index.goneSince(entry, step.nowNanos());
        index.reconnectAt(entry, step.in(config.probeIntervalMillis()));
        if (old != MemberState.FAILED) {
          step.out().emit(new GossipEvent.MemberFailed(views.of(entry), cause));
        }
      }
      case LEFT -> {
        if (old != MemberState.LEFT) {
          step.out().emit(new GossipEvent.MemberLeft(views.of(entry), cause));
        }
      }
    }
  }

  /** Handles a failed local probe. Returns the accusation, or null if it is redundant. */
  @Nullable MemberItem suspect(Step step, MemberEntry entry, String cause) {
    MemberItem accusation = entry.item.with(MemberState.SUSPECT, self().id());
    if (entry.item.state() == MemberState.ALIVE) {
      replace(step, entry, accusation, cause);
    } else if (index.confirm(entry, self().id(), step.nowNanos())) {
      updates.member(accusation);
    } else {
      return null;
    }
    return accusation;
  }

  /** Suspects a member whose process appears to have exited, with little time to refute. */
  void suspectExit(Step step, MemberEntry entry) {
    var unused = suspect(step, entry, "no response to a probe, and its port is closed");
    index.exited(entry, step.nowNanos() + times.exitNanos());
  }

  void forceLeave(Step step, NodeId id) {
    MemberEntry entry = table.get(id);
    if (entry != null && entry.item.state() == MemberState.FAILED) {
      replace(
          step, entry, entry.item.with(MemberState.LEFT, null), "marked as left by an operator");
    }
  }

  /**
   * Marks members whose suspicion timed out as failed. If this host is late or the suspect seems
   * starved, it waits longer and probes again.
   */
  void runDue(Step step, WorkBudget budget, Predicate<NodeId> linked) {
    for (MemberEntry e = index.firstExpired(step.nowNanos());
        e != null;
        e = index.firstExpired(step.nowNanos())) {
      Suspicion suspicion = e.suspicion();
      long endNanos =
          suspicion == null
              ? step.nowNanos()
              : Math.max(
                  suspicion.stretchedNanos(budget.suspicionStretch()),
                  suspicion.graceEndNanos(e.heardNanos, linked.test(e.id()), times.graceNanos()));
      if (suspicion != null && budget.isContended() && e.isStarting(step.nowNanos(), self())) {
        endNanos = Math.max(endNanos, suspicion.startupEndNanos(times.graceNanos()));
      }
      if (suspicion != null && step.out().checksPorts()) {
        endNanos =
            Math.max(
                endNanos, suspicion.afterRefutationNanos(e.refutedUntilNanos, times.graceNanos()));
      }
      if (endNanos > step.nowNanos()) {
        index.postpone(e, Math.min(endNanos, step.nowNanos() + times.recheckNanos()));
        hints.suspect(e);
        continue;
      }
      int accusers = suspicion == null ? 1 : Math.max(1, suspicion.accusers());
      String cause =
          suspicion != null && suspicion.isExit()
              ? Member.EXITED_CAUSE
              : "not refuted in time; suspected by "
                  + accusers
                  + (accusers == 1 ? " member" : " members");
      replace(step, e, e.item.with(MemberState.FAILED, self().id()), cause);
    }
  }

  /** Replaces members with tombstones after the retention or expiry time. */
  void forgetDeparted(Step step) {
    long retention = config.deadRetentionMillis() * Step.NANOS_PER_MILLI;
    for (MemberEntry e :
        index.goneFor(step.nowNanos(), expiryNanos, Math.min(retention, expiryNanos))) {
      long absentNanos = step.nowNanos() - e.absence().sinceNanos;
      if (e.item.state() == MemberState.LEFT && absentNanos >= retention) {
        forget(step, e, "left, and the retention time expired");
      } else {
        forget(step, e, "did not return within the expiry time");
        keepTombstone(e.item);
      }
    }
  }

  private void keepTombstone(MemberItem item) {
    departed.remove(item.id());
    expired.remove(item.id());
    if (item.state() == MemberState.LEFT) {
      departed.add(item);
    } else {
      expired.add(item);
    }
  }

  void expireUnverified(Step step) {
    for (MemberEntry e : unverified.review(step)) {
      forget(step, e, "gone, and not known to be a real member");
      if (e.item.state() == MemberState.FAILED) {
        departed.remove(e.id()); // it may be real, and has not left
      }
    }
  }

  /** If the table is full, a live member evicts the one that failed or left longest ago. */
  private boolean makeRoom(Step step, MemberItem item) {
    if (table.size() >= MAX_MEMBERS && item.state() == MemberState.ALIVE) {
      index.gone().stream()
          .filter(e -> !step.out().disputesLeave(e.id()))
          .min(Comparator.comparingLong(e -> e.absence().sinceNanos))
          .ifPresent(e ->
              forget(step, e, "evicted as the oldest departed member: the member table is full"));
    }
    return table.size() < MAX_MEMBERS;
  }

  private void forget(Step step, MemberEntry entry, String cause) {
    table.remove(entry.id());
    unverified.remove(entry.id());
    index.forget(entry);
    store.remove(entry.id());
    updates.forgetMember(entry.id());
    departed.add(entry.item);
    step.out().emit(new GossipEvent.MemberForgotten(views.of(entry), cause));
  }

  private String cause(MemberItem item, NodeId sender) {
    String reported =
        item.id().equals(sender) ? "reported by itself" : "reported by " + sender.shortForm();
    NodeId accuser = item.accuser();
    return accuser == null || accuser.equals(sender)
        ? reported
        : reported + ", detected by " + accuser.shortForm();
  }

  Member selfView() {
    return local.view();
  }

  Member view(MemberEntry entry) {
    return views.of(entry);
  }
}
