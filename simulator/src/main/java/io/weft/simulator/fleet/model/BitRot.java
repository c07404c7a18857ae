package io.weft.simulator.fleet.model;

import io.weft.raft.store.testing.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Corrupts a Raft log on a simulated disk. */
final class BitRot {
  private BitRot() {}

  /** Corrupts {@code count} bytes; returns false if the log is empty. */
  static boolean strike(MemoryDisk disk, int count, RandomGenerator random) {
    Optional<String> log = disk.list().stream().filter(f -> f.startsWith("log-")).findFirst();
    if (log.isEmpty()) {
      return false;
    }
    try {
      byte[] bytes = disk.read(log.get());
      int written = bytes.length;
      while (written > 0 && bytes[written - 1] == 0) {
        written--; // skip unwritten space
      }
      if (written == 0) {
        return false; // power was lost before the first sync
      }
      for (int i = 0; i < count; i++) {
        disk.flip(log.get(), random.nextInt(written), 1 + random.nextInt(255));
      }
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot change " + log.get(), e);
    }
  }
}
