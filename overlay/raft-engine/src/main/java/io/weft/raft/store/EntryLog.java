package io.weft.raft.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log: entries that follow each other without a gap, in several files. What was appended is
 * safe from a power cut once {@link #sync} has returned; what was truncated never returns. After
 * any failure nothing is taken any more, for nobody knows then what is on the disk.
 */
public final class EntryLog implements AutoCloseable {
  private final Disk disk;
  private final int segmentBytes;
  private final List<Segment> segments = new ArrayList<>();
  private final SafeMark mark;
  private long safe;
  private @Nullable IOException failure;

  private EntryLog(Disk disk, int segmentBytes, SafeMark mark) {
    this.mark = mark;
    this.disk = disk;
    this.segmentBytes = segmentBytes;
  }

  /**
   * Opens the log, or begins one. A last write that the power cut off is removed.
   *
   * @param segmentBytes a file that is so long is followed by another
   * @throws DamagedException when anything else is not as it was written
   */
  static EntryLog open(Disk disk, int segmentBytes) throws IOException {
    List<String> names = new ArrayList<>(disk.list().stream().filter(Segment::isSegment).toList());
    String newest = names.isEmpty() ? "" : names.getLast();
    if (!names.isEmpty() && Segment.isBlank(disk, newest)) {
      disk.delete(names.removeLast()); // the power failed as it was made, and all before is safe
      disk.sync(); // it would say so again when that holds no more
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
      log.last().sync(); // whoever wrote it may have been killed before that
      log.mark.raise(log.lastIndex());
    } catch (IOException e) {
      log.close();
      throw e;
    }
    log.safe = log.lastIndex();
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

  /** The index before the first entry: what is up to it was compacted away, or never there. */
  public long baseIndex() {
    return segments.getFirst().first - 1;
  }

  /** The index of the last entry, or {@link #baseIndex} when there is none. */
  public long lastIndex() {
    return last().next() - 1;
  }

  /** The term of the last entry; after compaction that of the entry before the first, too. */
  public long lastTerm() {
    return last().lastTerm();
  }

  /** The term of an entry from {@link #baseIndex} on. */
  public long term(long index) throws IOException {
    return index == baseIndex() ? segments.getFirst().termBefore : read(index).term();
  }

  /** An entry that is in the log. */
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

  /** Appends an entry; answers its index. */
  public long append(long term, byte[] content) throws IOException {
    Entry entry = new Entry(lastIndex() + 1, term, content);
    trying(
        () -> {
          if (last().end() >= segmentBytes) {
            last().sync();
            segments.add(Segment.create(disk, entry.index(), last().lastTerm()));
            safe = lastIndex();
          }
          last().append(entry, safe);
        });
    return entry.index();
  }

  /** All that was appended is safe when this returns. */
  public void sync() throws IOException {
    if (safe < lastIndex()) {
      trying(
          () -> {
            last().sync();
            safe = lastIndex();
            mark.raise(safe);
          });
    }
  }

  /** Removes all entries behind this one, which is not before {@link #baseIndex}. */
  public void truncate(long index) throws IOException {
    if (index < baseIndex()) {
      throw new IllegalArgumentException("entry " + index + " was compacted away");
    }
    if (index >= lastIndex()) {
      return;
    }
    trying(
        () -> {
          mark.lower(index);
          while (last().first > index && segments.size() > 1) {
            drop(segments.size() - 1);
          }
          last().truncate(index);
          safe = lastIndex();
        });
  }

  /** Removes all entries; the next one follows the given one, which is in a snapshot. */
  void beginAfter(long index, long term) throws IOException {
    trying(
        () -> {
          mark.lower(0);
          while (!segments.isEmpty()) {
            drop(segments.size() - 1);
          }
          segments.add(Segment.create(disk, index + 1, term));
          safe = index;
        });
  }

  /** The base index after compacting up to this entry. */
  public long baseAfterCompacting(long index) {
    return index <= baseIndex() ? baseIndex() : segments.get(segmentOf(index)).first - 1;
  }

  /** Removes the files in which all entries are before this one, which is in a snapshot. */
  public void compact(long index) throws IOException {
    long base = baseAfterCompacting(index);
    while (baseIndex() < base) {
      trying(() -> drop(0));
    }
  }

  /** One file at a time, and safely: a power cut must leave no gap. */
  private void drop(int which) throws IOException {
    try (Segment dropped = segments.remove(which)) {
      disk.delete(dropped.name);
    }
    disk.sync();
  }

  private interface Step {
    void run() throws IOException;
  }

  private void trying(Step step) throws IOException {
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
