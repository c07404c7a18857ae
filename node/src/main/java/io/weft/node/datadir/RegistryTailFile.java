package io.weft.node.datadir;

import io.weft.linux.files.StateFiles;
import io.weft.overlay.agent.control.HostOptions.SavedRegistry;
import io.weft.overlay.agent.control.RegistryTail;
import io.weft.overlay.registry.Blob;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * The log entries after the replica's snapshot. A header holds the snapshot's index, the entries'
 * length and a checksum. It is rewritten once appended entries are synced, so a torn append lies
 * past that length and is not mistaken for corruption.
 */
final class RegistryTailFile {
  private static final int HEADER_BYTES = Long.BYTES + 2 * Integer.BYTES;
  private static final long UNKNOWN = -1;

  private final Path file;
  private long savedIndex = UNKNOWN;
  private int savedBytes;

  RegistryTailFile(Path file) {
    this.file = file;
  }

  /** Saves the log entries, which must extend those last saved for the same snapshot. */
  synchronized void save(long index, byte[] entries) throws IOException {
    boolean appends = savedIndex == index && file.toFile().length() == HEADER_BYTES + savedBytes;
    savedIndex = UNKNOWN; // in case this write fails
    byte[] header = header(index, entries);
    if (appends) {
      try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rwd")) {
        out.seek((long) HEADER_BYTES + savedBytes);
        out.write(entries, savedBytes, entries.length - savedBytes);
        out.seek(0);
        out.write(header);
      }
    } else {
      SecretFiles.write(
          file,
          ByteBuffer.allocate(HEADER_BYTES + entries.length).put(header).put(entries).array());
    }
    savedIndex = index;
    savedBytes = entries.length;
  }

  private static byte[] header(long index, byte[] entries) {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putLong(index).putInt(entries.length);
    int checksum = StateFiles.checksum(header.duplicate().flip(), ByteBuffer.wrap(entries));
    return header.putInt(checksum).array();
  }

  /**
   * Applies a file's entries to a snapshot, unless they follow another one.
   *
   * @throws IllegalArgumentException if the content is corrupt
   */
  static SavedRegistry replay(SavedRegistry base, byte[] content) {
    ByteBuffer header = ByteBuffer.wrap(Arrays.copyOf(content, HEADER_BYTES));
    long index = header.getLong();
    int length = header.getInt();
    if (length < 0 || length > content.length - HEADER_BYTES) {
      throw new IllegalArgumentException("the file is truncated");
    }
    byte[] entries = Arrays.copyOfRange(content, HEADER_BYTES, HEADER_BYTES + length);
    if (!Arrays.equals(header.array(), header(index, entries))) {
      throw new IllegalArgumentException("the checksum does not match");
    }
    return index == base.index() ? new RegistryTail(base, Blob.of(entries)).replay() : base;
  }
}
