package io.weft.raft.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * How far the log was safe, in a file beside it: a log that has lost its end, or its newest file,
 * looks like a shorter one by itself. Index (8 bytes) and CRC-32C of it (4).
 *
 * <p>It may say less than is true, never more. So it is raised without waiting for the disk, and
 * one that is missing or cannot be read says nothing.
 */
final class SafeMark implements AutoCloseable {
  static final String NAME = "safe";

  private static final int BYTES = Long.BYTES + Integer.BYTES;

  private final Disk.OpenFile file;
  private long index;

  private SafeMark(Disk.OpenFile file, long index) {
    this.file = file;
    this.index = index;
  }

  static SafeMark open(Disk disk) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(disk.list().contains(NAME) ? disk.read(NAME) : new byte[0]);
    boolean legible = bytes.limit() == BYTES && bytes.equals(encode(bytes.getLong(0)));
    return new SafeMark(disk.open(NAME), legible ? bytes.getLong(0) : 0);
  }

  long index() {
    return index;
  }

  /** The log is safe up to this entry. */
  void raise(long safe) throws IOException {
    file.write(0, encode(safe));
    index = safe;
  }

  /** What is behind this entry is about to be removed; on disk when this returns. */
  void lower(long kept) throws IOException {
    index = Math.min(index, kept);
    file.write(0, encode(index));
    file.sync();
  }

  private static ByteBuffer encode(long index) {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(index);
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), 0, Long.BYTES);
    return bytes.putInt((int) crc.getValue()).flip();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
