package io.weft.simulator.disk;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A file's durable contents, and the writes and truncations since its last sync. */
final class Inode {
  private static final int SECTOR_BYTES = 512;

  private sealed interface Change {}

  private record Write(int position, ByteString data) implements Change {}

  private record Truncate(int size) implements Change {}

  final boolean directory;

  /** The number of directory changes up to and including this file's creation. */
  final long created;

  private final List<Change> unsynced = new ArrayList<>();
  private byte[] durable = new byte[0];
  private int size;
  private boolean lostToFailedSync;

  Inode(boolean directory, long created) {
    this.directory = directory;
    this.created = created;
  }

  void write(long position, ByteBuffer data) {
    if (data.hasRemaining()) {
      unsynced.add(new Write(Math.toIntExact(position), ByteString.copyFrom(data)));
    }
  }

  void truncate(long newSize) {
    unsynced.add(new Truncate(Math.toIntExact(newSize)));
  }

  void sync() {
    unsynced.forEach(this::apply);
    unsynced.clear();
  }

  /**
   * Forgets some unsynced writes. Linux marks pages clean after a failed writeback, so they stay
   * readable until a crash, but no later sync writes them.
   */
  void failSync(RandomGenerator random) {
    lostToFailedSync |= unsynced.removeIf(c -> c instanceof Write && random.nextBoolean());
  }

  /** Decides which unsynced changes reached the disk, and describes that unless all did. */
  Optional<String> crash(RandomGenerator random) {
    Optional<String> damage = loseUnsynced(random);
    if (!lostToFailedSync) {
      return damage;
    }
    lostToFailedSync = false;
    return Optional.of("lost writes whose sync failed" + damage.map(d -> ", and " + d).orElse(""));
  }

  private Optional<String> loseUnsynced(RandomGenerator random) {
    if (unsynced.isEmpty()) {
      return Optional.empty();
    }
    String writes =
        unsynced.size() + (unsynced.size() == 1 ? " unsynced write" : " unsynced writes");
    Optional<String> damage =
        switch (random.nextInt(6)) {
          case 0 -> {
            sync();
            yield Optional.empty();
          }
          case 1 -> {
            keepPrefix(random);
            yield Optional.of("lost the end of " + writes);
          }
          case 2 -> {
            keepSomeSectors(random);
            yield Optional.of("kept random sectors of " + writes);
          }
          default -> Optional.of("lost " + writes);
        };
    unsynced.clear();
    return damage;
  }

  byte[] durableBytes() {
    return Arrays.copyOf(durable, size);
  }

  private void keepPrefix(RandomGenerator random) {
    int whole = random.nextInt(unsynced.size());
    unsynced.subList(0, whole).forEach(this::apply);
    if (unsynced.get(whole) instanceof Write(int position, ByteString data)) {
      apply(new Write(position, data.substring(0, random.nextInt(data.size()))));
    }
  }

  /**
   * Tears the unsynced writes: the new size is durable, but some sectors still hold their old
   * bytes, or zeros.
   */
  private void keepSomeSectors(RandomGenerator random) {
    byte[] before = durableBytes();
    sync();
    byte[] stale = Arrays.copyOf(before, size);
    for (int at = 0; at < size; at += SECTOR_BYTES) {
      if (random.nextBoolean()) {
        System.arraycopy(stale, at, durable, at, Math.min(SECTOR_BYTES, size - at));
      }
    }
  }

  private void apply(Change change) {
    switch (change) {
      case Write(int position, ByteString data) -> {
        size = Math.max(size, position + data.size());
        if (size > durable.length) {
          durable = Arrays.copyOf(durable, Math.max(size, 2 * durable.length));
        }
        data.copyTo(durable, position);
      }
      case Truncate(int newSize) -> {
        size = Math.min(size, newSize);
        durable = durableBytes();
      }
    }
  }
}
