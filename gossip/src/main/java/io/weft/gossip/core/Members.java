package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.core.Plausibility.Word;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The member table: merges updates, runs suspicions, emits events and queues gossip.
 * <p>Merging has two exceptions. Failures learned through anti-entropy may be stale, since both
 * sides of a healed partition list each other as failed. They only raise a suspicion, or just
 * notify the member if it was heard from recently. And items about this node go to {@link
 * OwnMember}.
 */
final class Members {
  enum Source {
    /**
     * The member itself, or a gossiped update.
     */
    NEWS,
    /**
     * Anti-entropy.
     */
    TABLE
  }

  /**
   * Includes members that failed or left.
   */
  static final int MAX_MEMBERS = 16_384;

  /**
   * Anti-entropy cannot make a suspect of a member heard from within this many probe intervals.
   */
  static final int EVIDENCE_INTERVALS = 4;

  private final GossipConfig config;
  private final RecordStore store;
  private final News news;
  private final IdTable<MemberEntry> table = new IdTable<>();
  private final Roster roster;
  private final Departed departed = new Departed();
  private final Plausibility plausibility;
  private final SuspicionTimes times;
  private final Tips tips;
  private final Restraint restraint;
  private final MemberViews views;
  private final OwnMember own;
  private long turnedAway;

  Members(
      GossipConfig config,
      MemberItem item,
      RecordStore store,
      Buckets buckets,
      News news,
      LocalHealth health,
      Restraint restraint,
      Tips tips,
      Agenda agenda) {
    this.config = config;
    this.times = new SuspicionTimes(config);
    this.plausibility = new Plausibility(item.generation());
    this.tips = tips;
    this.roster = new Roster(buckets, agenda);
    this.store = store;
    this.news = news;
    this.restraint = restraint;
    this.views = new MemberViews(store);
    this.own = new OwnMember(item, table, roster, store, buckets, news, health, restraint, views);
  }

  OwnMember own() {
    return own;
  }

  MemberItem self() {
    return own.item();
  }

  @Nullable MemberEntry get(NodeId id) {
    return table.get(id);
  }

  /**
   * In unspecified order.
   */
  List<MemberEntry> others() {
    return table.values();
  }

  SuspicionTimes times() {
    return times;
  }

  Roster roster() {
    return roster;
  }

  /**
   * Present members including this node; scales the timeouts.
   */
  int clusterSize() {
    return 1 + roster.presentCount();
  }

  Plausibility plausibility() {
    return plausibility;
  }

  Departed departed() {
    return departed;
  }

  /**
   * Number of items about new members dropped because the table was full.
   */
  long turnedAway() {
    return turnedAway;
  }

  void merge(Turn turn, MemberItem item, Source source, NodeId teller) {
    if (item.id().equals(self().id())) {
      if (plausibility.admits(item, self(), Word.OF_THIS_NODE)) {
        own.answer(turn, item, teller);
      }
      return;
    }
    MemberEntry entry = table.get(item.id());
    Word word = item.id().equals(teller) ? Word.FIRST_HAND : Word.HEARSAY;
    if (!plausibility.admits(item, entry == null ? null : entry.item, word)) {
      return;
    }
    // An accusation learned through anti-entropy may be old, so its accuser does not count.
    MemberItem told = source == Source.TABLE ? item.with(item.state(), null) : item;
    if (entry == null) {
      if (!departed.isOver(item)) {
        meet(turn, told, teller);
      }
      return;
    }
    MemberItem heard = source == Source.TABLE ? tempered(turn, entry, told) : weighed(entry, told);
    if (heard == null) {
      return;
    }
    int order = heard.precedence(entry.item);
    if (order > 0) {
      replace(turn, entry, heard, cause(heard, teller));
    } else if (order == 0 && heard.state() == MemberState.SUSPECT) {
      NodeId accuser = witness(heard);
      if (accuser != null && roster.confirm(entry, accuser, turn.nowNanos())) {
        news.member(heard);
      }
    }
  }

  /**
   * Returns the accuser if it is a present member other than the accused.
   */
  private @Nullable NodeId witness(MemberItem item) {
    NodeId accuser = item.accuser();
    if (accuser == null || accuser.equals(item.id())) {
      return null;
    }
    MemberEntry known = table.get(accuser);
    return accuser.equals(self().id()) || (known != null && known.present()) ? accuser : null;
  }

  /**
   * Downgrades a peer's failure report to a suspicion, since that peer may be the faulty one.
   */
  private MemberItem weighed(MemberEntry entry, MemberItem item) {
    return config.detector().witnesses()
            && item.state() == MemberState.FAILED
            && entry.present()
            && item.generation() >= entry.item.generation()
        ? item.with(MemberState.SUSPECT, item.accuser())
        : item;
  }

  /**
   * Downgrades an accusation learned through anti-entropy; null means ignore it.
   */
  private @Nullable MemberItem tempered(Turn turn, MemberEntry entry, MemberItem item) {
    boolean failure = item.state() == MemberState.FAILED || item.state() == MemberState.SUSPECT;
    if (!failure
        || !entry.present()
        || item.generation() < entry.item.generation()
        || (item.generation() == entry.item.generation()
            && item.incarnation() < entry.item.incarnation())) {
      return item;
    }
    long window = EVIDENCE_INTERVALS * config.probeIntervalMillis() * Turn.NANOS_PER_MILLI;
    if (entry.item.state() == MemberState.ALIVE && entry.heardWithin(turn.nowNanos(), window)) {
      tips.accuse(item);
      return null;
    }
    return item.with(MemberState.SUSPECT, null);
  }

  private void meet(Turn turn, MemberItem item, NodeId teller) {
    if (!roomFor(turn, item)) {
      turnedAway++;
      return;
    }
    departed.remove(item.id());
    MemberEntry entry = new MemberEntry(item);
    table.put(item.id(), entry);
    news.member(item);
    roster.place(entry, null);
    if (item.state() == MemberState.LEFT) {
      entry.gone().sinceNanos = turn.nowNanos();
      return;
    }
    store.at(item.id(), item.generation(), turn.nowNanos());
    if (entry.present()) {
      tips.arrived(entry);
      turn.out()
          .emit(new GossipEvent.MemberJoined(views.of(entry), "reported by " + teller.shortForm()));
    }
    afterChange(
        turn,
        entry,
        item.state() == MemberState.ALIVE ? MemberState.ALIVE : null,
        cause(item, teller));
  }

  /**
   * Preloads an unknown member without gossip or events.
   */
  void assume(Known known) {
    MemberItem item = known.item;
    if (item.id().equals(self().id()) || table.get(item.id()) != null) {
      return;
    }
    MemberEntry entry = new MemberEntry(item);
    table.put(item.id(), entry);
    roster.place(entry, null);
    store.adopt(known.records);
  }

  private void replace(Turn turn, MemberEntry entry, MemberItem item, String cause) {
    MemberItem old = entry.item;
    entry.item = item;
    entry.introduced &= item.generation() == old.generation(); // lost in a restart
    if (item.generation() != old.generation() || !item.address().equals(old.address())) {
      entry.forgetWay(); // the path may have changed
    }
    roster.place(entry, old);
    if (item.generation() > old.generation()) {
      news.forgetRecords(item.id());
    }
    if (item.state() == MemberState.LEFT) {
      entry.gone().sinceNanos = turn.nowNanos();
      store.remove(item.id());
      news.forgetRecords(item.id());
    } else {
      store.at(item.id(), item.generation(), turn.nowNanos());
    }
    news.member(item);
    if (entry.present() && (old.state() == MemberState.LEFT || old.state() == MemberState.FAILED)) {
      tips.arrived(entry);
    }
    if (entry.present() && old.state() == MemberState.LEFT) {
      turn.out().emit(new GossipEvent.MemberJoined(views.of(entry), cause));
    } else if (entry.present() && old.state() == MemberState.FAILED) {
      turn.out().emit(new GossipEvent.MemberRejoined(views.of(entry), cause));
    } else if (item.state() == MemberState.ALIVE && old.state() == MemberState.SUSPECT) {
      turn.out().emit(new GossipEvent.MemberRefuted(views.of(entry), cause));
    } else if (item.state() == MemberState.ALIVE) {
      turn.out().emit(updated(entry, old, cause));
    }
    afterChange(turn, entry, old.state(), cause);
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

  private void afterChange(Turn turn, MemberEntry entry, @Nullable MemberState old, String cause) {
    switch (entry.item.state()) {
      case ALIVE -> {}
      case SUSPECT -> {
        NodeId accuser = entry.item.accuser();
        roster.suspect(entry, times.suspicion(turn, witness(entry.item), clusterSize()));
        if (config.detector().witnesses() && !self().id().equals(accuser)) {
          tips.suspect(entry);
        }
        if (accuser != null && !self().id().equals(accuser)) {
          restraint.anotherAccused(turn.nowNanos(), roster.hereOrFailed());
        }
        if (old != MemberState.SUSPECT) {
          turn.out().emit(new GossipEvent.MemberSuspected(views.of(entry), cause));
        }
      }
      case FAILED -> {
        entry.gone().sinceNanos = turn.nowNanos();
        entry.gone().nextGreetingNanos = turn.in(config.probeIntervalMillis());
        if (old != MemberState.FAILED) {
          turn.out().emit(new GossipEvent.MemberFailed(views.of(entry), cause));
        }
      }
      case LEFT -> {
        if (old != MemberState.LEFT) {
          turn.out().emit(new GossipEvent.MemberLeft(views.of(entry), cause));
        }
      }
    }
  }

  /**
   * Handles a failed local probe. Returns the accusation, or null if it is redundant.
   */
  @Nullable MemberItem suspect(Turn turn, MemberEntry entry, String cause) {
    MemberItem accusation = entry.item.with(MemberState.SUSPECT, self().id());
    if (entry.item.state() == MemberState.ALIVE) {
      replace(turn, entry, accusation, cause);
    } else if (roster.confirm(entry, self().id(), turn.nowNanos())) {
      news.member(accusation);
    } else {
      return null;
    }
    return accusation;
  }

  void forceLeave(Turn turn, NodeId id) {
    MemberEntry entry = table.get(id);
    if (entry != null && entry.item.state() == MemberState.FAILED) {
      replace(
          turn, entry, entry.item.with(MemberState.LEFT, null), "marked as left by an operator");
    }
  }

  /**
   * Marks members whose suspicion timed out as failed.
   */
  void runDue(Turn turn) {
    for (MemberEntry e = roster.convict(turn.nowNanos());
        e != null;
        e = roster.convict(turn.nowNanos())) {
      Suspicion suspicion = e.suspicion();
      int accusers = suspicion == null ? 1 : Math.max(1, suspicion.accusers());
      String cause =
          "not refuted in time; suspected by "
              + accusers
              + (accusers == 1 ? " member" : " members");
      replace(turn, e, e.item.with(MemberState.FAILED, self().id()), cause);
    }
  }

  /**
   * Moves members that left to {@link Departed} after the retention time.
   */
  void forgetDeparted(Turn turn) {
    long retention = config.deadRetentionMillis() * Turn.NANOS_PER_MILLI;
    for (MemberEntry e : List.copyOf(roster.gone())) {
      if (e.item.state() == MemberState.LEFT
          && turn.nowNanos() - e.gone().sinceNanos >= retention) {
        forget(turn, e, "left, and the retention time expired");
      }
    }
  }

  /**
   * If the table is full, a live member evicts the one that failed or left longest ago.
   */
  private boolean roomFor(Turn turn, MemberItem item) {
    if (table.size() >= MAX_MEMBERS && item.state() == MemberState.ALIVE) {
      roster.gone().stream()
          .min(Comparator.comparingLong(e -> e.gone().sinceNanos))
          .ifPresent(
              e ->
                  forget(
                      turn, e, "evicted as the oldest departed member: the member table is full"));
    }
    return table.size() < MAX_MEMBERS;
  }

  private void forget(Turn turn, MemberEntry entry, String cause) {
    table.remove(entry.id());
    roster.forget(entry);
    store.remove(entry.id());
    news.forgetMember(entry.id());
    departed.add(entry.item);
    turn.out().emit(new GossipEvent.MemberForgotten(views.of(entry), cause));
  }

  private String cause(MemberItem item, NodeId teller) {
    String told =
        item.id().equals(teller) ? "reported by itself" : "reported by " + teller.shortForm();
    NodeId accuser = item.accuser();
    return accuser == null || accuser.equals(teller)
        ? told
        : told + ", detected by " + accuser.shortForm();
  }

  Member selfView() {
    return own.view();
  }

  Member view(MemberEntry entry) {
    return views.of(entry);
  }
}
