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
  private static final int INDEXED = 16;

  private static final Held[] NONE = {};

  /**
   * A change and its timestamp: the deletion time for a tombstone, otherwise the arrival time.
   */
  record Held(RecordItem item, long sinceNanos) {
    /**
     * Adds a tombstone's age, so that forwarding does not extend its lifetime.
     */
    RecordItem aged(long nowNanos) {
      int age = Math.clamp((nowNanos - sinceNanos) / Turn.NANOS_PER_SECOND, 0, Integer.MAX_VALUE);
      return item.value() != null
          ? item
          : new RecordItem(item.key(), item.version(), null, item.signature(), age);
    }
  }

  private Held[] held = NONE;
  private int size;
  private int bytes;
  private @Nullable TreeMap<String, Held> byKey;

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

  /**
   * The total size of the values after adding this change.
   */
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

  /**
   * Like the other lists, a view that is valid until the next change.
   */
  List<Held> all() {
    return from(0);
  }

  List<Held> above(long version) {
    return from(upTo(version));
  }

  private List<Held> from(int index) {
    return Arrays.asList(held).subList(index, size);
  }

  List<Held> upToAndAt(long version) {
    return Arrays.asList(held).subList(0, upTo(version));
  }

  @Nullable RecordItem get(String key) {
    Held found = find(key);
    return found == null ? null : found.item();
  }

  private @Nullable Held find(String key) {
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

  /**
   * Appends the highest version, and returns the change that it replaces.
   */
  @Nullable RecordItem add(RecordItem item, long sinceNanos) {
    bytes = bytesWith(item);
    Held before = find(item.key());
    if (before != null) {
      int index = upTo(before.item().version()) - 1;
      System.arraycopy(held, index + 1, held, index, --size - index);
    }
    if (size == held.length) {
      held = Arrays.copyOf(held, size + 1 + size / 2);
    }
    Held added = new Held(item, sinceNanos);
    held[size++] = added;
    if (byKey != null) {
      byKey.put(item.key(), added);
    } else if (size >= INDEXED) {
      byKey = new TreeMap<>();
      for (int i = 0; i < size; i++) {
        byKey.put(held[i].item().key(), held[i]);
      }
    }
    return before == null ? null : before.item();
  }

  /**
   * Removes and returns the first {@code atMost} matches at or below a version.
   */
  List<RecordItem> removeUpTo(long version, int atMost, Predicate<Held> filter) {
    List<RecordItem> removed = new ArrayList<>();
    int end = upTo(version);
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

  /**
   * Counts the changes at or below a version.
   */
  private int upTo(long version) {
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
