package io.weft.gossip.core;

import io.weft.gossip.wire.RecordItem;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The latest change to each of an owner's keys, in version order. Every node has one per owner and
 * most are small, so this is an array, indexed only when large.
 */
final class History {
  private static final int INDEX_THRESHOLD = 32;

  private static final RecordItem[] NONE = {};

  /** A change and, if it is a tombstone, the time of the deletion. Created on demand. */
  record Entry(RecordItem item, long sinceNanos) {
    /** Adds a tombstone's age, so that forwarding does not extend its lifetime. */
    RecordItem aged(long nowNanos) {
      int age = Math.clamp((nowNanos - sinceNanos) / Step.NANOS_PER_SECOND, 0, Integer.MAX_VALUE);
      return item.value() != null
          ? item
          : new RecordItem(item.key(), item.version(), null, item.signature(), age);
    }
  }

  private RecordItem[] held = NONE;

  /** The tombstones' times, parallel to {@link #held}; null until the first tombstone. */
  private long @Nullable [] deletedNanos;

  private int size;
  private int bytes;

  /** A Bloom filter of the keys ever added. A search for an absent key would visit every record. */
  private long keyBits;

  private @Nullable TreeMap<String, RecordItem> byKey;

  History() {}

  History(History other) {
    held = other.held.clone();
    deletedNanos = other.deletedNanos == null ? null : other.deletedNanos.clone();
    size = other.size;
    bytes = other.bytes;
    keyBits = other.keyBits;
    byKey = other.byKey == null ? null : new TreeMap<>(other.byKey);
  }

  int size() {
    return size;
  }

  /** The total size of the values after adding this change. */
  int bytesWith(RecordItem item) {
    return bytes + bytes(item) - bytes(get(item.key()));
  }

  private static int bytes(@Nullable RecordItem item) {
    byte[] value = item == null ? null : item.value();
    return value == null ? 0 : value.length;
  }

  @Nullable RecordItem last() {
    return size == 0 ? null : held[size - 1];
  }

  /** Like the other lists, a view that is valid until the next change. */
  List<Entry> all() {
    return range(0, size);
  }

  List<Entry> above(long version) {
    return range(countUpTo(version), size);
  }

  private List<Entry> range(int from, int to) {
    return new AbstractList<>() {
      @Override
      public Entry get(int index) {
        return entry(from + Objects.checkIndex(index, to - from));
      }

      @Override
      public int size() {
        return to - from;
      }
    };
  }

  private Entry entry(int index) {
    return new Entry(held[index], deletedNanos == null ? 0 : deletedNanos[index]);
  }

  private void move(int from, int to, int count) {
    System.arraycopy(held, from, held, to, count);
    if (deletedNanos != null) {
      System.arraycopy(deletedNanos, from, deletedNanos, to, count);
    }
  }

  List<Entry> atOrBelow(long version) {
    return range(0, countUpTo(version));
  }

  @Nullable RecordItem get(String key) {
    if ((keyBits & keyBit(key)) == 0) {
      return null;
    }
    if (byKey != null) {
      return byKey.get(key);
    }
    for (int i = 0; i < size; i++) {
      if (held[i].key().equals(key)) {
        return held[i];
      }
    }
    return null;
  }

  private static long keyBit(String key) {
    return 1L << (key.hashCode() & (Long.SIZE - 1));
  }

  /** Appends the highest version, and returns the change that it replaces. */
  @Nullable RecordItem add(RecordItem item, long sinceNanos) {
    RecordItem before = get(item.key());
    bytes += bytes(item) - bytes(before);
    if (before != null) {
      int index = countUpTo(before.version()) - 1;
      move(index + 1, index, --size - index);
    }
    if (size == held.length) {
      held = Arrays.copyOf(held, size + 2 + size / 4);
      deletedNanos = deletedNanos == null ? null : Arrays.copyOf(deletedNanos, held.length);
    }
    if (item.value() == null) {
      deletedNanos = deletedNanos == null ? new long[held.length] : deletedNanos;
      deletedNanos[size] = sinceNanos;
    }
    held[size++] = item;
    keyBits |= keyBit(item.key());
    if (byKey != null) {
      byKey.put(item.key(), item);
    } else if (size >= INDEX_THRESHOLD) {
      byKey = new TreeMap<>();
      for (int i = 0; i < size; i++) {
        byKey.put(held[i].key(), held[i]);
      }
    }
    return before;
  }

  /** Removes and returns the first {@code atMost} matches at or below a version. */
  List<RecordItem> removeUpTo(long version, int atMost, Predicate<Entry> filter) {
    List<RecordItem> removed = new ArrayList<>();
    int end = countUpTo(version);
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (i < end && removed.size() < atMost && filter.test(entry(i))) {
        removed.add(held[i]);
        bytes -= bytes(held[i]);
        if (byKey != null) {
          byKey.remove(held[i].key());
        }
      } else {
        move(i, kept++, 1);
      }
    }
    Arrays.fill(held, kept, size, null);
    size = kept;
    return removed;
  }

  void clear() {
    held = NONE;
    deletedNanos = null;
    size = 0;
    bytes = 0;
    keyBits = 0;
    byKey = null;
  }

  /** Counts the changes at or below a version. */
  private int countUpTo(long version) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (held[middle].version() <= version) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
