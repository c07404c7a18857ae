package com.example.store;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.zip.CRC32C;

/** One host's copy of the data, in an append-only log. Each record has a length and a checksum. */
public final class Replica implements Closeable {
  private static final int HEADER_BYTES = 2 * Integer.BYTES;

  private final Map<String, Entry> entries = new HashMap<>();
  private final FileChannel log;
  private final boolean syncsEachWrite;

  private Replica(Path directory, boolean syncsEachWrite) throws IOException {
    this.syncsEachWrite = syncsEachWrite;
    Path file = directory.resolve("store.log");
    log = FileChannel.open(file, CREATE, APPEND);
    log.truncate(replay(ByteBuffer.wrap(Files.readAllBytes(file))));
    log.force(true);
    try (FileChannel parent = FileChannel.open(directory)) {
      parent.force(true);
    }
  }

  /** The bug: a write is acknowledged up to five seconds before it is durable. */
  public static Replica syncingPeriodically(Path directory, ScheduledExecutorService scheduler)
      throws IOException {
    Replica replica = new Replica(directory, false);
    var unused = scheduler.scheduleAtFixedRate(replica::sync, 5, 5, SECONDS);
    return replica;
  }

  /** The fix: a write is durable before it is acknowledged. */
  public static Replica syncingEachWrite(Path directory) throws IOException {
    return new Replica(directory, true);
  }

  /** Loads the records before the first torn one, and returns their size. */
  private int replay(ByteBuffer bytes) {
    int intact = 0;
    while (bytes.remaining() >= HEADER_BYTES) {
      int length = bytes.getInt();
      int checksum = bytes.getInt();
      if (length <= 0 || length > bytes.remaining()) {
        break;
      }
      byte[] record = new byte[length];
      bytes.get(record);
      if (checksum(record) != checksum) {
        break;
      }
      Entry entry = Entry.decode(record);
      entries.put(entry.key(), entry);
      intact = bytes.position();
    }
    return intact;
  }

  synchronized Entry read(String key) {
    return entries.getOrDefault(key, new Entry(key, 0, ""));
  }

  /** Stores the entry unless a newer one is stored, and returns the newer of the two. */
  synchronized Entry write(Entry entry) {
    if (Entry.ORDER.compare(entry, read(entry.key())) > 0) {
      append(entry.encode());
      if (syncsEachWrite) {
        sync();
      }
      entries.put(entry.key(), entry);
    }
    return read(entry.key());
  }

  private void append(byte[] record) {
    ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + record.length);
    bytes.putInt(record.length).putInt(checksum(record)).put(record).flip();
    try {
      while (bytes.hasRemaining()) {
        log.write(bytes);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void sync() {
    try {
      log.force(false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int checksum(byte[] record) {
    CRC32C crc = new CRC32C();
    crc.update(record);
    return (int) crc.getValue();
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
