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
 * <p>Each item is sent O(log n) times, least transmitted first, after member updates. To prevent
 * starvation, one item gets priority after {@link #PATIENCE} messages without room.
 * <p>At most {@link #MAX_KEPT} items are retained, {@link #MAX_KEPT_OF_ONE} per owner. When the
 * buffer is full, the owner with the most items loses its oldest, so a flood cannot evict owners
 * within their fair share. Each member that has sent an item has a {@link FiredBy}.
 */
final class Broadcasts {
  static final int MAX_KEPT = 1_024;

  static final int MAX_KEPT_OF_ONE = 128;

  /**
   * New local items are rejected while this many await their first transmission.
   */
  static final int MAX_UNTOLD = 64;

  /**
   * How long events are retained for catch-up.
   */
  static final long RECENT_MILLIS = 300_000;

  /**
   * The clock saturates at the codec's limit, after which items are ordered by owner. Only a
   * malicious peer can drive it this far.
   */
  static final long MAX_LTIME = 1L << 60;

  static final int PATIENCE = 8;

  /**
   * Datagram overhead around an item, including the sender's member item.
   */
  static final int FRAME_BYTES = 320;

  /**
   * Filling a message stops after this many items did not fit.
   */
  private static final int MISFITS = 4;

  enum Verdict {
    /**
     * Deliver and forward.
     */
    NEW,
    /**
     * A duplicate, or too old to tell.
     */
    KNOWN,
    /**
     * Sent before this node joined, or expired.
     */
    PAST
  }

  private static final class Kept {
    final UserItem item;
    final long firedNanos;
    final long order;
    int timesTold;

    Kept(UserItem item, long firedNanos, long order) {
      this.item = item;
      this.firedNanos = firedNanos;
      this.order = order;
    }

    long ageMillis(long nowNanos) {
      return Math.max(0, (nowNanos - firedNanos) / Turn.NANOS_PER_MILLI);
    }
  }

  private static final Comparator<Kept> LEAST_TOLD_FIRST =
      Comparator.<Kept>comparingInt(k -> k.timesTold).thenComparingLong(k -> k.order);

  // Keyed by the owner's ID prefix.
  private final TreeMap<Long, FiredBy> come = new TreeMap<>();
  private final TreeMap<Long, Deque<Kept>> kept = new TreeMap<>();

  private final TreeSet<Kept> untold = new TreeSet<>(LEAST_TOLD_FIRST);
  private final Agenda agenda;
  private long clock;
  private long fired;
  private long order;
  private int keptCount;
  private int passedOver;

  /**
   * When this node joined; undefined until then.
   */
  private long sinceNanos;

  Broadcasts(Agenda agenda) {
    this.agenda = agenda;
  }

  /**
   * Records first contact with the cluster. Only items sent after it are delivered.
   */
  void joined() {
    if (!agenda.joined) {
      agenda.joined = true;
      sinceNanos = agenda.nowNanos;
    }
  }

  /**
   * Treats this node as having always been a member.
   */
  void joinedLongAgo() {
    agenda.joined = true;
    sinceNanos = Long.MIN_VALUE / 2;
  }

  /**
   * Whether too many local items are unsent.
   */
  boolean full(NodeId self) {
    long waiting =
        kept.getOrDefault(mark(self), new ArrayDeque<>()).stream()
            .filter(k -> k.timesTold == 0 && untold.contains(k))
            .count();
    return waiting >= MAX_UNTOLD;
  }

  /**
   * Creates a local item.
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
    keep(new Kept(item, agenda.nowNanos, ++order), !alone);
    return item;
  }

  /**
   * Processes a received item whose owner is a member.
   */
  Verdict take(UserItem item) {
    witness(item.ltime());
    FiredBy before = come.get(mark(item.owner()));
    if (before != null && !before.lacks(item.generation(), item.number())) {
      return Verdict.KNOWN;
    }
    remember(item);
    long firedNanos = agenda.nowNanos - item.ageMillis() * Turn.NANOS_PER_MILLI;
    if (!agenda.joined || firedNanos < sinceNanos || item.ageMillis() >= lifeMillis(item)) {
      return Verdict.PAST;
    }
    keep(new Kept(item, firedNanos, ++order), true);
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

  private static long lifeMillis(UserItem item) {
    UserItem.Asking asking = item.asking();
    return asking == null ? RECENT_MILLIS : Math.min(RECENT_MILLIS, asking.timeoutMillis());
  }

  private void remember(UserItem item) {
    come.computeIfAbsent(mark(item.owner()), o -> new FiredBy())
        .add(item.generation(), item.number());
  }

  private void keep(Kept item, boolean tell) {
    long owner = mark(item.item.owner());
    int own = kept.getOrDefault(owner, new ArrayDeque<>()).size();
    if (own >= MAX_KEPT_OF_ONE) {
      drop(owner);
    } else if (keptCount >= MAX_KEPT) {
      long most = owner;
      int size = own;
      for (var other : kept.entrySet()) {
        if (other.getValue().size() > size) {
          most = other.getKey();
          size = other.getValue().size();
        }
      }
      drop(most);
    }
    kept.computeIfAbsent(owner, o -> new ArrayDeque<>()).addLast(item);
    keptCount++;
    if (tell) {
      untold.add(item);
    }
    note();
  }

  private void note() {
    agenda.untold = !untold.isEmpty();
    agenda.kept = keptCount > 0;
  }

  /**
   * Evicts the owner's oldest item.
   */
  private void drop(long owner) {
    Deque<Kept> items = kept.get(owner);
    Kept oldest = items == null ? null : items.pollFirst();
    if (items != null && oldest != null) {
      keptCount--;
      untold.remove(oldest);
      if (items.isEmpty()) {
        kept.remove(owner);
      }
    }
  }

  void expire() {
    if (keptCount == 0) {
      return;
    }
    for (Deque<Kept> items : kept.values()) {
      items.removeIf(this::expired);
    }
    kept.values().removeIf(Deque::isEmpty);
    note();
  }

  private boolean expired(Kept item) {
    if (item.ageMillis(agenda.nowNanos) < lifeMillis(item.item)) {
      return false;
    }
    untold.remove(item);
    keptCount--;
    return true;
  }

  void forget(NodeId owner) {
    come.remove(mark(owner));
  }

  /**
   * Rejects future generations, or one forged item would silence the owner permanently. Rejects
   * past ones if the owner has no deduplication state, since they may have been delivered before it
   * was forgotten.
   * @param owner the owner's ID prefix
   */
  boolean ofARunToTake(long generation, long ownersGeneration, long owner) {
    return generation == ownersGeneration
        || (generation < ownersGeneration && come.containsKey(owner));
  }

  /**
   * Whether an item is starving and gets priority.
   */
  boolean overdue() {
    return passedOver >= PATIENCE;
  }

  /**
   * Adds up to {@code atMost} items, and dequeues those sent {@code limit} times.
   */
  void fill(Draft draft, @Nullable NodeId receiver, int clusterSize, int limit, int atMost) {
    if (untold.isEmpty()) {
      return;
    }
    List<Kept> told = new ArrayList<>();
    List<Kept> idle = new ArrayList<>();
    List<Kept> tooLarge = new ArrayList<>();
    int misfits = 0;
    for (Kept item : untold) {
      if (told.size() >= atMost || misfits >= MISFITS) {
        break;
      }
      if (draft.tells(item.item)) {
        continue;
      }
      if (item.item.owner().equals(receiver)) {
        idle.add(item);
      } else if (draft.add(now(item))) {
        told.add(item);
      } else if (draft.mayFit(now(item), FRAME_BYTES)) {
        misfits++;
      } else {
        tooLarge.add(item);
      }
    }
    tooLarge.forEach(untold::remove); // still available through catch-up over a link
    if (clusterSize <= 2) {
      idle.forEach(untold::remove); // no other peer to send them to
    }
    for (Kept item : told) {
      untold.remove(item);
      if (++item.timesTold < limit) {
        untold.add(item);
      }
    }
    if (!told.isEmpty()) {
      passedOver = 0;
    } else if (misfits > 0) {
      passedOver++;
    }
    note();
  }

  private UserItem now(Kept item) {
    return item.item.aged(item.ageMillis(agenda.nowNanos));
  }

  /**
   * Returns the requested items that are retained, without duplicates.
   */
  List<UserItem> find(List<Body.Holdings.Held> wanted) {
    TreeMap<Long, TreeMap<Long, TreeSet<Long>>> numbers = new TreeMap<>(); // owner, generation
    for (Body.Holdings.Held held : wanted) {
      numbers
          .computeIfAbsent(held.owner(), o -> new TreeMap<>())
          .computeIfAbsent(held.generation(), g -> new TreeSet<>())
          .addAll(held.numbers());
    }
    List<UserItem> found = new ArrayList<>();
    numbers.forEach(
        (owner, byGeneration) -> {
          for (Kept item : kept.getOrDefault(owner, new ArrayDeque<>())) {
            TreeSet<Long> of = byGeneration.get(item.item.generation());
            if (of != null && of.contains(item.item.number())) {
              found.add(now(item));
            }
          }
        });
    return found;
  }

  /**
   * Lists the retained items by owner, newest first.
   */
  List<Body.Holdings.Held> holdings() {
    List<Body.Holdings.Held> all = new ArrayList<>();
    kept.forEach(
        (owner, items) -> {
          TreeMap<Long, List<Long>> byGeneration = new TreeMap<>();
          items.forEach(
              k ->
                  byGeneration
                      .computeIfAbsent(k.item.generation(), g -> new ArrayList<>())
                      .addFirst(k.item.number()));
          byGeneration.forEach(
              (generation, numbers) -> all.add(new Body.Holdings.Held(owner, generation, numbers)));
        });
    return all;
  }

  /**
   * Returns those not yet received.
   */
  List<Body.Holdings.Held> lacking(List<Body.Holdings.Held> others) {
    List<Body.Holdings.Held> lacking = new ArrayList<>();
    for (Body.Holdings.Held held : others) {
      FiredBy here = come.get(held.owner());
      List<Long> numbers =
          held.numbers().stream()
              .filter(n -> here == null || here.lacks(held.generation(), n))
              .toList();
      if (!numbers.isEmpty()) {
        lacking.add(new Body.Holdings.Held(held.owner(), held.generation(), numbers));
      }
    }
    return lacking;
  }

  int keptCount() {
    return keptCount;
  }

  private static long mark(NodeId id) {
    return Body.Ping.mark(id);
  }
}
