package io.weft.raft.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A segmented log without gaps. Appends are durable after {@link #sync}, and truncations
 * immediately. After an I/O error it rejects all writes, since the disk's state is unknown.
 */
public final class EntryLog implements AutoCloseable {
  private final Disk disk;
  private final int segmentBytes;
  private final List<Segment> segments = new ArrayList<>();
  private final SafeMark mark;
  private long syncedIndex;
  private @Nullable IOException failure;

  private EntryLog(Disk disk, int segmentBytes, SafeMark mark) {
    this.mark = mark;
    this.disk = disk;
    this.segmentBytes = segmentBytes;
  }

  /**
   * Opens or creates the log, dropping a torn last write.
   *
   * @param segmentBytes the size at which a new segment starts
   * @throws DamagedException on any other corruption
   */
  static EntryLog open(Disk disk, int segmentBytes) throws IOException {
    List<String> names = new ArrayList<>(disk.list().stream().filter(Segment::isSegment).toList());
    String newest = names.isEmpty() ? "" : names.getLast();
    if (!names.isEmpty() && Segment.isBlank(disk, newest)) {
      disk.delete(names.removeLast()); // power was lost at creation; earlier segments are synced
      disk.sync(); // if it reappeared, it would imply that later appends were synced
    }
    EntryLog log = new EntryLog(disk, segmentBytes, SafeMark.open(disk));
    try {
      for (String name : names) {
        log.add(Segment.load(disk, name, name.equals(newest)));
      }
      if (names.isEmpty()) {
        log.segments.add(Segment.create(disk, 1, 0));
      }
      log.checkEnd();
      log.last().sync(); // the writer may have crashed before syncing
      log.mark.raise(log.lastIndex());
    } catch (IOException e) {
      log.close();
      throw e;
    }
    log.syncedIndex = log.lastIndex();
    return log;
  }

  private void add(Segment segment) throws DamagedException {
    if (!segments.isEmpty() && last().next() != segment.first) {
      throw new DamagedException(
          disk,
          last().name,
          "is damaged: it ends before entry %d, and the next file begins at entry %d"
              .formatted(last().next(), segment.first));
    }
    segments.add(segment);
  }

  private void checkEnd() throws DamagedException {
    if (lastIndex() < mark.index()) {
      throw new DamagedException(
          disk,
          last().name,
          ("is damaged at byte %d, or a file is missing: the log ends at entry %d, but previously"
                  + " reached entry %d")
              .formatted(last().end(), lastIndex(), mark.index()));
    }
  }

  private Segment last() {
    return segments.getLast();
  }

  /** The index before the first retained entry. */
  public long baseIndex() {
    return segments.getFirst().first - 1;
  }

  /** The index of the last entry, or {@link #baseIndex} when there is none. */
  public long lastIndex() {
    return last().next() - 1;
  }

  /** The last entry's term, even if it was compacted. */
  public long lastTerm() {
    return last().lastTerm();
  }

  /** The term of an entry from {@link #baseIndex} on. */
  public long term(long index) throws IOException {
    return index == baseIndex() ? segments.getFirst().termBefore : read(index).term();
  }

  public Entry read(long index) throws IOException {
    if (index <= baseIndex() || index > lastIndex()) {
      throw new IllegalArgumentException(
          "entry %d is outside the log range %d to %d"
              .formatted(index, baseIndex() + 1, lastIndex()));
    }
    return segments.get(segmentOf(index)).read(index);
  }

  private int segmentOf(long index) {
    int found = segments.size() - 1;
    while (segments.get(found).first > index) {
      found--;
    }
    return found;
  }

  /** Returns the new entry's index. */
  public long append(long term, byte[] content) throws IOException {
    Entry entry = new Entry(lastIndex() + 1, term, content);
    guarded(() -> {
      if (last().end() >= segmentBytes) {
        last().sync();
        segments.add(Segment.create(disk, entry.index(), last().lastTerm()));
        syncedIndex = lastIndex();
      }
      last().append(entry, syncedIndex);
    });
    return entry.index();
  }

  /** Makes all appends durable. */
  public void sync() throws IOException {
    if (syncedIndex < lastIndex()) {
      guarded(() -> {
        last().sync();
        syncedIndex = lastIndex();
        mark.raise(syncedIndex);
      });
    }
  }

  /** Removes the entries after an index, which must be at least {@link #baseIndex}. */
  public void truncate(long index) throws IOException {
    if (index < baseIndex()) {
      throw new IllegalArgumentException("entry " + index + " was compacted away");
    }
    if (index >= lastIndex()) {
      return;
    }
    guarded(() -> {
      mark.lower(index);
      while (last().first > index && segments.size() > 1) {
        drop(segments.size() - 1);
      }
      last().truncate(index);
      syncedIndex = lastIndex();
    });
  }

  /** Removes all entries, and continues after a snapshot's last one. */
  void beginAfter(long index, long term) throws IOException {
    guarded(() -> {
      mark.lower(0);
      while (!segments.isEmpty()) {
        drop(segments.size() - 1);
      }
      segments.add(Segment.create(disk, index + 1, term));
      syncedIndex = index;
    });
  }

  /** The base index after compacting up to this entry. */
  public long baseAfterCompacting(long index) {
    return index <= baseIndex() ? baseIndex() : segments.get(segmentOf(index)).first - 1;
  }

  /** Removes the segments entirely before this index, which a snapshot must cover. */
  public void compact(long index) throws IOException {
    long base = baseAfterCompacting(index);
    while (baseIndex() < base) {
      guarded(() -> drop(0));
    }
  }

  /** Deletes a segment and syncs the deletion, so that a power loss cannot leave a gap. */
  private void drop(int which) throws IOException {
    try (Segment dropped = segments.remove(which)) {
      disk.delete(dropped.name);
    }
    disk.sync();
  }

  private interface Step {
    void run() throws IOException;
  }

  private void guarded(Step step) throws IOException {
    if (failure != null) {
      throw new IOException("the log is unusable after an earlier failure", failure);
    }
    try {
      step.run();
    } catch (IOException e) {
      failure = e;
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    mark.close();
    for (Segment segment : segments) {
      segment.close();
    }
  }
}
