package io.weft.gossip.core;

import io.weft.gossip.EventGap;
import io.weft.gossip.UserEvent;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Body.EventCursor;
import io.weft.gossip.wire.UserItem;
import io.weft.security.identity.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds every sender's {@link EventReplica} for the catch-up window. A head passes an event only by
 * delivering it or reporting a gap, unless it was sent before this node joined (INV-EVT-1).
 */
final class EventStore {
  static final int MAX_RETAINED = 16_384;

  private static final int MAX_GENERATIONS = 64;

  /** Evicting several events at once spreads the cost of finding the largest stream. */
  private static final int EVICTION_BATCH = 16;

  private final Members members;
  private final Broadcasts broadcasts;

  /**
   * The event streams, by owner and generation. A stream outlives its owner's membership, which may
   * resume.
   */
  private final TreeMap<NodeId, TreeMap<Long, EventReplica>> streams = new TreeMap<>();

  private int retained;

  EventStore(Members members, Broadcasts broadcasts) {
    this.members = members;
    this.broadcasts = broadcasts;
  }

  boolean isEmpty() {
    return streams.isEmpty();
  }

  boolean retainsEvents() {
    return retained > 0;
  }

  @Nullable EventReplica find(EventCursor cursor) {
    return find(cursor.owner(), cursor.generation());
  }

  @Nullable EventReplica find(NodeId owner, long generation) {
    TreeMap<Long, EventReplica> generations = streams.get(owner);
    return generations == null ? null : generations.get(generation);
  }

  /** The local head of the cursor's stream, without creating that stream. */
  EventCursor head(EventCursor of) {
    EventReplica stream = find(of);
    return stream == null ? new EventCursor(of.owner(), of.generation(), 0, 0) : stream.head();
  }

  boolean isBehind(EventCursor cursor) {
    return head(cursor).position() < cursor.position();
  }

  /** Returns a peer's stream, or null if the peer or that generation is not known yet. */
  @Nullable EventReplica replica(Step step, NodeId owner, long generation) {
    MemberEntry entry = members.getOrExpired(owner);
    if (entry == null || generation > entry.item.generation()) {
      return null;
    }
    EventReplica stream = open(step, owner, generation, entry.item.name());
    return find(stream.head()); // null if it was too old to keep
  }

  private EventReplica open(Step step, NodeId owner, long generation, String name) {
    TreeMap<Long, EventReplica> generations = streams.computeIfAbsent(owner, o -> new TreeMap<>());
    EventReplica stream =
        generations.computeIfAbsent(
            generation, g -> new EventReplica(owner, g, name, step.nowNanos()));
    if (generations.size() > MAX_GENERATIONS) {
      retained -= generations.pollFirstEntry().getValue().size();
    }
    return stream;
  }

  /** The heads of the streams whose last event is at most this old. */
  List<EventCursor> heads(Step step, long ageMillis) {
    return all()
        .filter(s -> s.head().position() > 0 && s.headFiredNanos() > step.in(-ageMillis))
        .map(EventReplica::head)
        .toList();
  }

  EventReplica appendOwn(Step step, UserItem item) {
    EventReplica stream = open(step, item.owner(), item.generation(), members.self().name());
    append(step, stream, new EventReplica.Entry(item, step.nowNanos()));
    return stream;
  }

  /** Delivers the events of a batch that are next in order, and buffers the rest. */
  void apply(Step step, NodeId sender, EventReplica stream, Body.EventBatch batch) {
    if (stream.isBehind(batch.floor())) {
      skip(step, stream, batch.floor(), step.in(-batch.floorAgeMillis()));
    }
    long position = batch.base();
    for (UserItem item : batch.events()) {
      stream.buffer(++position, new EventReplica.Entry(item, step.in(-item.ageMillis())));
    }
    for (var next = stream.pollNext(); next != null; next = stream.pollNext()) {
      broadcasts.witness(next.item().ltime());
      if (broadcasts.wasMemberAt(next.firedNanos()) && !stream.deliveredEarly(next.item())) {
        deliver(step, sender, stream, next.item());
      }
      append(step, stream, next);
    }
  }

  private void deliver(Step step, NodeId sender, EventReplica stream, UserItem item) {
    MemberEntry owner = members.getOrExpired(stream.owner);
    if (owner == null) {
      reportGap(step, stream, 1);
      return;
    }
    byte[] payload = item.payload().toByteArray();
    var event = new UserEvent(owner.id(), owner.item.name(), item.ltime(), item.name(), payload);
    String cause = "reported by " + sender.shortForm();
    step.out().emit(new GossipEvent.UserEventSeen(members.view(owner), event, cause));
  }

  private void skip(Step step, EventReplica stream, EventCursor to, long firedNanos) {
    retained -= stream.size();
    stream.changedNanos = step.nowNanos();
    long missed = stream.skipTo(to, firedNanos);
    if (missed > 0 && broadcasts.wasMemberAt(firedNanos)) {
      reportGap(step, stream, missed);
    }
  }

  private static void reportGap(Step step, EventReplica stream, long count) {
    step.out().eventsMissed(new EventGap(stream.owner, stream.ownerName, count));
  }

  private void append(Step step, EventReplica stream, EventReplica.Entry entry) {
    stream.append(entry);
    stream.changedNanos = step.nowNanos();
    if (++retained >= MAX_RETAINED + EVICTION_BATCH) {
      EventReplica largest = largestOfBusiestOwner();
      for (int i = 0; i < EVICTION_BATCH && largest.size() > 0; i++) {
        dropOldest(largest);
      }
    }
  }

  /** Owners are compared first, or one could hide a flood by spreading it over generations. */
  private EventReplica largestOfBusiestOwner() {
    return streams.values().stream()
        .map(TreeMap::values)
        .max(Comparator.comparingInt(of -> of.stream().mapToInt(this::evictable).sum()))
        .flatMap(of -> of.stream().max(Comparator.comparingInt(this::evictable)))
        .orElseThrow();
  }

  /**
   * The number of a stream's events that may be evicted. Other members' traffic must not evict
   * local events that may be unacknowledged.
   */
  private int evictable(EventReplica stream) {
    boolean own = stream.owner.equals(members.self().id());
    return Math.max(0, stream.size() - (own ? SendWindow.MAX_UNACKNOWLEDGED + EVICTION_BATCH : 0));
  }

  private void dropOldest(EventReplica stream) {
    stream.dropOldest();
    retained--;
  }

  /** Drops old events, and gives up on those that were offered but that no peer supplied. */
  void expire(Step step) {
    long cutoffNanos = step.in(-Broadcasts.RECENT_MILLIS);
    for (EventReplica stream : all().toList()) {
      while (stream.size() > 0 && !stream.firedAfter(stream.floor().position() + 1, cutoffNanos)) {
        dropOldest(stream);
      }
      if (stream.isBehind(stream.offered()) && stream.offeredNanos() < cutoffNanos) {
        skip(step, stream, stream.offered(), stream.offeredNanos());
      }
    }
    streams.values().forEach(of -> of.values().removeIf(stream -> isObsolete(step, stream)));
    streams.values().removeIf(TreeMap::isEmpty);
  }

  /**
   * Whether a stream can be forgotten. It is kept twice as long as peers offer it; otherwise a late
   * offer would be reported as a gap.
   */
  private boolean isObsolete(Step step, EventReplica stream) {
    if (stream.changedNanos > step.in(-2 * UserItem.MAX_AGE_MILLIS)) {
      return false;
    }
    MemberEntry owner = members.get(stream.owner);
    return owner == null
        ? !stream.owner.equals(members.self().id())
        : owner.item.generation() > stream.generation;
  }

  private Stream<EventReplica> all() {
    return streams.values().stream().flatMap(generations -> generations.values().stream());
  }
}
