package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.wire.MemberItem;
import io.weft.gossip.wire.OwnerDelta;
import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * What is to be told on: the newest item of each member, and for each owner from where on its
 * records are new. Each piece goes out a number of times that grows with the logarithm of the
 * cluster, the least told first, then is forgotten; periodic sync covers what was lost (SWIM,
 * section 4.1). At most one piece a member and one an owner, so the queue is bounded by the member
 * table. This node's own records go first, then members, then others' records. Events and queries
 * of users come last, see {@link Broadcasts}.
 */
final class News {
  /**
   * What an owner wrote before and was told so often spreads by others now. Were it told again with
   * each later change, an owner that changes all the time would tell ever more, the newest last;
   * whoever missed it finds a gap before what is newer, and asks.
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

  /** Each with the version after which the owner's records are new. */
  private final NewsQueue<Long> relayed = new NewsQueue<>();

  /** The same of this node. */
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

  /** The owner's records after {@code base} are new. */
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

  /** It is a member no more, and what it fired is forgotten too. */
  void forgetMember(NodeId id) {
    forget(id);
    broadcasts.forget(id);
  }

  /** The owner's history begins anew. */
  void forgetRecords(NodeId owner) {
    recordsOf(owner).remove(owner);
    note();
  }

  /** Whether records alone are more than a message holds. */
  boolean recordsQueueUp() {
    return recordsLeft && agenda.news && members.isEmpty();
  }

  /**
   * Adds what fits to a message for this receiver (null: unknown).
   *
   * @param linked whether this node has any link
   */
  void fill(Draft draft, @Nullable NodeId receiver, int clusterSize, boolean linked) {
    if (!agenda.tidings()) {
      return;
    }
    if (receiver != null && clusterSize <= 2) {
      forget(receiver); // nobody is left to be told of the receiver
    }
    recordsLeft = false;
    int limit = transmissions(clusterSize);
    boolean backlogged = linked && relayed.size() > MAX_BACKLOG;
    if (broadcasts.overdue()) {
      broadcasts.fill(draft, receiver, clusterSize, limit, 1);
    }
    // An owner that writes all the time leaves half of each message to what else there is.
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
      // A record that needs more than half has the whole of every second message instead.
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
