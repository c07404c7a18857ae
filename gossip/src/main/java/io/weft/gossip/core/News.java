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
 * <p>The priority order is local records, members, other records, then {@link Broadcasts}.
 */
final class News {
  /**
   * After this many transmissions, an update is no longer merged into the owner's next one.
   * Otherwise a busy owner's delta would keep growing, with the newest change last. A peer that
   * missed it sees the gap and pulls.
   */
  private static final int ON_ITS_WAY = 4;

  /**
   * Beyond this many owners, relayed records are sent only once. Datagrams would need minutes to
   * drain the queue, and anti-entropy over a link is faster.
   */
  private static final int MAX_BACKLOG = 64;

  private final GossipConfig config;
  private final NodeId self;
  private final RecordStore store;
  private final Broadcasts broadcasts;
  private final Agenda agenda;
  private final NewsQueue<MemberItem> members = new NewsQueue<>();

  /**
   * For each other owner, the version after which its records are new.
   */
  private final NewsQueue<Long> relayed = new NewsQueue<>();

  /**
   * The same for this node.
   */
  private final NewsQueue<Long> own = new NewsQueue<>();

  /** Whether the last message had no room for some owner's records. */
  private boolean recordsLeft;

  News(GossipConfig config, NodeId self, RecordStore store, Broadcasts broadcasts, Agenda agenda) {
    this.config = config;
    this.self = self;
    this.store = store;
    this.broadcasts = broadcasts;
    this.agenda = agenda;
  }

  private void note() {
    agenda.news = !(members.isEmpty() && relayed.isEmpty() && own.isEmpty());
  }

  private NewsQueue<Long> recordsOf(NodeId owner) {
    return owner.equals(self) ? own : relayed;
  }

  void member(MemberItem item) {
    members.put(item.id(), item);
    note();
  }

  /**
   * Queues the owner's records after version {@code base}.
   */
  void records(NodeId owner, long base) {
    NewsQueue<Long> owners = recordsOf(owner);
    Long before = owners.get(owner);
    boolean onItsWay = owners.timesTold(owner) >= ON_ITS_WAY;
    owners.put(owner, before == null || onItsWay ? base : Math.min(base, before));
    note();
  }

  void forget(NodeId subject) {
    members.remove(subject);
    recordsOf(subject).remove(subject);
    note();
  }

  /**
   * Also drops the deduplication state of the member's events.
   */
  void forgetMember(NodeId id) {
    forget(id);
    broadcasts.forget(id);
  }

  void forgetRecords(NodeId owner) {
    recordsOf(owner).remove(owner);
    note();
  }

  /**
   * Whether the queued records alone overflow a message.
   */
  boolean recordsQueueUp() {
    return recordsLeft && agenda.news && members.isEmpty();
  }

  /**
   * Adds the updates that fit.
   * @param receiver null if unknown
   * @param linked whether this node has any link
   */
  void fill(Draft draft, @Nullable NodeId receiver, int clusterSize, boolean linked) {
    if (!agenda.tidings()) {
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
    int spared = members.isEmpty() && relayed.isEmpty() ? 0 : draft.leftBytes() / 2;
    own.offer(limit, (subject, base) -> tell(draft, receiver, subject, base, spared));
    members.offer(limit, (subject, item) -> tell(draft, receiver, subject, item));
    relayed.offer(
        backlogged ? 1 : limit, (subject, base) -> tell(draft, receiver, subject, base, 0));
    note();
    broadcasts.fill(draft, receiver, clusterSize, limit, Integer.MAX_VALUE);
  }

  private static NewsQueue.Answer tell(
      Draft draft, @Nullable NodeId receiver, NodeId subject, MemberItem item) {
    if (subject.equals(receiver) || draft.names(subject)) {
      return NewsQueue.Answer.LATER;
    }
    return draft.add(item) ? NewsQueue.Answer.TOLD : NewsQueue.Answer.NO_ROOM;
  }

  private NewsQueue.Answer tell(
      Draft draft, @Nullable NodeId receiver, NodeId subject, Long base, int sparedBytes) {
    OwnerRecords records = store.get(subject);
    if (records == null || records.head() <= base) {
      return NewsQueue.Answer.OLD;
    }
    if (subject.equals(receiver)) {
      return NewsQueue.Answer.LATER;
    }
    OwnerDelta delta = records.delta(base, Long.MAX_VALUE, 0, draft.leftBytes() - sparedBytes);
    if (sparedBytes > 0
        && (delta == null || delta.records().isEmpty())
        && own.timesTold(self) % 2 == 0) {
      // A record larger than half a message gets all of every second one.
      delta = records.delta(base, Long.MAX_VALUE, 0, draft.leftBytes());
    }
    boolean told = delta != null && draft.add(delta);
    recordsLeft |= !told;
    return told ? NewsQueue.Answer.TOLD : NewsQueue.Answer.NO_ROOM;
  }

  private int transmissions(int clusterSize) {
    return config.retransmitMultiplier() * (int) Math.ceil(Math.log10(clusterSize + 1.0));
  }
}
