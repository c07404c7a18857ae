package io.weft.vxlan.user;

import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A peer's traffic across all its keys. Written by its queue's thread. */
final class PeerCounters {
  final AtomicLong txPackets = new AtomicLong();
  final AtomicLong txBytes = new AtomicLong();
  final AtomicLong rxPackets = new AtomicLong();
  final AtomicLong rxBytes = new AtomicLong();
  final AtomicLong replayDrops = new AtomicLong();
  final AtomicLong authDrops = new AtomicLong();
  volatile @Nullable String lastError;

  /** Adds to a counter. It has only one writer, so no atomic addition is needed. */
  static void add(AtomicLong counter, long amount) {
    counter.setOpaque(counter.getPlain() + amount);
  }

  Encryptor.PeerStats read(@Nullable InetSocketAddress roamedTo) {
    return new Encryptor.PeerStats(
        txPackets.get(),
        rxPackets.get(),
        txBytes.get(),
        rxBytes.get(),
        replayDrops.get(),
        authDrops.get(),
        roamedTo,
        lastError);
  }
}
