package io.weft.raft.store;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All that a Raft server keeps: the files {@code vote}, {@code members}, {@code snapshot}, {@code
 * log-…}, {@code safe} and, where it had a log before this one, {@code forgotten}. For one thread.
 * Whatever is saved is safe from a power cut when the call returns; of the log, what {@link
 * EntryLog#sync} has seen.
 */
public final class RaftStore implements AutoCloseable {
  /** The file whose presence says that there is a store. */
  public static final String VOTE = "vote";

  /** The file that says how far the logs went that were here before. */
  public static final String FORGOTTEN = "forgotten";

  static final String MEMBERS = "members";
  static final String SNAPSHOT = "snapshot";

  private final Disk disk;
  private final EntryLog log;
  private final Forgotten forgotten;
  private Vote vote;
  private byte @Nullable [] members;
  private @Nullable StateSnapshot snapshot;

  private RaftStore(
      Disk disk,
      EntryLog log,
      Forgotten forgotten,
      Vote vote,
      byte @Nullable [] members,
      @Nullable StateSnapshot snapshot) {
    this.disk = disk;
    this.log = log;
    this.forgotten = forgotten;
    this.vote = vote;
    this.members = members;
    this.snapshot = snapshot;
  }

  /** The latest vote, of a store that need not be there or whole otherwise. */
  public static Vote savedVote(Disk disk) throws IOException {
    return Sealed.read(disk, VOTE).map(Vote::decode).orElse(Vote.NONE);
  }

  /** Saves a vote for a store that is not open. */
  public static void replaceVote(Disk disk, Vote vote) throws IOException {
    Sealed.write(disk, VOTE, vote.encode());
  }

  /**
   * Keeps how far a log went that is about to be forgotten; on disk when this returns. What was
   * kept before stays if it went further.
   */
  public static void keepForgotten(Disk disk, Forgotten log) throws IOException {
    Forgotten before;
    try {
      before = savedForgotten(disk);
    } catch (DamagedException e) {
      before = Forgotten.NOTHING; // whoever counted on it has taken this server out since
    }
    Forgotten both = before.and(log);
    if (!both.equals(before)) {
      Sealed.write(disk, FORGOTTEN, both.encode());
    }
  }

  private static Forgotten savedForgotten(Disk disk) throws IOException {
    return Sealed.read(disk, FORGOTTEN).map(Forgotten::decode).orElse(Forgotten.NOTHING);
  }

  /** Whether this directory holds a store, however young or damaged. */
  public static boolean exists(Disk disk) throws IOException {
    return disk.list().contains(VOTE);
  }

  /**
   * Opens what is there, or begins anew where nothing is.
   *
   * @throws DamagedException when it is not what was saved
   */
  public static RaftStore open(Disk disk, int segmentBytes) throws IOException {
    disk.sync(); // whoever renamed files may have been killed before that
    for (String name : disk.list()) {
      if (name.endsWith(Disk.UNFINISHED)) {
        disk.delete(name);
      }
    }
    Optional<Vote> vote = Sealed.read(disk, VOTE).map(Vote::decode);
    byte[] members = Sealed.read(disk, MEMBERS).orElse(null);
    StateSnapshot snapshot = Sealed.read(disk, SNAPSHOT).map(StateSnapshot::decode).orElse(null);
    if (vote.isPresent()
        && snapshot == null
        && disk.list().stream().noneMatch(Segment::isSegment)) {
      throw new DamagedException(disk, VOTE, "exists, but the log is missing");
    }
    Forgotten forgotten = savedForgotten(disk);
    EntryLog log = EntryLog.open(disk, segmentBytes);
    try {
      RaftStore store =
          new RaftStore(disk, log, forgotten, vote.orElse(Vote.NONE), members, snapshot);
      store.check();
      store.followSnapshot();
      if (vote.isEmpty()) {
        store.saveVote(Vote.NONE); // the sign that there is a store
      }
      return store;
    } catch (IOException e) {
      log.close();
      throw e;
    }
  }

  /**
   * Writes a store with all that another kind of store kept, or only a vote. Until all of it is
   * safe on the disk there {@linkplain #exists is none}, or only the vote, and this can be done
   * again.
   *
   * @param termBefore the term of the entry before the first
   */
  public static void write(
      Disk disk,
      int segmentBytes,
      Vote vote,
      byte @Nullable [] members,
      @Nullable StateSnapshot snapshot,
      long termBefore,
      List<Entry> entries)
      throws IOException {
    for (String name : disk.list()) {
      if (List.of(MEMBERS, SNAPSHOT, SafeMark.NAME).contains(name) || Segment.isSegment(name)) {
        disk.delete(name);
      }
    }
    disk.sync();
    if (members != null) {
      Sealed.write(disk, MEMBERS, members);
    }
    if (snapshot != null) {
      Sealed.write(disk, SNAPSHOT, snapshot.encode());
    }
    try (EntryLog log = EntryLog.open(disk, segmentBytes)) {
      if (!entries.isEmpty() && entries.getFirst().index() > 1) {
        log.beginAfter(entries.getFirst().index() - 1, termBefore);
      }
      for (Entry entry : entries) {
        log.append(entry.term(), entry.content());
      }
      log.sync();
    }
    replaceVote(disk, vote);
  }

  /** That no file is missing, or older than the others. */
  private void check() throws IOException {
    long begins = snapshot == null ? 0 : snapshot.index();
    if (log.baseIndex() > begins) {
      throw new DamagedException(
          disk,
          SNAPSHOT,
          "is damaged or missing: it ends at entry %d, and the log begins at entry %d"
              .formatted(begins, log.baseIndex() + 1));
    }
    if (log.lastTerm() > vote.term()) {
      throw new DamagedException(
          disk,
          VOTE,
          "is damaged or missing: it has term %d, but the log has term %d"
              .formatted(vote.term(), log.lastTerm()));
    }
  }

  /** The log. */
  public EntryLog log() {
    return log;
  }

  /** How far the logs went that this server had before this one. */
  public Forgotten forgotten() {
    return forgotten;
  }

  /** The latest term, and the vote in it. */
  public Vote vote() {
    return vote;
  }

  /** Saves a vote; must return before anybody is told of it. */
  public void saveVote(Vote made) throws IOException {
    Sealed.write(disk, VOTE, made.encode());
    vote = made;
  }

  /** The members as they were saved last, in the engine's own form. */
  public Optional<byte[]> members() {
    return Optional.ofNullable(members);
  }

  /** Saves the members. */
  public void saveMembers(byte[] encoded) throws IOException {
    Sealed.write(disk, MEMBERS, encoded);
    members = encoded;
  }

  /** The latest snapshot. */
  public Optional<StateSnapshot> snapshot() {
    return Optional.ofNullable(snapshot);
  }

  /**
   * Saves a snapshot of committed entries in place of an earlier one. Where the log does not have
   * the snapshot's last entry, it begins anew behind it (Raft paper, section 7).
   */
  public void saveSnapshot(StateSnapshot made) throws IOException {
    if (snapshot == null || snapshot.index() < made.index()) {
      Sealed.write(disk, SNAPSHOT, made.encode());
      snapshot = made;
      followSnapshot();
    }
  }

  private void followSnapshot() throws IOException {
    if (snapshot == null || snapshot.index() <= log.baseIndex()) {
      return;
    }
    boolean follows =
        snapshot.index() <= log.lastIndex()
            && (snapshot.term() == 0 || log.term(snapshot.index()) == snapshot.term());
    if (!follows) {
      log.beginAfter(snapshot.index(), snapshot.term());
    }
  }

  @Override
  public void close() throws IOException {
    log.close();
  }
}
