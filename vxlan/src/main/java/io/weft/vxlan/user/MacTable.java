package io.weft.vxlan.user;

import java.net.InetAddress;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The peer behind each remote MAC of a network. One thread updates it. Any may read it without
 * locking or allocating, because each bucket is an immutable list.
 */
final class MacTable {
  /** High and low are the peer's {@link AddressTable} key. */
  record Entry(long mac, long high, long low, @Nullable Entry next) {}

  private static final int MIN_BUCKETS = 16;

  /** The hash multiplier. It is odd and random, so that nobody can choose MACs that collide. */
  private final long multiplier = new SplittableRandom().nextLong() | 1;

  private volatile @Nullable Entry[] buckets = new Entry[MIN_BUCKETS];
  private int size;

  @Nullable Entry get(long mac) {
    @Nullable Entry[] table = buckets;
    Entry entry = table[slot(mac, table.length)];
    while (entry != null && entry.mac() != mac) {
      entry = entry.next();
    }
    return entry;
  }

  void apply(FdbUpdate update) {
    @Nullable Entry[] table = buckets;
    if (update.replace()) {
      table = new Entry[MIN_BUCKETS];
      size = 0;
    }
    for (var change : update.peers().entrySet()) {
      if (size >= table.length) {
        table = doubled(table);
      }
      put(table, change.getKey().bits(), change.getValue().orElse(null));
    }
    buckets = table;
  }

  private void put(@Nullable Entry[] table, long mac, @Nullable InetAddress peer) {
    int at = slot(mac, table.length);
    Entry bucket = null;
    if (peer != null) {
      bucket = new Entry(mac, AddressTable.high(peer), AddressTable.low(peer), null);
      size++;
    }
    for (Entry old = table[at]; old != null; old = old.next()) {
      if (old.mac() == mac) {
        size--;
      } else {
        bucket = new Entry(old.mac(), old.high(), old.low(), bucket);
      }
    }
    table[at] = bucket;
  }

  private @Nullable Entry[] doubled(@Nullable Entry[] table) {
    @Nullable Entry[] larger = new Entry[2 * table.length];
    for (Entry bucket : table) {
      for (Entry old = bucket; old != null; old = old.next()) {
        int at = slot(old.mac(), larger.length);
        larger[at] = new Entry(old.mac(), old.high(), old.low(), larger[at]);
      }
    }
    return larger;
  }

  private int slot(long mac, int length) {
    return (int) ((mac * multiplier) >>> Long.numberOfLeadingZeros(length - 1L));
  }
}
