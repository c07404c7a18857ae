package io.weft.gossip.wire;

import java.util.Objects;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** A fixed-size cache in which a new entry replaces any other in its slot. */
final class DirectMappedCache<K, V> {
  /** Interleaved keys and values. */
  private final @Nullable Object[] pairs;

  private final ToIntFunction<K> hash;

  /** Creates 2^bits slots. */
  DirectMappedCache(int bits, ToIntFunction<K> hash) {
    this.hash = hash;
    this.pairs = new Object[2 << bits];
  }

  @SuppressWarnings("unchecked") // only put() writes
  @Nullable V get(K key) {
    int slot = slot(key);
    return Objects.equals(key, pairs[slot]) ? (V) pairs[slot + 1] : null;
  }

  void put(K key, V value) {
    int slot = slot(key);
    pairs[slot] = key;
    pairs[slot + 1] = value;
  }

  private int slot(K key) {
    int hashed = hash.applyAsInt(key);
    return (hashed ^ hashed >>> 16) << 1 & (pairs.length - 1);
  }
}
