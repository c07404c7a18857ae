package io.weft.overlay.registry.atomix;

import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.weft.raft.store.DamagedException;
import io.weft.raft.store.Disk;
import io.weft.raft.store.Entry;
import io.weft.raft.store.RaftStore;
import io.weft.raft.store.StateSnapshot;
import io.weft.raft.store.Vote;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Migrates a directory from Atomix's storage format. The old files are deleted only once the new
 * ones are complete and synced.
 */
final class AtomixFiles {
  private static final String PREFIX = RegistryType.SERVICE;
  private static final String META = PREFIX + ".meta";
  private static final String MEMBERS = PREFIX + ".conf";
  private static final String LOCK = "." + PREFIX + ".lock";

  /** The header size of both log segments and snapshots. */
  private static final int HEADER_BYTES = 64;

  private static final int ENTRY_HEAD_BYTES = 2 * Integer.BYTES;

  private final Disk disk;
  private final LogCodec codec = new LogCodec();
  private final List<Entry> entries = new ArrayList<>();

  private AtomixFiles(Disk disk) {
    this.disk = disk;
  }

  /**
   * Does nothing unless the directory has the old format.
   *
   * @throws DamagedException if acknowledged entries may be missing
   */
  static void migrate(Disk disk, int segmentBytes) throws IOException {
    if (!RaftStore.exists(disk) && disk.list().contains(META)) {
      new AtomixFiles(disk).rewrite(segmentBytes);
    }
    if (RaftStore.exists(disk)) {
      for (String name : disk.list()) {
        if (name.startsWith(PREFIX) || name.equals(LOCK)) {
          disk.delete(name);
        }
      }
    }
  }

  private void rewrite(int segmentBytes) throws IOException {
    readLog();
    Saved saved = readSnapshot();
    long begins = entries.isEmpty() ? 1 : entries.getFirst().index();
    if (begins > saved.index() + 1) {
      throw new DamagedException(
          disk,
          PREFIX + ".snapshot",
          "is missing: the log begins at entry %d only".formatted(begins));
    }
    StateSnapshot snapshot = saved.index() == 0 ? null : withTerm(saved);
    // The term before the first entry is unknown. The first entry's term is a safe substitute: it
    // is an upper bound, and that term's leader cannot have had a different entry there.
    long termBefore = entries.isEmpty() ? 0 : entries.getFirst().term();
    RaftStore.write(disk, segmentBytes, readVote(), readMembers(), snapshot, termBefore, entries);
  }

  /** A segment file; {@code first} is the index of its first entry. */
  private record Segment(String name, long number, long first, ByteBuffer bytes) {}

  private void readLog() throws IOException {
    List<Segment> segments = new ArrayList<>();
    for (String name : disk.list()) {
      if (name.startsWith(PREFIX) && name.endsWith(".log")) {
        ByteBuffer bytes = ByteBuffer.wrap(disk.read(name));
        if (bytes.limit() >= HEADER_BYTES && bytes.getLong(4) != 0) { // blank after a power loss
          segments.add(new Segment(name, bytes.getLong(4), bytes.getLong(12), bytes));
        }
      }
    }
    segments.sort(Comparator.comparingLong(Segment::number));
    for (Segment segment : segments) {
      if (segment.number() < 1 || segment.first() < 1) {
        throw new DamagedException(disk, segment.name(), 0);
      }
      long next = entries.isEmpty() ? segment.first() : entries.getLast().index() + 1;
      if (segment.first() != next) {
        throw new DamagedException(
            disk,
            segment.name(),
            "begins at entry %d, and the file before is damaged: it ends before entry %d"
                .formatted(segment.first(), next));
      }
      readEntries(segment);
    }
  }

  /** Only the last entry can be torn; an invalid entry followed by valid ones is corruption. */
  private void readEntries(Segment segment) throws IOException {
    ByteBuffer bytes = segment.bytes();
    int at = HEADER_BYTES;
    for (long index = segment.first(); isValid(bytes, at); index++) {
      byte[] content = new byte[bytes.getInt(at)];
      bytes.get(at + ENTRY_HEAD_BYTES, content);
      entries.add(new Entry(index, ((RaftLogEntry) codec.decode(content)).term(), content));
      at += ENTRY_HEAD_BYTES + content.length;
    }
    int last = bytes.limit() - 1;
    while (last > at && bytes.get(last) == 0) {
      last--;
    }
    for (int later = at + 1; later + ENTRY_HEAD_BYTES <= last; later++) {
      if (isValid(bytes, later)) {
        throw new DamagedException(disk, segment.name(), at);
      }
    }
  }

  private static boolean isValid(ByteBuffer bytes, int at) {
    if (at + ENTRY_HEAD_BYTES > bytes.limit()) {
      return false;
    }
    int length = bytes.getInt(at);
    if (length <= 0
        || length > LogCodec.MAX_ENTRY_BYTES
        || length > bytes.limit() - at - ENTRY_HEAD_BYTES) {
      return false;
    }
    CRC32 crc = new CRC32();
    crc.update(bytes.slice(at + ENTRY_HEAD_BYTES, length));
    return (int) crc.getValue() == bytes.getInt(at + Integer.BYTES);
  }

  /** An Atomix snapshot, which has no term; index 0 means none. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Saved(String name, long index, byte[] state) {}

  private Saved readSnapshot() throws IOException {
    Saved latest = new Saved("", 0, new byte[0]);
    for (String name : disk.list()) {
      if (name.startsWith(PREFIX) && name.endsWith(".snapshot")) {
        ByteBuffer bytes = ByteBuffer.wrap(disk.read(name));
        boolean complete = bytes.limit() > HEADER_BYTES && bytes.get(20) == 1;
        if (complete && bytes.getLong(0) > latest.index()) {
          byte[] state = new byte[bytes.getInt(HEADER_BYTES)];
          bytes.get(HEADER_BYTES + Integer.BYTES, state);
          latest = new Saved(name, bytes.getLong(0), state);
        }
      }
    }
    return latest;
  }

  private StateSnapshot withTerm(Saved saved) throws DamagedException {
    // Falls back to the next entry's term, as in rewrite().
    for (Entry entry : entries) {
      if (entry.index() >= saved.index()) {
        return new StateSnapshot(saved.index(), entry.term(), saved.state());
      }
    }
    throw new DamagedException(
        disk, saved.name(), "ends at entry %d, and the log before that".formatted(saved.index()));
  }

  private Vote readVote() throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(disk.list().contains(META) ? disk.read(META) : new byte[0]);
    if (bytes.limit() < Long.BYTES + 1) {
      throw new DamagedException(disk, META, bytes.limit());
    }
    long term = bytes.getLong();
    if (bytes.get() == 0) {
      return new Vote(term, null);
    }
    byte[] candidate = new byte[Short.toUnsignedInt(bytes.getShort())];
    bytes.get(candidate);
    return new Vote(term, new String(candidate, StandardCharsets.UTF_8));
  }

  private byte @Nullable [] readMembers() throws IOException {
    if (!disk.list().contains(MEMBERS)) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.wrap(disk.read(MEMBERS));
    if (bytes.limit() <= 1 + Integer.BYTES || bytes.get() != 1) {
      return null;
    }
    byte[] members = new byte[bytes.getInt()];
    bytes.get(members);
    return members;
  }
}
