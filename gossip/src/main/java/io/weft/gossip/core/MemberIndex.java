package io.weft.gossip.core;

import io.weft.gossip.MemberState;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the other members by state, so that sampling peers and finding the next deadline do not
 * scan the table.
 */
final class MemberIndex {
  private static final Comparator<MemberEntry> SOONEST =
      Comparator.<MemberEntry>comparingLong(MemberIndex::deadlineNanos)
          .thenComparing(MemberEntry::id);

  /** Unordered; each entry stores its index. */
  private final List<MemberEntry> present = new ArrayList<>();

  private final TreeMap<NodeId, MemberEntry> gone = new TreeMap<>();
  private final TreeSet<MemberEntry> suspected = new TreeSet<>(SOONEST);

  /** All entries, sorted by ID; built on first use. An array takes a tenth of a tree's memory. */
  private @Nullable List<MemberEntry> sorted;

  private final Deadlines failedSince = new Deadlines();
  private final Deadlines leftSince = new Deadlines();
  private final Deadlines reconnects = new Deadlines();
  private Consumer<MemberEntry> presentListener = entry -> {};
  private final Buckets buckets;
  private final Schedule schedule;
  private long changes;
  private int failed;

  MemberIndex(Buckets buckets, Schedule schedule) {
    this.buckets = buckets;
    this.schedule = schedule;
  }

  /** Alive and suspected members; valid until the next change. */
  List<MemberEntry> present() {
    return Collections.unmodifiableList(present);
  }

  /** All entries by ID; valid until the next change. */
  List<MemberEntry> sorted() {
    if (sorted == null) {
      sorted = new ArrayList<>(present);
      sorted.addAll(gone.values());
      sorted.sort(Comparator.comparing(MemberEntry::id));
    }
    return Collections.unmodifiableList(sorted);
  }

  /** The number of entries whose ID is at most this one. */
  int rank(NodeId id) {
    List<MemberEntry> all = sorted();
    int low = 0;
    for (int high = all.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (all.get(middle).id().compareTo(id) > 0) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** The member whose ID starts with the first bits of the prefix; null unless exactly one does. */
  @Nullable MemberEntry byPrefix(long prefix, int bits) {
    List<MemberEntry> all = sorted();
    int shift = Long.SIZE - bits;
    long wanted = prefix >>> shift;
    int low = 0;
    for (int high = all.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (Long.compareUnsigned(all.get(middle).id().prefix() >>> shift, wanted) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    IntPredicate matches = i -> i < all.size() && all.get(i).id().prefix() >>> shift == wanted;
    return matches.test(low) && !matches.test(low + 1) ? all.get(low) : null;
  }

  /** Sets the one listener, which sees each new or changed member that is present. */
  void onPresent(Consumer<MemberEntry> listener) {
    presentListener = listener;
  }

  /** Starts the retention time of a member that failed or left. */
  void goneSince(MemberEntry entry, long nowNanos) {
    entry.absence().sinceNanos = nowNanos;
    (entry.item.state() == MemberState.LEFT ? leftSince : failedSince).set(entry.id(), nowNanos);
  }

  /** The members that failed or left at least so long ago, sorted by ID. */
  List<MemberEntry> goneFor(long nowNanos, long failedNanos, long leftNanos) {
    return goneEntries(
        Stream.concat(
                failedSince.olderThan(nowNanos, failedNanos),
                leftSince.olderThan(nowNanos, leftNanos))
            .sorted());
  }

  void reconnectAt(MemberEntry failedEntry, long nanos) {
    reconnects.set(failedEntry.id(), nanos);
  }

  /** The failed members that are due for a ping, longest waiting first. */
  List<MemberEntry> dueForReconnect(long nowNanos, int atMost) {
    return goneEntries(reconnects.due(nowNanos).limit(atMost));
  }

  private List<MemberEntry> goneEntries(Stream<NodeId> ids) {
    return ids.map(id -> Objects.requireNonNull(gone.get(id))).toList();
  }

  private void cancelTimers(MemberEntry entry) {
    unsuspect(entry);
    if (entry.failureState instanceof Absence) {
      failedSince.remove(entry.id());
      leftSince.remove(entry.id());
      reconnects.remove(entry.id());
    }
  }

  /** A modification count, for caching. */
  long changes() {
    return changes;
  }

  int presentCount() {
    return present.size();
  }

  /** Members that failed or left. */
  Collection<MemberEntry> gone() {
    return gone.values();
  }

  /** Includes this node. */
  int presentOrFailedCount() {
    return 1 + present.size() + failed;
  }

  private static int failed(@Nullable MemberItem item) {
    return item != null && item.state() == MemberState.FAILED ? 1 : 0;
  }

  /**
   * Reindexes an entry whose item changed, and cancels its timers.
   *
   * @param before the previous item; null for a new member
   */
  void update(MemberEntry entry, @Nullable MemberItem before) {
    changes++;
    failed += failed(entry.item) - failed(before);
    long oldHash = before == null ? 0 : Buckets.hash(before);
    buckets.add(entry.id(), Buckets.hash(entry.item) - oldHash);
    cancelTimers(entry);
    if (before == null && sorted != null) {
      sorted.add(rank(entry.id()), entry);
    }
    if (entry.present()) {
      presentListener.accept(entry);
      entry.failureState = null;
      if (entry.position < 0) {
        gone.remove(entry.id());
        entry.position = present.size();
        present.add(entry);
      }
    } else if (!(entry.failureState instanceof Absence)) {
      entry.failureState = new Absence();
      removePresent(entry);
      gone.put(entry.id(), entry);
    }
    schedule.gone = !gone.isEmpty();
  }

  void forget(MemberEntry entry) {
    changes++;
    failed -= failed(entry.item);
    buckets.add(entry.id(), -Buckets.hash(entry.item));
    cancelTimers(entry);
    if (sorted != null) {
      sorted.remove(rank(entry.id()) - 1);
    }
    removePresent(entry);
    gone.remove(entry.id());
    schedule.gone = !gone.isEmpty();
  }

  private void removePresent(MemberEntry entry) {
    if (entry.position >= 0) {
      swap(entry.position, present.size() - 1);
      present.removeLast();
      entry.position = -1;
    }
  }

  void suspect(MemberEntry entry, Suspicion suspicion) {
    unsuspect(entry);
    entry.failureState = suspicion;
    suspected.add(entry);
    updateDeadline();
  }

  private void unsuspect(MemberEntry entry) {
    if (entry.failureState instanceof Suspicion) {
      suspected.remove(entry);
      updateDeadline();
    }
  }

  private void updateDeadline() {
    schedule.suspicionNanos =
        suspected.isEmpty() ? Long.MAX_VALUE : deadlineNanos(suspected.first());
  }

  private static long deadlineNanos(MemberEntry entry) {
    Suspicion suspicion = entry.suspicion();
    return suspicion == null ? Long.MAX_VALUE : suspicion.deadlineNanos();
  }

  /** Returns true if the member is suspected and this accuser adds a confirmation. */
  boolean confirm(MemberEntry entry, NodeId accuser, long nowNanos) {
    Suspicion suspicion = entry.suspicion();
    if (suspicion == null || !suspicion.counts(accuser)) {
      return false;
    }
    suspected.remove(entry); // the deadline is the sort key
    suspicion.confirm(accuser, nowNanos);
    suspected.add(entry);
    updateDeadline();
    return true;
  }

  /** Shortens the suspicion of a member whose process appears to have exited. */
  void exited(MemberEntry entry, long deadlineNanos) {
    retime(entry, suspicion -> suspicion.exited(deadlineNanos));
  }

  void portSilent(MemberEntry entry) {
    retime(entry, Suspicion::portSilent);
  }

  void postpone(MemberEntry entry, long untilNanos) {
    retime(entry, suspicion -> suspicion.postpone(untilNanos));
  }

  private void retime(MemberEntry entry, Consumer<Suspicion> change) {
    Suspicion suspicion = entry.suspicion();
    if (suspicion != null) {
      suspected.remove(entry); // the deadline is the sort key
      change.accept(suspicion);
      suspected.add(entry);
      updateDeadline();
    }
  }

  Iterable<MemberEntry> suspects() {
    return suspected;
  }

  /** Returns suspects without an accuser that are due for a probe, earliest timeout first. */
  List<MemberEntry> dueForRecheck(long nowNanos, int atMost) {
    List<MemberEntry> found = new ArrayList<>();
    for (MemberEntry e : suspected) {
      Suspicion suspicion = e.suspicion();
      if (suspicion != null && suspicion.dueForRecheck(nowNanos)) {
        found.add(e);
        if (found.size() == atMost) {
          break;
        }
      }
    }
    return found;
  }

  /** Returns a member whose suspicion timed out, without removing it. */
  @Nullable MemberEntry firstExpired(long nowNanos) {
    return schedule.suspicionNanos <= nowNanos ? suspected.first() : null;
  }

  /** Returns a random present member, or null. */
  @Nullable MemberEntry any(RandomGenerator random) {
    return present.isEmpty() ? null : present.get(random.nextInt(present.size()));
  }

  /** Samples up to {@code count} matching present members, uniformly and without replacement. */
  List<MemberEntry> sample(int count, RandomGenerator random, Predicate<MemberEntry> filter) {
    List<MemberEntry> sampled = new ArrayList<>(count);
    for (int i = 0; i < present.size() && sampled.size() < count; i++) {
      swap(i, i + random.nextInt(present.size() - i));
      if (filter.test(present.get(i))) {
        sampled.add(present.get(i));
      }
    }
    return sampled;
  }

  private void swap(int a, int b) {
    MemberEntry first = present.get(a);
    MemberEntry second = present.get(b);
    present.set(a, second);
    present.set(b, first);
    second.position = a;
    first.position = b;
  }
}
