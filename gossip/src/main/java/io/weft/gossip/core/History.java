package io.weft.gossip.core;

import io.weft.gossip.wire.RecordItem;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The latest change to each of an owner's keys, in version order. Every node has one per owner and
 * most are small, so this is an array, indexed only when large.
 */
final class History {
  private static final int INDEX_THRESHOLD = 16;

  private static final Entry[] NONE = {};

  /** A change and its timestamp: the deletion time for a tombstone, otherwise the arrival time. */
  record Entry(RecordItem item, long sinceNanos) {
    /** Adds a tombstone's age, so that forwarding does not extend its lifetime. */
    RecordItem aged(long nowNanos) {
      int age = Math.clamp((nowNanos - sinceNanos) / Step.NANOS_PER_SECOND, 0, Integer.MAX_VALUE);
      return item.value() != null
          ? item
          : new RecordItem(item.key(), item.version(), null, item.signature(), age);
    }
  }

  private Entry[] held = NONE;
  private int size;
  private int bytes;
  private @Nullable TreeMap<String, Entry> byKey;

  History() {}

  History(History other) {
    held = other.held.clone();
    size = other.size;
    bytes = other.bytes;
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
    return size == 0 ? null : held[size - 1].item();
  }

  /** Like the other lists, a view that is valid until the next change. */
  List<Entry> all() {
    return from(0);
  }

  List<Entry> above(long version) {
    return from(countUpTo(version));
  }

  private List<Entry> from(int index) {
    return Arrays.asList(held).subList(index, size);
  }

  List<Entry> atOrBelow(long version) {
    return Arrays.asList(held).subList(0, countUpTo(version));
  }

  @Nullable RecordItem get(String key) {
    Entry found = find(key);
    return found == null ? null : found.item();
  }

  private @Nullable Entry find(String key) {
    if (byKey != null) {
      return byKey.get(key);
    }
    for (int i = 0; i < size; i++) {
      if (held[i].item().key().equals(key)) {
        return held[i];
      }
    }
    return null;
  }

  /** Appends the highest version, and returns the change that it replaces. */
  @Nullable RecordItem add(RecordItem item, long sinceNanos) {
    bytes = bytesWith(item);
    Entry before = find(item.key());
    if (before != null) {
      int index = countUpTo(before.item().version()) - 1;
      System.arraycopy(held, index + 1, held, index, --size - index);
    }
    if (size == held.length) {
      held = Arrays.copyOf(held, size + 1 + size / 2);
    }
    Entry added = new Entry(item, sinceNanos);
    held[size++] = added;
    if (byKey != null) {
      byKey.put(item.key(), added);
    } else if (size >= INDEX_THRESHOLD) {
      byKey = new TreeMap<>();
      for (int i = 0; i < size; i++) {
        byKey.put(held[i].item().key(), held[i]);
      }
    }
    return before == null ? null : before.item();
  }

  /** Removes and returns the first {@code atMost} matches at or below a version. */
  List<RecordItem> removeUpTo(long version, int atMost, Predicate<Entry> filter) {
    List<RecordItem> removed = new ArrayList<>();
    int end = countUpTo(version);
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (i < end && removed.size() < atMost && filter.test(held[i])) {
        removed.add(held[i].item());
        bytes -= bytes(held[i].item());
        if (byKey != null) {
          byKey.remove(held[i].item().key());
        }
      } else {
        held[kept++] = held[i];
      }
    }
    Arrays.fill(held, kept, size, null);
    size = kept;
    return removed;
  }

  void clear() {
    held = NONE;
    size = 0;
    bytes = 0;
    byKey = null;
  }

  /** Counts the changes at or below a version. */
  private int countUpTo(long version) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (held[middle].item().version() <= version) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
