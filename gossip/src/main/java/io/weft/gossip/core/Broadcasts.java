package io.weft.gossip.core;

import com.google.protobuf.ByteString;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.UserItem;
import io.weft.security.identity.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates and retransmits user events and queries, retains recent ones for catch-up, and keeps
 * the Lamport clock.
 *
 * <p>Each item is sent O(log n) times, least transmitted first, after member updates. To prevent
 * starvation, one item gets priority after {@link #STARVATION_LIMIT} messages without room.
 *
 * <p>At most {@link #MAX_RETAINED} items are retained, {@link #MAX_RETAINED_PER_OWNER} per owner.
 * When the buffer is full, the owner with the most items loses its oldest, so a flood cannot evict
 * owners within their fair share. Each member that has sent an item has a {@link DedupWindow}.
 */
final class Broadcasts {
  static final int MAX_RETAINED = 1_024;

  static final int MAX_RETAINED_PER_OWNER = 128;

  /** At most this many local events, and as many queries, await their first transmission. */
  static final int MAX_UNSENT = 64;

  /** How long events are retained for catch-up. */
  static final long RECENT_MILLIS = 300_000;

  /**
   * The clock saturates at the codec's limit, after which items are ordered by owner. Only a
   * malicious peer can drive it this far.
   */
  static final long MAX_LTIME = 1L << 60;

  static final int STARVATION_LIMIT = 8;

  /** Datagram overhead around an item, including the sender's member item. */
  static final int FRAME_BYTES = 320;

  /** Filling a message stops after this many items did not fit. */
  private static final int MAX_SKIPPED = 4;

  enum Verdict {
    /** Deliver and forward. */
    NEW,
    /** A duplicate, or too old to tell. */
    DUPLICATE,
    /** Sent before this node joined, or expired. */
    EXPIRED
  }

  private static final class Retained {
    final UserItem item;
    final long firedNanos;
    final long order;
    int transmits;

    Retained(UserItem item, long firedNanos, long order) {
      this.item = item;
      this.firedNanos = firedNanos;
      this.order = order;
    }

    long ageMillis(long nowNanos) {
      return Math.max(0, (nowNanos - firedNanos) / Step.NANOS_PER_MILLI);
    }
  }

  /** Queries precede events, which {@link EventSync} delivers in any case. */
  private static final Comparator<Retained> LEAST_SENT_FIRST =
      Comparator.<Retained, Boolean>comparing(k -> k.item.asking() == null)
          .thenComparingInt(k -> k.transmits)
          .thenComparingLong(k -> k.order);

  // Keyed by the owner's ID prefix.
  private final TreeMap<Long, DedupWindow> seen = new TreeMap<>();
  private final TreeMap<Long, Deque<Retained>> retained = new TreeMap<>();

  private final TreeSet<Retained> queued = new TreeSet<>(LEAST_SENT_FIRST);

  /** The owners' places in the round robin, by ID prefix; null before {@link #shareAmongOwners}. */
  private @Nullable TreeMap<Long, Long> turns;

  private final Schedule schedule;
  private long clock;
  private long fired;
  private long order;
  private int retainedCount;
  private int passedOver;

  /** When this node joined; undefined until then. */
  private long sinceNanos;

  Broadcasts(Schedule schedule) {
    this.schedule = schedule;
  }

  /** Records first contact with the cluster. Only items sent after it are delivered. */
  void joined() {
    if (!schedule.joined) {
      joinedAt(schedule.nowNanos);
    }
  }

  /** Treats this node as having always been a member. */
  void joinedLongAgo() {
    joinedAt(Long.MIN_VALUE / 2);
  }

  void joinedAt(long nanos) {
    schedule.joined = true;
    sinceNanos = nanos;
  }

  boolean wasMemberAt(long nanos) {
    return schedule.joined && nanos >= sinceNanos;
  }

  /** Whether too many local queries, or else events, are unsent. */
  boolean full(NodeId self, boolean queries) {
    long waiting =
        retained.getOrDefault(idPrefix(self), new ArrayDeque<>()).stream()
            .filter(k -> (k.item.asking() != null) == queries)
            .filter(k -> k.transmits == 0 && queued.contains(k))
            .count();
    return waiting >= MAX_UNSENT;
  }

  /**
   * Creates a local item.
   *
   * @param alone whether no peer is present; returning peers then get it through anti-entropy
   */
  UserItem fire(
      NodeId self,
      long generation,
      String name,
      byte[] payload,
      UserItem.@Nullable Asking asking,
      boolean alone) {
    clock = Math.min(MAX_LTIME, clock + 1);
    UserItem item =
        new UserItem(
            self, generation, ++fired, clock, 0, name, ByteString.copyFrom(payload), asking);
    remember(item);
    retain(new Retained(item, schedule.nowNanos, ++order), !alone);
    return item;
  }

  /** Creates a local event without a number, so that it cannot overrun a {@link DedupWindow}. */
  UserItem withoutGossip(NodeId self, long generation, String name, byte[] payload) {
    witness(clock + 1);
    return new UserItem(self, generation, 0, clock, 0, name, ByteString.copyFrom(payload), null);
  }

  /** Processes a received item whose owner is a member. */
  Verdict receive(UserItem item) {
    witness(item.ltime());
    DedupWindow before = seen.get(idPrefix(item.owner()));
    if (before != null && !before.isNew(item.generation(), item.number())) {
      return Verdict.DUPLICATE;
    }
    remember(item);
    long firedNanos = schedule.nowNanos - item.ageMillis() * Step.NANOS_PER_MILLI;
    if (!wasMemberAt(firedNanos) || item.ageMillis() >= ttlMillis(item)) {
      return Verdict.EXPIRED;
    }
    retain(new Retained(item, firedNanos, ++order), true);
    return Verdict.NEW;
  }

  long clock() {
    return clock;
  }

  /**
   * Advances the Lamport clock. Any jump is accepted, since a new member can be arbitrarily far
   * behind.
   */
  void witness(long ltime) {
    clock = Math.max(clock, Math.min(ltime, MAX_LTIME));
  }

  private static long ttlMillis(UserItem item) {
    UserItem.Asking asking = item.asking();
    return asking == null ? RECENT_MILLIS : Math.min(RECENT_MILLIS, asking.timeoutMillis());
  }

  private void remember(UserItem item) {
    seen.computeIfAbsent(idPrefix(item.owner()), o -> new DedupWindow())
        .add(item.generation(), item.number());
  }

  private void retain(Retained item, boolean enqueue) {
    long owner = idPrefix(item.item.owner());
    int own = retained.getOrDefault(owner, new ArrayDeque<>()).size();
    if (own >= MAX_RETAINED_PER_OWNER) {
      drop(owner);
    } else if (retainedCount >= MAX_RETAINED) {
      long most = owner;
      int size = own;
      for (var other : retained.entrySet()) {
        if (other.getValue().size() > size) {
          most = other.getKey();
          size = other.getValue().size();
        }
      }
      drop(most);
    }
    retained.computeIfAbsent(owner, o -> new ArrayDeque<>()).addLast(item);
    retainedCount++;
    if (enqueue) {
      queued.add(item);
    }
    updateSchedule();
  }

  private void updateSchedule() {
    schedule.broadcastsQueued = !queued.isEmpty();
    schedule.broadcastsRetained = retainedCount > 0;
  }

  /** Evicts the owner's oldest item. */
  private void drop(long owner) {
    Deque<Retained> items = retained.get(owner);
    Retained oldest = items == null ? null : items.pollFirst();
    if (items != null && oldest != null) {
      retainedCount--;
      queued.remove(oldest);
      if (items.isEmpty()) {
        retained.remove(owner);
      }
    }
  }

  void expire() {
    if (retainedCount == 0) {
      return;
    }
    for (Deque<Retained> items : retained.values()) {
      items.removeIf(this::expired);
    }
    retained.values().removeIf(Deque::isEmpty);
    updateSchedule();
  }

  private boolean expired(Retained item) {
    if (item.ageMillis(schedule.nowNanos) < ttlMillis(item.item)) {
      return false;
    }
    queued.remove(item);
    retainedCount--;
    return true;
  }

  void forget(NodeId owner) {
    seen.remove(idPrefix(owner));
    if (turns != null) {
      turns.remove(idPrefix(owner));
    }
  }

  /** Makes owners take turns from now on, since a flood of new items would always be sent first. */
  void shareAmongOwners() {
    if (turns == null) {
      turns = new TreeMap<>();
    }
  }

  private Iterable<Retained> inSendingOrder() {
    TreeMap<Long, Long> places = turns;
    return places == null
        ? queued
        : queued.stream()
            .sorted(
                Comparator.<Retained, Boolean>comparing(k -> k.item.asking() == null)
                    .thenComparingLong(k -> places.getOrDefault(idPrefix(k.item.owner()), 0L)))
            .toList();
  }

  /**
   * Whether to accept an item of this generation. Future generations are rejected, or one forged
   * item would silence the owner permanently. Past ones are rejected if the owner has no
   * deduplication state, since their items may have been delivered before the owner was forgotten.
   *
   * @param owner the owner's ID prefix
   */
  boolean acceptsGeneration(long generation, long ownersGeneration, long owner) {
    return generation == ownersGeneration
        || (generation < ownersGeneration && seen.containsKey(owner));
  }

  /** Whether an item is starving and gets priority. */
  boolean overdue() {
    return passedOver >= STARVATION_LIMIT;
  }

  /** Adds up to {@code atMost} items, and dequeues those sent {@code limit} times. */
  void fill(
      MessageBuilder draft, @Nullable NodeId receiver, int clusterSize, int limit, int atMost) {
    if (queued.isEmpty()) {
      return;
    }
    List<Retained> sent = new ArrayList<>();
    List<Retained> idle = new ArrayList<>();
    List<Retained> tooLarge = new ArrayList<>();
    int skipped = 0;
    for (Retained item : inSendingOrder()) {
      if (sent.size() >= atMost || skipped >= MAX_SKIPPED) {
        break;
      }
      if (draft.startsWith(item.item)) {
        continue;
      }
      if (item.item.owner().equals(receiver)) {
        idle.add(item);
      } else if (draft.add(withCurrentAge(item))) {
        sent.add(item);
      } else if (draft.mayFit(withCurrentAge(item), FRAME_BYTES)) {
        skipped++;
      } else {
        tooLarge.add(item);
      }
    }
    tooLarge.forEach(queued::remove); // still available through catch-up over a link
    if (clusterSize <= 2) {
      idle.forEach(queued::remove); // no other peer to send them to
    }
    for (Retained item : sent) {
      queued.remove(item);
      if (++item.transmits < limit) {
        queued.add(item);
      }
      if (turns != null) {
        turns.put(idPrefix(item.item.owner()), ++order);
      }
    }
    if (!sent.isEmpty()) {
      passedOver = 0;
    } else if (skipped > 0) {
      passedOver++;
    }
    updateSchedule();
  }

  private UserItem withCurrentAge(Retained item) {
    return item.item.aged(item.ageMillis(schedule.nowNanos));
  }

  /** Returns the requested items that are retained, without duplicates. */
  List<UserItem> find(List<Body.Holdings.Held> wanted) {
    TreeMap<Long, TreeMap<Long, TreeSet<Long>>> numbers = new TreeMap<>(); // owner, generation
    for (Body.Holdings.Held held : wanted) {
      numbers
          .computeIfAbsent(held.owner(), o -> new TreeMap<>())
          .computeIfAbsent(held.generation(), g -> new TreeSet<>())
          .addAll(held.numbers());
    }
    List<UserItem> found = new ArrayList<>();
    numbers.forEach((owner, byGeneration) -> {
      for (Retained item : retained.getOrDefault(owner, new ArrayDeque<>())) {
        TreeSet<Long> of = byGeneration.get(item.item.generation());
        if (of != null && of.contains(item.item.number())) {
          found.add(withCurrentAge(item));
        }
      }
    });
    return found;
  }

  /** Lists the retained items by owner, newest first. */
  List<Body.Holdings.Held> holdings() {
    List<Body.Holdings.Held> all = new ArrayList<>();
    retained.forEach((owner, items) -> {
      TreeMap<Long, List<Long>> byGeneration = new TreeMap<>();
      items.forEach(k ->
          byGeneration
              .computeIfAbsent(k.item.generation(), g -> new ArrayList<>())
              .addFirst(k.item.number()));
      byGeneration.forEach(
          (generation, numbers) -> all.add(new Body.Holdings.Held(owner, generation, numbers)));
    });
    return all;
  }

  /** Returns the items in a peer's list that this node has not received. */
  List<Body.Holdings.Held> missing(List<Body.Holdings.Held> others) {
    List<Body.Holdings.Held> missing = new ArrayList<>();
    for (Body.Holdings.Held held : others) {
      DedupWindow here = seen.get(held.owner());
      List<Long> numbers =
          held.numbers().stream()
              .filter(n -> here == null || here.isNew(held.generation(), n))
              .toList();
      if (!numbers.isEmpty()) {
        missing.add(new Body.Holdings.Held(held.owner(), held.generation(), numbers));
      }
    }
    return missing;
  }

  int retainedCount() {
    return retainedCount;
  }

  private static long idPrefix(NodeId id) {
    return Body.Ping.mark(id);
  }
}
