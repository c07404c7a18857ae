package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.wire.MemberItem;
import io.weft.gossip.wire.OwnerDelta;
import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Piggybacks updates on outgoing messages (SWIM, section 4.1). Each is sent O(log n) times, least
 * transmitted first; anti-entropy repairs losses. A member has at most one state update and one
 * record update queued, which bounds the queues.
 *
 * <p>The priority order is local records, batched accusations, members, other records, then {@link
 * Broadcasts}.
 */
final class Disseminator {
  /**
   * After this many transmissions, an update is no longer merged into the owner's next one.
   * Otherwise a busy owner's delta would keep growing, with the newest change last. A peer that
   * missed it sees the gap and pulls.
   */
  private static final int MERGE_LIMIT = 4;

  /**
   * Beyond this many owners, relayed records are sent only once. Datagrams would need minutes to
   * drain the queue, and anti-entropy over a link is faster.
   */
  private static final int MAX_BACKLOG = 64;

  private final GossipConfig config;
  private final NodeId self;
  private final RecordStore store;
  private final Broadcasts broadcasts;
  private final Schedule schedule;
  private final TransmitQueue<MemberItem> members = new TransmitQueue<>();
  private final AccusationQueue accusations = new AccusationQueue();

  /** For each other owner, the version after which its records are new. */
  private final TransmitQueue<Long> relayed = new TransmitQueue<>();

  /** The version after which this node's own records are new. */
  private final TransmitQueue<Long> own = new TransmitQueue<>();

  /** Whether the last message had no room for some owner's records. */
  private boolean recordsLeft;

  Disseminator(
      GossipConfig config,
      NodeId self,
      RecordStore store,
      Broadcasts broadcasts,
      Schedule schedule) {
    this.config = config;
    this.self = self;
    this.store = store;
    this.broadcasts = broadcasts;
    this.schedule = schedule;
  }

  private void updateSchedule() {
    schedule.updatesQueued =
        !(members.isEmpty() && accusations.isEmpty() && relayed.isEmpty() && own.isEmpty());
  }

  private TransmitQueue<Long> recordsOf(NodeId owner) {
    return owner.equals(self) ? own : relayed;
  }

  void member(MemberItem item) {
    members.put(item.id(), item);
    if (config.detector().witnesses()) {
      accusations.onUpdate(item);
    }
    updateSchedule();
  }

  /** See {@link AccusationQueue#repeatUnconfirmed}. */
  void repeatUnconfirmedAccusations() {
    accusations.repeatUnconfirmed();
    updateSchedule();
  }

  /** Queues the owner's records after version {@code base}. */
  void records(NodeId owner, long base) {
    TransmitQueue<Long> owners = recordsOf(owner);
    Long before = owners.get(owner);
    boolean spreading = owners.transmits(owner) >= MERGE_LIMIT;
    owners.put(owner, before == null || spreading ? base : Math.min(base, before));
    updateSchedule();
  }

  void forget(NodeId subject) {
    members.remove(subject);
    accusations.forget(subject);
    recordsOf(subject).remove(subject);
    updateSchedule();
  }

  /** Also drops the deduplication state of the member's events. */
  void forgetMember(NodeId id) {
    forget(id);
    broadcasts.forget(id);
  }

  void forgetRecords(NodeId owner) {
    recordsOf(owner).remove(owner);
    updateSchedule();
  }

  /** Whether the queued records alone overflow a message. */
  boolean recordsBacklogged() {
    return recordsLeft && schedule.updatesQueued && members.isEmpty();
  }

  /**
   * Adds the updates that fit.
   *
   * @param receiver null if unknown
   * @param linked whether this node has any link
   */
  void fill(MessageBuilder draft, @Nullable NodeId receiver, int clusterSize, boolean linked) {
    if (!schedule.hasGossip()) {
      return;
    }
    if (receiver != null && clusterSize <= 2) {
      forget(receiver); // no other peer needs updates about the receiver
    }
    recordsLeft = false;
    int limit = transmissions(clusterSize);
    boolean backlogged = linked && relayed.size() > MAX_BACKLOG;
    if (broadcasts.overdue()) {
      broadcasts.fill(draft, receiver, clusterSize, limit, 1);
    }
    // Reserve half the message, so that frequent local writes cannot starve other updates.
    int reserved = members.isEmpty() && relayed.isEmpty() ? 0 : draft.remainingBytes() / 2;
    own.offer(limit, (subject, base) -> append(draft, receiver, subject, base, reserved));
    accusations.fill(draft, receiver, limit);
    members.offer(limit, (subject, item) -> append(draft, receiver, subject, item));
    relayed.offer(
        backlogged ? 1 : limit, (subject, base) -> append(draft, receiver, subject, base, 0));
    updateSchedule();
    broadcasts.fill(draft, receiver, clusterSize, limit, Integer.MAX_VALUE);
  }

  private static TransmitQueue.Result append(
      MessageBuilder draft, @Nullable NodeId receiver, NodeId subject, MemberItem item) {
    if (subject.equals(receiver) || draft.hasPriorityItem(subject)) {
      return TransmitQueue.Result.SKIPPED;
    }
    return draft.add(item) ? TransmitQueue.Result.SENT : TransmitQueue.Result.NO_ROOM;
  }

  private TransmitQueue.Result append(
      MessageBuilder draft,
      @Nullable NodeId receiver,
      NodeId subject,
      Long base,
      int reservedBytes) {
    OwnerRecords records = store.get(subject);
    if (records == null || records.head() <= base) {
      return TransmitQueue.Result.OBSOLETE;
    }
    if (subject.equals(receiver)) {
      return TransmitQueue.Result.SKIPPED;
    }
    OwnerDelta delta =
        records.delta(base, Long.MAX_VALUE, 0, draft.remainingBytes() - reservedBytes);
    if (reservedBytes > 0
        && (delta == null || delta.records().isEmpty())
        && own.transmits(self) % 2 == 0) {
      // A record larger than half a message gets all of every second one.
      delta = records.delta(base, Long.MAX_VALUE, 0, draft.remainingBytes());
    }
    boolean added = delta != null && draft.add(delta);
    recordsLeft |= !added;
    return added ? TransmitQueue.Result.SENT : TransmitQueue.Result.NO_ROOM;
  }

  private int transmissions(int clusterSize) {
    return config.retransmitMultiplier() * (int) Math.ceil(Math.log10(clusterSize + 1.0));
  }
}
