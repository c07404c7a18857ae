package io.weft.collect;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * A map that evicts its first entry when a new key takes it over its limit. It iterates from the
 * next entry to be evicted, and {@code putLast} moves an entry to the end. Not thread-safe.
 */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
  private static final long serialVersionUID = 1L;

  /** Small, because some callers keep thousands of maps with one entry each. */
  private static final int INITIAL_CAPACITY = 2;

  private final int maxSize;

  private BoundedMap(int maxSize, boolean accessOrder) {
    super(INITIAL_CAPACITY, 0.75f, accessOrder);
    if (maxSize < 1) {
      throw new IllegalArgumentException("maxSize must be positive, not " + maxSize);
    }
    this.maxSize = maxSize;
  }

  /** Evicts the oldest key. Reading or replacing a value does not move its entry. */
  public static <K, V> SequencedMap<K, V> inInsertionOrder(int maxSize) {
    return new BoundedMap<>(maxSize, false);
  }

  /** Evicts the key that was least recently read or written. */
  public static <K, V> SequencedMap<K, V> inAccessOrder(int maxSize) {
    return new BoundedMap<>(maxSize, true);
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > maxSize;
  }
}
