package io.weft.simulator.world;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A calendar queue (Brown, CACM 31(10), 1988) ordered by (time, sequence).
 *
 * <p>With thousands of hosts, a single heap took a fifth of the run time in mispredicted
 * comparisons. Here only the current bucket is a heap. The next few seconds are unsorted buckets,
 * and later events wait in an overflow heap.
 */
final class EventQueue {
  /** Log2 of a bucket's width in nanoseconds: about 1 ms. */
  static final int BUCKET_BITS = 20;

  /** A power of two; covers about 17 s. */
  static final int BUCKETS = 1 << 14;

  private static final int MASK = BUCKETS - 1;
  private static final int NONE = -1;
  private static final int INITIAL_CAPACITY = 1_024;

  /** Events up to the end of the current bucket. */
  private final EventHeap current = new EventHeap();

  /** Events that were beyond the last bucket when added. */
  private final EventHeap overflow = new EventHeap();

  /** The current bucket's absolute number. */
  private long now;

  /** Each bucket's list head, or {@link #NONE}. */
  private final int[] heads = new int[BUCKETS];

  /** A bitmap of non-empty buckets. */
  private final long[] occupied = new long[BUCKETS / Long.SIZE];

  /** List nodes in parallel arrays: time and sequence, event, and link. */
  private long[] keys = new long[2 * INITIAL_CAPACITY];

  private @Nullable SimEvent[] events = new @Nullable SimEvent[INITIAL_CAPACITY];
  private int[] before = new int[INITIAL_CAPACITY];

  /** The first never-used slot. Released slots form the free list. */
  private int unused;

  private int free = NONE;
  private int waiting;
  private long nextSequence;

  EventQueue() {
    Arrays.fill(heads, NONE);
  }

  boolean isEmpty() {
    return current.isEmpty() && waiting == 0 && overflow.isEmpty();
  }

  /** The time must not precede that of the last event taken. */
  void add(long timeNanos, SimEvent event) {
    long sequence = nextSequence++;
    long bucket = timeNanos >> BUCKET_BITS;
    if (bucket <= now) {
      current.add(timeNanos, sequence, event);
    } else if (bucket - now < BUCKETS) {
      put((int) bucket & MASK, timeNanos, sequence, event);
    } else {
      overflow.add(timeNanos, sequence, event);
    }
  }

  /** Requires a non-empty queue, as does {@link #take}. */
  long firstTime() {
    advance();
    return current.firstTime();
  }

  SimEvent take() {
    advance();
    return current.take();
  }

  /** Advances to the first event's bucket. */
  private void advance() {
    if (!current.isEmpty()) {
      return;
    }
    long next = Long.MAX_VALUE;
    if (waiting > 0) {
      next = nextOccupied();
    }
    if (!overflow.isEmpty()) {
      next = Math.min(next, overflow.firstTime() >> BUCKET_BITS);
    }
    now = next;
    open((int) next & MASK);
    while (!overflow.isEmpty() && overflow.firstTime() >> BUCKET_BITS <= now) {
      current.add(overflow.firstTime(), overflow.firstSequence(), overflow.take());
    }
  }

  /** The next non-empty bucket, which must exist. */
  private long nextOccupied() {
    int from = (int) (now + 1) & MASK;
    int word = from / Long.SIZE;
    long bits = occupied[word] & (-1L << from);
    while (bits == 0) {
      word = (word + 1) % occupied.length;
      bits = occupied[word];
    }
    int found = word * Long.SIZE + Long.numberOfTrailingZeros(bits);
    return now + 1 + ((found - from) & MASK);
  }

  private void put(int bucket, long timeNanos, long sequence, SimEvent event) {
    int slot = free;
    if (slot == NONE) {
      slot = unused++;
      if (slot == events.length) {
        grow();
      }
    } else {
      free = before[slot];
    }
    keys[2 * slot] = timeNanos;
    keys[2 * slot + 1] = sequence;
    events[slot] = event;
    before[slot] = heads[bucket];
    heads[bucket] = slot;
    occupied[bucket / Long.SIZE] |= 1L << bucket;
    waiting++;
  }

  private void grow() {
    int capacity = 2 * events.length;
    keys = Arrays.copyOf(keys, 2 * capacity);
    events = Arrays.copyOf(events, capacity);
    before = Arrays.copyOf(before, capacity);
  }

  /** Moves a bucket's events into the current heap. */
  private void open(int bucket) {
    int slot = heads[bucket];
    heads[bucket] = NONE;
    occupied[bucket / Long.SIZE] &= ~(1L << bucket);
    while (slot != NONE) {
      SimEvent event = events[slot];
      if (event == null) {
        throw new IllegalStateException("bucket " + bucket + " has a place without an event");
      }
      current.add(keys[2 * slot], keys[2 * slot + 1], event);
      events[slot] = null;
      int next = before[slot];
      before[slot] = free;
      free = slot;
      slot = next;
      waiting--;
    }
  }
}
