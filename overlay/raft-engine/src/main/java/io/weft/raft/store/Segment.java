package io.weft.raft.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** One log file of consecutive entries. */
final class Segment implements AutoCloseable {
  private static final String PREFIX = "log-";

  /** Preallocation step, so that most syncs need not update the file's length. */
  private static final int GROWTH_BYTES = 64 << 10;

  private final Disk.OpenFile file;
  final String name;
  final long first;
  final long termBefore;

  /** Each record's offset, followed by the end offset. */
  private int[] starts = new int[64];

  private int count;
  private long lastTerm;
  private int fileBytes;

  /** The write buffer. */
  private ByteBuffer buffer = ByteBuffer.allocate(GROWTH_BYTES);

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

  /** Durably creates a segment. */
  static Segment create(Disk disk, long first, long termBefore) throws IOException {
    String name = PREFIX + "%019d".formatted(first);
    Disk.OpenFile file = disk.open(name);
    file.truncate(0);
    file.write(0, Layout.header(first, termBefore));
    file.sync();
    disk.sync();
    return new Segment(file, name, first, termBefore, Layout.HEADER_BYTES);
  }

  /** Whether the file is all zeros, as after a power loss during its creation. */
  static boolean isBlank(Disk disk, String name) throws IOException {
    byte[] bytes = disk.read(name);
    return Layout.isZero(ByteBuffer.wrap(bytes), 0, bytes.length);
  }

  /**
   * Loads a segment.
   *
   * @param last whether it is the newest, the only one in which a torn record is dropped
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

  /** The next index to append. */
  long next() {
    return first + count;
  }

  /** The last entry's term, or the preceding term if empty. */
  long lastTerm() {
    return lastTerm;
  }

  /** The offset after the last record. */
  int end() {
    return starts[count];
  }

  void append(Entry entry, long safe) throws IOException {
    int bytes = Layout.recordBytes(entry.content().length);
    if (buffer.remaining() < bytes) {
      write();
      if (buffer.capacity() < bytes) {
        buffer = ByteBuffer.allocate(bytes);
      }
    }
    Layout.put(buffer, entry, safe);
    count(bytes);
    lastTerm = entry.term();
  }

  /** Flushes the buffer without syncing. */
  private void write() throws IOException {
    if (buffer.position() == 0) {
      return;
    }
    int at = end() - buffer.position();
    if (end() > fileBytes) {
      int grown = end() / GROWTH_BYTES * GROWTH_BYTES + GROWTH_BYTES;
      ByteBuffer zeros = ByteBuffer.allocate(grown - end());
      file.write(end(), zeros);
      fileBytes = grown;
    }
    file.write(at, buffer.flip());
    buffer.clear();
  }

  void sync() throws IOException {
    write();
    file.sync();
  }

  Entry read(long index) throws IOException {
    int at = starts[(int) (index - first)];
    int end = starts[(int) (index - first) + 1];
    if (end > end() - buffer.position()) {
      write();
    }
    ByteBuffer record = ByteBuffer.allocate(end - at);
    file.read(at, record);
    if (Layout.whole(record, 0, index) == 0) {
      throw new IOException("cannot read entry " + index + " in " + name);
    }
    return Layout.entry(record);
  }

  /** Durably removes the entries after this index. */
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
