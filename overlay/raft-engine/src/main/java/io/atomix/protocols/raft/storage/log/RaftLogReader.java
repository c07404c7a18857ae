package io.atomix.protocols.raft.storage.log;

import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.Indexed;
import io.atomix.storage.journal.JournalReader;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** A log cursor. If its position is compacted, it moves to the first remaining entry. */
public final class RaftLogReader implements JournalReader<RaftLogEntry> {
  private final RaftLog log;
  private final boolean onlyCommitted;
  private long next;

  RaftLogReader(RaftLog log, long next, boolean onlyCommitted) {
    this.log = log;
    this.next = next;
    this.onlyCommitted = onlyCommitted;
  }

  @Override
  public long getFirstIndex() {
    return log.base() + 1;
  }

  @Override
  public long getNextIndex() {
    // Entries may also have been truncated.
    next = Math.clamp(next, log.base() + 1, log.last() + 1);
    return next;
  }

  @Override
  public long getCurrentIndex() {
    return getNextIndex() - 1;
  }

  /** The entry before the next one; null before the very first. */
  @Override
  public @Nullable Indexed<RaftLogEntry> getCurrentEntry() {
    long current = getCurrentIndex();
    return current == 0 ? null : log.read(current);
  }

  @Override
  public boolean hasNext() {
    return getNextIndex() <= (onlyCommitted ? log.committed() : log.last());
  }

  @Override
  public Indexed<RaftLogEntry> next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return log.read(next++);
  }

  @Override
  public void reset() {
    next = 1;
  }

  @Override
  public void reset(long index) {
    next = index;
  }

  @Override
  public void close() {}
}
