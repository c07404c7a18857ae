package io.weft.raft.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** One file of the log: entries that follow each other. */
final class Segment implements AutoCloseable {
  private static final String PREFIX = "log-";

  /** The file grows by so much at a time, so that most syncs need not write its length, too. */
  private static final int GROWTH_BYTES = 64 << 10;

  private final Disk.OpenFile file;
  final String name;
  final long first;
  final long termBefore;

  /** Where each record begins, and behind them where the next one will. */
  private int[] starts = new int[64];

  private int count;
  private long lastTerm;
  private int fileBytes;

  /** Records that are not in the file yet. */
  private ByteBuffer waiting = ByteBuffer.allocate(GROWTH_BYTES);

  private Segment(Disk.OpenFile file, String name, long first, long termBefore, int fileBytes) {
    this.file = file;
    this.name = name;
    this.first = first;
    this.termBefore = termBefore;
    this.lastTerm = termBefore;
    this.fileBytes = fileBytes;
    starts[0] = Layout.HEADER_BYTES;
  }

  static boolean isSegment(String name) {
    return name.startsWith(PREFIX);
  }

  /** Makes the file for this entry and those that follow; it is on disk when this returns. */
  static Segment create(Disk disk, long first, long termBefore) throws IOException {
    String name = PREFIX + "%019d".formatted(first);
    Disk.OpenFile file = disk.open(name);
    file.truncate(0);
    file.write(0, Layout.header(first, termBefore));
    file.sync();
    disk.sync();
    return new Segment(file, name, first, termBefore, Layout.HEADER_BYTES);
  }

  /** Whether the power failed as the file was made: it has nothing in it. */
  static boolean isBlank(Disk disk, String name) throws IOException {
    byte[] bytes = disk.read(name);
    return Layout.isZero(ByteBuffer.wrap(bytes), 0, bytes.length);
  }

  /**
   * Reads a file that is there.
   *
   * @param last whether no file follows; only there a record may have been cut off, and is removed
   */
  static Segment load(Disk disk, String name, boolean last) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(disk.read(name));
    if (!Layout.hasHeader(bytes)) {
      throw new DamagedException(disk, name, 0);
    }
    Segment segment =
        new Segment(
            disk.open(name), name, Layout.first(bytes), Layout.termBefore(bytes), bytes.limit());
    int length;
    while ((length = Layout.whole(bytes, segment.end(), segment.next())) > 0) {
      segment.lastTerm = bytes.getLong(segment.end() + Long.BYTES);
      segment.count(length);
    }
    if (!Layout.isZero(bytes, segment.end(), bytes.limit())) {
      if (!last || !Layout.wasCutOff(bytes, segment.end(), segment.next())) {
        segment.close();
        throw new DamagedException(disk, name, segment.end());
      }
      segment.cut(segment.end());
    }
    return segment;
  }

  private void count(int recordBytes) {
    if (count + 2 > starts.length) {
      starts = Arrays.copyOf(starts, starts.length * 2);
    }
    starts[count + 1] = starts[count] + recordBytes;
    count++;
  }

  /** The index of the entry that would be next. */
  long next() {
    return first + count;
  }

  /** The term of the last entry here, or of the one before the first. */
  long lastTerm() {
    return lastTerm;
  }

  /** How long all records are, with the header. */
  int end() {
    return starts[count];
  }

  void append(Entry entry, long safe) throws IOException {
    int bytes = Layout.recordBytes(entry.content().length);
    if (waiting.remaining() < bytes) {
      write();
      if (waiting.capacity() < bytes) {
        waiting = ByteBuffer.allocate(bytes);
      }
    }
    Layout.put(waiting, entry, safe);
    count(bytes);
    lastTerm = entry.term();
  }

  /** Brings what waits into the file, but not yet safely onto the disk. */
  private void write() throws IOException {
    if (waiting.position() == 0) {
      return;
    }
    int at = end() - waiting.position();
    if (end() > fileBytes) {
      int grown = end() / GROWTH_BYTES * GROWTH_BYTES + GROWTH_BYTES;
      ByteBuffer zeros = ByteBuffer.allocate(grown - end());
      file.write(end(), zeros);
      fileBytes = grown;
    }
    file.write(at, waiting.flip());
    waiting.clear();
  }

  void sync() throws IOException {
    write();
    file.sync();
  }

  Entry read(long index) throws IOException {
    int at = starts[(int) (index - first)];
    int end = starts[(int) (index - first) + 1];
    if (end > end() - waiting.position()) {
      write();
    }
    ByteBuffer record = ByteBuffer.allocate(end - at);
    file.read(at, record);
    if (Layout.whole(record, 0, index) == 0) {
      throw new IOException("cannot read entry " + index + " in " + name);
    }
    return Layout.entry(record);
  }

  /** Removes all behind this entry; it cannot return once this returns. */
  void truncate(long index) throws IOException {
    write();
    count = (int) (index + 1 - first);
    lastTerm = count == 0 ? termBefore : read(index).term();
    cut(end());
  }

  private void cut(int at) throws IOException {
    file.truncate(at);
    file.sync();
    fileBytes = at;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
