package io.weft.gossip.core;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * This node's own membership: publishes its changes, and refutes accusations as {@link OwnLife} and
 * {@link Restraint} decide.
 */
final class OwnMember {
  private final IdTable<MemberEntry> table;
  private final Roster roster;
  private final RecordStore store;
  private final Buckets buckets;
  private final News news;
  private final LocalHealth health;
  private final Restraint restraint;
  private final MemberViews views;
  private final OwnLife life = new OwnLife();
  private MemberItem self;
  private long withheld;

  OwnMember(
      MemberItem self,
      IdTable<MemberEntry> table,
      Roster roster,
      RecordStore store,
      Buckets buckets,
      News news,
      LocalHealth health,
      Restraint restraint,
      MemberViews views) {
    this.self = self;
    this.table = table;
    this.roster = roster;
    this.store = store;
    this.buckets = buckets;
    this.news = news;
    this.health = health;
    this.restraint = restraint;
    this.views = views;
    buckets.add(self.id(), Buckets.hash(self));
    store.at(self.id(), self.generation(), Long.MAX_VALUE);
  }

  MemberItem item() {
    return self;
  }

  /**
   * Number of refutations suppressed by flap damping.
   */
  long withheld() {
    return withheld;
  }

  @Nullable PeerAddress yieldedTo() {
    return life.yieldedTo();
  }

  Member view() {
    return views.of(self, -1, false);
  }

  /**
   * Handles gossip about this node.
   */
  void answer(Turn turn, MemberItem item, NodeId teller) {
    switch (life.to(item, self)) {
      case LET_BE -> {}
      case REFUTE -> refute(turn, item, teller);
      case LIVE_ANEW ->
          reborn(
              turn,
              Math.max(self.generation(), item.generation()) + 1,
              "peers knew a later generation of this node; advanced past it");
      case GIVE_WAY ->
          update(
              turn,
              "another process is using this node's identity at "
                  + item.address()
                  + ", so this one yields; give each a unique identity");
    }
  }

  private void refute(Turn turn, MemberItem item, NodeId teller) {
    String said = "being reported " + item.state().toString().toLowerCase(Locale.ROOT);
    boolean waited = restraint.waits();
    boolean silent =
        item.incarnation() == self.incarnation()
            && restraint.silences(turn.nowNanos(), item.state(), roster.hereOrFailed());
    if (!silent || restraint.hearsLittle()) {
      health.worse(); // also while damped, or a lossy node would accuse many peers
    }
    if (silent) {
      withheld++;
      if (!waited) {
        update(turn, "flap damping: not refuting " + said + " until connectivity is stable");
      }
      return;
    }
    raise(self.alive(self.generation(), item.incarnation() + 1));
    renew(turn, "refuted " + said + ", reported by " + teller.shortForm());
  }

  private void renew(Turn turn, String cause) {
    turn.out().emit(new GossipEvent.MemberRenewed(view(), cause));
  }

  private void update(Turn turn, String cause) {
    turn.out().emit(new GossipEvent.MemberUpdated(view(), cause));
  }

  /**
   * Republishes all records, because a peer holds a conflicting version.
   */
  void disputed(Turn turn, NodeId teller) {
    if (self.state() != MemberState.LEFT) {
      reborn(
          turn,
          self.generation() + 1,
          teller.shortForm() + " had conflicting records for this node; republished them");
    }
  }

  /**
   * Starts a new generation, because peers may consider this one departed.
   */
  void beginAnew(Turn turn) {
    if (self.state() != MemberState.LEFT) {
      reborn(turn, self.generation() + 1, "this node was marked as left but is still running");
    }
  }

  private void reborn(Turn turn, long generation, String cause) {
    raise(self.alive(generation, 0));
    OwnerRecords records = store.get(self.id());
    if (records != null) {
      records.rebirth(turn.nowNanos(), generation);
    }
    news.forgetRecords(self.id());
    news.records(self.id(), 0);
    renew(turn, cause);
  }

  private void raise(MemberItem item) {
    buckets.add(self.id(), Buckets.hash(item) - Buckets.hash(self));
    self = item;
    restraint.overtaken();
    news.member(item);
    table.values().forEach(e -> e.introduced = false);
  }

  /**
   * Returns this node's item, or null if the receiver already has it.
   * @param receiver null if unknown
   */
  @Nullable MemberItem itemFor(@Nullable MemberEntry receiver) {
    return receiver != null && receiver.introduced && receiver.item.state() == MemberState.ALIVE
        ? null
        : self;
  }

  void leave() {
    raise(self.with(MemberState.LEFT, null));
  }

  void moved(Turn turn, PeerAddress address) {
    if (!address.equals(self.address())) {
      if (self.incarnation() >= MemberItem.MAX_INCARNATION) {
        reborn(
            turn,
            self.generation() + 1,
            "this node reached the limit of address changes per generation");
      }
      raise(
          new MemberItem(
              self.id(),
              self.name(),
              address,
              self.state(),
              self.incarnation() + 1,
              self.generation(),
              null));
      update(turn, "this node's address changed");
    }
  }
}
