package io.atomix.protocols.raft.storage.log;

import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.Indexed;
import io.atomix.storage.journal.JournalReader;
import io.weft.raft.EntryCodec;
import io.weft.raft.store.Entry;
import io.weft.raft.store.EntryLog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Adapts {@link EntryLog} to Atomix's entry types. */
public final class RaftLog implements AutoCloseable {
  /** Size of the cache of recently appended entries. */
  private static final int RECENT = 1 << 10;

  /** Larger entries are not cached. */
  private static final int MAX_RECENT_BYTES = 4 << 10;

  private final EntryLog log;
  private final EntryCodec codec;
  private final RaftLogWriter writer;

  @SuppressWarnings({"unchecked", "rawtypes"}) // there are no arrays of a generic type
  private final @Nullable Indexed<RaftLogEntry>[] recent = new Indexed[RECENT];

  private long committed;

  public RaftLog(EntryLog log, EntryCodec codec) {
    this.log = log;
    this.codec = codec;
    this.writer = new RaftLogWriter(this);
  }

  public RaftLogWriter writer() {
    return writer;
  }

  /** Opens a reader positioned at this index. */
  public RaftLogReader openReader(long index, JournalReader.Mode mode) {
    return new RaftLogReader(this, index, mode == JournalReader.Mode.COMMITS);
  }

  /** Whether compacting up to this entry would remove anything. */
  public boolean isCompactable(long index) {
    return log.baseAfterCompacting(index) > log.baseIndex();
  }

  /** The first entry that would remain after compaction. */
  public long getCompactableIndex(long index) {
    return log.baseAfterCompacting(index) + 1;
  }

  /** Removes files whose entries are all before this one. */
  public void compact(long index) {
    try {
      log.compact(index);
    } catch (IOException e) {
      throw RaftStorage.failed(e);
    }
  }

  long base() {
    return log.baseIndex();
  }

  long last() {
    return log.lastIndex();
  }

  /** Whether the index is committed and not below the log's base. */
  public boolean hasCommitted(long index) {
    return index >= base() && index <= committed();
  }

  /** The known commit index. */
  public long committed() {
    return Math.max(base(), committed);
  }

  /** Reads an entry. For the compacted base index, returns an empty entry with its term. */
  public Indexed<RaftLogEntry> read(long index) {
    try {
      if (index == base()) {
        return new Indexed<>(index, new InitializeEntry(log.term(index), 0), 0);
      }
      Indexed<RaftLogEntry> known = recent[(int) (index % RECENT)];
      if (known != null && known.index() == index) {
        return known;
      }
      Entry entry = log.read(index);
      return new Indexed<>(
          index, (RaftLogEntry) codec.decode(entry.content()), entry.content().length);
    } catch (IOException e) {
      throw RaftStorage.failed(e);
    }
  }

  Indexed<RaftLogEntry> append(RaftLogEntry entry) {
    byte[] content = codec.serialize(entry);
    try {
      long index = log.append(entry.term(), content);
      Indexed<RaftLogEntry> appended = new Indexed<>(index, entry, content.length);
      recent[(int) (index % RECENT)] = content.length > MAX_RECENT_BYTES ? null : appended;
      return appended;
    } catch (IOException e) {
      throw RaftStorage.failed(e);
    }
  }

  void truncate(long index) {
    java.util.Arrays.fill(recent, null);
    try {
      log.truncate(Math.max(index, base())); // Atomix may know of no commit yet
    } catch (IOException e) {
      throw RaftStorage.failed(e);
    }
  }

  void commit(long index) {
    committed = Math.max(committed, index);
    sync();
  }

  void sync() {
    try {
      log.sync();
    } catch (IOException e) {
      throw RaftStorage.failed(e);
    }
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
