package io.weft.gossip.core;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.budget.TokenBucket;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's own membership: publishes its changes, and refutes accusations as {@link
 * RefutationPolicy} and {@link FlapDamper} decide.
 */
final class LocalMember {
  /**
   * The burst of new generations that distrusted claims may cause. After it, the limit is one a
   * second.
   */
  static final int OUTBID_BURST = 8;

  private final IdTable<MemberEntry> table;
  private final MemberIndex index;
  private final RecordStore store;
  private final Buckets buckets;
  private final Disseminator updates;
  private final LocalHealth health;
  private final FlapDamper damper;
  private final MemberViews views;
  private final IdentityProofs proofs;
  private final SignedGenerations generations;
  private final RefutationPolicy policy = new RefutationPolicy();

  // What restricted peers may cause, together: any new item refutes all of their claims.
  private final TokenBucket promptedRefutations = new TokenBucket(8, Step.NANOS_PER_SECOND / 2);
  private final TokenBucket promptedGenerations = new TokenBucket(4, 10 * Step.NANOS_PER_SECOND);

  private boolean attests;
  private MemberItem self;
  private long withheld;

  /** When the whole burst is available again. */
  private long burstFullNanos = Long.MIN_VALUE / 2;

  LocalMember(
      MemberItem self,
      IdTable<MemberEntry> table,
      MemberIndex index,
      RecordStore store,
      Buckets buckets,
      Disseminator updates,
      LocalHealth health,
      FlapDamper damper,
      MemberViews views,
      IdentityProofs proofs,
      SignedGenerations generations) {
    this.self = self;
    this.table = table;
    this.index = index;
    this.store = store;
    this.buckets = buckets;
    this.updates = updates;
    this.health = health;
    this.damper = damper;
    this.views = views;
    this.proofs = proofs;
    this.generations = generations;
    buckets.add(self.id(), Buckets.hash(self));
    store.ensureGeneration(self.id(), self.generation(), Long.MAX_VALUE);
  }

  MemberItem item() {
    return self;
  }

  /** Number of refutations suppressed by flap damping. */
  long withheld() {
    return withheld;
  }

  @Nullable PeerAddress yieldedTo() {
    return policy.yieldedTo();
  }

  Member view() {
    return views.of(self, -1, false);
  }

  /** Handles gossip about this node. */
  void onClaim(Step step, MemberItem item, NodeId sender) {
    if (isRestricted(step, item, sender) && !withinLimit(step, item)) {
      return;
    }
    BooleanSupplier authentic =
        () -> !step.out().distrustsPeers() || (mayOutbid(step) && proofs.proves(item, self));
    switch (policy.decide(item, self, authentic)) {
      case IGNORE -> {}
      case REFUTE -> refute(step, item, sender);
      case NEW_GENERATION -> outbid(step, item);
      case YIELD ->
          emitUpdated(
              step,
              "another process is using this node's key at "
                  + item.address()
                  + ", so this one yields; give each a unique key");
    }
  }

  private static boolean isRestricted(Step step, MemberItem claim, NodeId sender) {
    NodeId accuser = claim.accuser();
    return step.out().isRestricted(sender) || (accuser != null && step.out().isRestricted(accuser));
  }

  /**
   * Whether a claim about this node needs a refutation and is within the rate limit. No such claim
   * can be ignored permanently, because an honest peer keeps it until this node overrides it.
   */
  private boolean withinLimit(Step step, MemberItem claim) {
    boolean current = claim.sameStatement(self);
    boolean obsolete =
        claim.precedence(self) < 0
            && (claim.generation() < self.generation() || claim.incarnation() < self.incarnation());
    if (obsolete || (current && claim.state() == MemberState.ALIVE)) {
      return false;
    }
    TokenBucket bucket =
        current && claim.state() != MemberState.LEFT ? promptedRefutations : promptedGenerations;
    if (bucket.tokens(step.nowNanos()) <= 0) {
      return false;
    }
    bucket.charge(step.nowNanos(), 1);
    return true;
  }

  /** Signs this node's items from now on, so that restricted peers can forward them. */
  void ensureAttested(Step step) {
    if (attests || self.state() == MemberState.LEFT || yieldedTo() != null) {
      return;
    }
    attests = true;
    if (self.incarnation() < MemberItem.MAX_INCARNATION) {
      publish(self.alive(self.generation(), self.incarnation() + 1));
    } else {
      startGeneration(step, self.generation() + 1, "this node's item needed a signature");
    }
  }

  private void outbid(Step step, MemberItem claim) {
    MemberItem next = self.alive(Math.max(self.generation(), claim.generation()) + 1, 0);
    if (step.out().distrustsPeers()) {
      if (!mayOutbid(step)) {
        return; // a peer that holds the claim repeats it
      }
      burstFullNanos = Math.max(burstFullNanos, step.nowNanos()) + Step.NANOS_PER_SECOND;
      next = proofs.sign(next, claim);
    }
    if (claim.signed() != null) {
      next = generations.sign(next);
    }
    startGeneration(step, next, "peers knew a later generation of this node; advanced past it");
  }

  /**
   * Whether the rate limit allows a new generation. Each one signs all records again, so a flood of
   * claims could stall this thread.
   */
  private boolean mayOutbid(Step step) {
    return burstFullNanos - step.nowNanos() < OUTBID_BURST * Step.NANOS_PER_SECOND;
  }

  private void refute(Step step, MemberItem item, NodeId sender) {
    String accusation = "being reported " + item.state().toString().toLowerCase(Locale.ROOT);
    boolean wasDamped = damper.isDamped();
    boolean suppressed =
        item.incarnation() == self.incarnation()
            && damper.suppresses(step.nowNanos(), item.state(), index.presentOrFailedCount());
    if ((!suppressed && !isRestricted(step, item, sender)) || damper.isLossy()) {
      health.worse(); // also while damped, or a lossy node would accuse many peers
    }
    if (suppressed) {
      withheld++;
      if (!wasDamped) {
        emitUpdated(
            step, "flap damping: not refuting " + accusation + " until connectivity is stable");
      }
      return;
    }
    publish(self.alive(self.generation(), item.incarnation() + 1));
    emitRenewed(step, "refuted " + accusation + ", reported by " + sender.shortForm());
  }

  private void emitRenewed(Step step, String cause) {
    step.out().emit(new GossipEvent.MemberRenewed(view(), cause));
  }

  private void emitUpdated(Step step, String cause) {
    step.out().emit(new GossipEvent.MemberUpdated(view(), cause));
  }

  /** Republishes all records, because a peer holds a conflicting version. */
  void onConflict(Step step, NodeId sender) {
    if (self.state() != MemberState.LEFT) {
      startGeneration(
          step,
          self.generation() + 1,
          sender.shortForm() + " had conflicting records for this node; republished them");
    }
  }

  /** Starts a new generation, because peers may consider this one departed. */
  void rejoin(Step step) {
    if (self.state() != MemberState.LEFT) {
      startGeneration(
          step, self.generation() + 1, "this node was marked as left but is still running");
    }
  }

  /** Replaces a very high generation that began before this node distrusted its peers. */
  void ensureSigned(Step step) {
    if (SignedGenerations.lacksSignature(self)
        && step.out().distrustsPeers()
        && yieldedTo() == null) {
      startGeneration(step, self.generation() + 1, "this node's generation needed a signature");
    }
  }

  private void startGeneration(Step step, long generation, String cause) {
    startGeneration(step, self.alive(generation, 0), cause);
  }

  private void startGeneration(Step step, MemberItem item, String cause) {
    publish(step.out().distrustsPeers() || self.signed() != null ? generations.sign(item) : item);
    OwnerRecords records = store.get(self.id());
    if (records != null) {
      records.republish(step.nowNanos(), item.generation());
    }
    updates.forgetRecords(self.id());
    updates.records(self.id(), 0);
    emitRenewed(step, cause);
  }

  private void publish(MemberItem next) {
    MemberItem item = attests ? generations.attest(next) : next;
    buckets.add(self.id(), Buckets.hash(item) - Buckets.hash(self));
    self = item;
    damper.reset();
    updates.member(item);
    table.values().forEach(e -> e.introduced = false);
  }

  /**
   * Returns this node's item, or null if the receiver already has it.
   *
   * @param receiver null if unknown
   */
  @Nullable MemberItem itemFor(@Nullable MemberEntry receiver) {
    return receiver != null && receiver.introduced && receiver.item.state() == MemberState.ALIVE
        ? null
        : self;
  }

  void leave() {
    publish(self.with(MemberState.LEFT, null));
  }

  void moved(Step step, PeerAddress address) {
    if (!address.equals(self.address())) {
      if (self.incarnation() >= MemberItem.MAX_INCARNATION) {
        startGeneration(
            step,
            self.generation() + 1,
            "this node reached the limit of address changes per generation");
      }
      publish(
          new MemberItem(
              self.id(),
              self.name(),
              address,
              self.state(),
              self.incarnation() + 1,
              self.generation(),
              null,
              null,
              self.signed(),
              null));
      emitUpdated(step, "this node's address changed");
    }
  }
}
