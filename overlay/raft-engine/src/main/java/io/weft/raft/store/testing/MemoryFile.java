package io.weft.raft.store.testing;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** A file's content and its unsynced changes. */
final class MemoryFile {
  private static final int SECTOR_BYTES = 512;

  /**
   * An unsynced change.
   *
   * @param size the previous file length
   * @param before the overwritten bytes
   * @param after the new bytes; empty for a truncation
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Change(int at, int size, byte[] before, byte[] after) {}

  private byte[] bytes = new byte[0];
  private int size;
  private final List<Change> unsynced = new ArrayList<>();

  MemoryFile copy() {
    MemoryFile copy = new MemoryFile();
    copy.bytes = Arrays.copyOf(bytes, size);
    copy.size = size;
    return copy;
  }

  int size() {
    return size;
  }

  void read(int at, ByteBuffer into) throws IOException {
    if (at + into.remaining() > size) {
      throw new EOFException("the file ends at byte " + size);
    }
    into.put(bytes, at, into.remaining());
  }

  void write(int at, byte[] content) {
    int end = Math.min(size, at + content.length);
    unsynced.add(new Change(at, size, part(at, end), content));
    put(at, content, 0, content.length);
  }

  void truncate(int to) {
    if (to < size) {
      unsynced.add(new Change(to, size, part(to, size), new byte[0]));
      cut(to);
    }
  }

  void sync() {
    unsynced.clear();
  }

  void flip(int at, byte mask) {
    bytes[at] ^= mask;
  }

  void loseUnsynced() {
    rollBack();
    unsynced.clear();
  }

  private void rollBack() {
    for (Change change : unsynced.reversed()) {
      put(change.at, change.before, 0, change.before.length);
      cut(change.size);
    }
  }

  /** Rolls back to the synced state, then reapplies a random part of the changes. */
  void losePower(RandomGenerator random) {
    rollBack();
    int lastingCuts = random.nextInt(unsynced.size() + 1);
    TreeMap<Integer, Integer> lasting = new TreeMap<>();
    for (int i = 0; i < unsynced.size(); i++) {
      Change change = unsynced.get(i);
      if (change.after.length == 0 && i < lastingCuts) {
        cut(change.at);
      }
      int end = change.at + change.after.length;
      for (int from = change.at; from < end; ) {
        int sector = from / SECTOR_BYTES;
        int to = Math.min(end, (sector + 1) * SECTOR_BYTES);
        // Each sector keeps a prefix of its writes.
        if (i < lasting.computeIfAbsent(sector, s -> random.nextInt(unsynced.size() + 1))) {
          put(from, change.after, from - change.at, to - from);
        }
        from = to;
      }
    }
    unsynced.clear();
  }

  private byte[] part(int from, int to) {
    return from >= to ? new byte[0] : Arrays.copyOfRange(bytes, from, to);
  }

  private void put(int at, byte[] content, int from, int length) {
    if (at + length > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(at + length, bytes.length * 2));
    }
    System.arraycopy(content, from, bytes, at, length);
    size = Math.max(size, at + length);
  }

  /** Truncates and zeroes the remainder, in case the file grows again. */
  private void cut(int to) {
    if (to < size) {
      Arrays.fill(bytes, to, size, (byte) 0);
    }
    size = Math.min(size, to);
  }
}
