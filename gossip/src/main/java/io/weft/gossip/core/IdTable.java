package io.weft.gossip.core;

import io.weft.gossip.wire.Body;
import io.weft.security.identity.NodeId;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.RandomAccess;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A compact map from node IDs, with deterministic iteration order. Linear probing takes 20 to 40
 * bytes per entry and no entry objects, so 10,000 simulated hosts can each hold 10,000 members.
 * Keys and values are adjacent, so a lookup costs one cache miss.
 */
final class IdTable<V> {
  private static final int MIN_SLOTS = 8;

  /** A larger table shrinks once it is empty: a queue holds every member only in a mass join. */
  private static final int MAX_EMPTY_SLOTS = 32;

  private static final int GOLDEN = 0x9E3779B9;
  private static final Object[] NO_PAIRS = new Object[2 * MIN_SLOTS];
  private static final int[] NO_POSITIONS = {};

  /** Interleaved keys and values. The slot count is a power of two, at most 75% full. */
  private Object[] pairs = NO_PAIRS;

  /** Cached, like the shift, because reading the array's length would be a second cache miss. */
  private int mask = MIN_SLOTS - 1;

  /** Right shift that maps a hash to a slot. */
  private int shift = shift(MIN_SLOTS);

  /** Each occupied slot's index in {@link #order}. */
  private int[] positions = NO_POSITIONS;

  /** Occupied slots in iteration order. */
  private int[] order = NO_POSITIONS;

  private int size;

  /** The positions of each {@link Buckets bucket}'s entries; built on first use. */
  private BitSet @Nullable [] byBucket;

  int size() {
    return size;
  }

  boolean isEmpty() {
    return size == 0;
  }

  /** A read-only view, valid until the next change. */
  List<V> values() {
    return new Values();
  }

  /** The positions in {@link #values} of the entries whose bucket is in the bit mask. */
  BitSet positionsIn(long buckets) {
    BitSet found = new BitSet();
    if (buckets == Body.Digest.ALL) {
      found.set(0, size);
      return found;
    }
    if (byBucket == null) {
      byBucket = new BitSet[Body.Summary.BUCKETS];
      Arrays.setAll(byBucket, bucket -> new BitSet());
      for (int position = 0; position < size; position++) {
        markBucket(order[position], true);
      }
    }
    for (long rest = buckets; rest != 0; rest &= rest - 1) {
      found.or(byBucket[Long.numberOfTrailingZeros(rest)]);
    }
    return found;
  }

  /** The values in these buckets from a random offset, so that truncating them starves none. */
  List<V> rotatedIn(long buckets, RandomGenerator random) {
    List<V> found = new ArrayList<>();
    Shuffle.rotated(positionsIn(buckets), size, random)
        .forEachRemaining((int position) -> found.add(value(order[position])));
    return found;
  }

  private void markBucket(int slot, boolean occupied) {
    if (byBucket != null) {
      byBucket[Buckets.of((NodeId) pairs[2 * slot])].set(positions[slot], occupied);
    }
  }

  private final class Values extends AbstractList<V> implements RandomAccess {
    @Override
    public V get(int index) {
      return value(order[index]);
    }

    @Override
    public int size() {
      return size;
    }
  }

  /** Null for a free slot. */
  private @Nullable NodeId id(int slot) {
    return (NodeId) pairs[2 * slot];
  }

  @SuppressWarnings("unchecked") // only put() writes
  private V value(int slot) {
    return (V) pairs[2 * slot + 1];
  }

  @SuppressWarnings("unchecked") // only put() writes
  @Nullable V get(NodeId id) {
    return (V) pairs[2 * slot(id) + 1];
  }

  /** Returns true if the key is new. */
  @SuppressWarnings("ReferenceEquality")
  boolean put(NodeId id, V value) {
    int slot = slot(id);
    if (id(slot) != null) {
      pairs[2 * slot + 1] = value;
      return false;
    }
    if (size == order.length) {
      order = Arrays.copyOf(order, Math.max(MIN_SLOTS / 2, size + size / 2));
    }
    if (positions == NO_POSITIONS || 4 * (size + 1) > 3 * positions.length) {
      resize(positions == NO_POSITIONS ? MIN_SLOTS : 2 * positions.length);
      slot = slot(id);
    }
    fill(slot, id, value, size);
    markBucket(slot, true);
    size++;
    return true;
  }

  private void resize(int slots) {
    Object[] before = pairs;
    pairs = new Object[2 * slots];
    mask = slots - 1;
    shift = shift(slots);
    positions = new int[slots];
    for (int position = 0; position < size; position++) {
      NodeId id = (NodeId) before[2 * order[position]];
      fill(slot(id), id, before[2 * order[position] + 1], position);
    }
  }

  /** Moves the last entry into the removed one's position in the iteration order. */
  @Nullable V remove(NodeId id) {
    int slot = slot(id);
    if (id(slot) == null) {
      return null;
    }
    V removed = value(slot);
    size--;
    int last = order[size];
    markBucket(slot, false);
    markBucket(last, false);
    order[positions[slot]] = last;
    positions[last] = positions[slot];
    markBucket(last, last != slot);
    closeGap(slot);
    if (size == 0 && positions.length > MAX_EMPTY_SLOTS) {
      order = NO_POSITIONS;
      resize(MIN_SLOTS);
    }
    return removed;
  }

  /** Backward-shift deletion. */
  private void closeGap(int hole) {
    int free = hole;
    int next = (free + 1) & mask;
    for (NodeId id = id(next); id != null; id = id(next)) {
      if (((next - homeSlot(id)) & mask) >= ((next - free) & mask)) {
        fill(free, id, pairs[2 * next + 1], positions[next]);
        free = next;
      }
      next = (next + 1) & mask;
    }
    Arrays.fill(pairs, 2 * free, 2 * free + 2, null);
  }

  /** Returns the ID's slot, or the free slot where it belongs. */
  private int slot(NodeId id) {
    int slot = homeSlot(id);
    for (NodeId there = id(slot); there != null && !there.equals(id); there = id(slot)) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private void fill(int slot, NodeId id, Object value, int position) {
    pairs[2 * slot] = id;
    pairs[2 * slot + 1] = value;
    positions[slot] = position;
    order[position] = slot;
  }

  private int homeSlot(NodeId id) {
    return (id.hashCode() * GOLDEN) >>> shift;
  }

  private static int shift(int slots) {
    return Integer.numberOfLeadingZeros(slots) + 1;
  }
}
