package io.weft.raft.store;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A Raft server's persistent state: the files {@code vote}, {@code members}, {@code snapshot},
 * {@code log-N}, {@code safe} and {@code forgotten}. Saves are durable on return, and log appends
 * after {@link EntryLog#sync}. Not thread-safe.
 */
public final class RaftStore implements AutoCloseable {
  /** This file's presence marks an initialized store. */
  public static final String VOTE = "vote";

  /** Records the end of previously discarded logs. */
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

  /** Reads the vote, even if the rest of the store is missing or corrupt. */
  public static Vote savedVote(Disk disk) throws IOException {
    return Sealed.read(disk, VOTE).map(Vote::decode).orElse(Vote.NONE);
  }

  /** Saves a vote for a store that is not open. */
  public static void replaceVote(Disk disk, Vote vote) throws IOException {
    Sealed.write(disk, VOTE, vote.encode());
  }

  /** Durably records the end of a log about to be discarded, unless a later one is recorded. */
  public static void keepForgotten(Disk disk, Forgotten log) throws IOException {
    Forgotten before;
    try {
      before = savedForgotten(disk);
    } catch (DamagedException e) {
      before = Forgotten.NOTHING; // superseded by the new removal
    }
    Forgotten both = before.and(log);
    if (!both.equals(before)) {
      Sealed.write(disk, FORGOTTEN, both.encode());
    }
  }

  private static Forgotten savedForgotten(Disk disk) throws IOException {
    return Sealed.read(disk, FORGOTTEN).map(Forgotten::decode).orElse(Forgotten.NOTHING);
  }

  /** Whether the directory holds a store, even an empty or corrupt one. */
  public static boolean exists(Disk disk) throws IOException {
    return disk.list().contains(VOTE);
  }

  /**
   * Opens or creates a store.
   *
   * @throws DamagedException if it is corrupt
   */
  public static RaftStore open(Disk disk, int segmentBytes) throws IOException {
    disk.sync(); // the last process may have crashed after a rename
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
        store.saveVote(Vote.NONE); // marks the store as initialized
      }
      return store;
    } catch (IOException e) {
      log.close();
      throw e;
    }
  }

  /**
   * Replaces the store with one that has only this vote. The vote is written last, so an
   * interrupted call can be repeated.
   */
  public static void create(Disk disk, int segmentBytes, Vote vote) throws IOException {
    for (String name : disk.list()) {
      if (List.of(MEMBERS, SNAPSHOT, SafeMark.NAME).contains(name) || Segment.isSegment(name)) {
        disk.delete(name);
      }
    }
    disk.sync();
    try (EntryLog log = EntryLog.open(disk, segmentBytes)) {
      log.sync();
    }
    replaceVote(disk, vote);
  }

  /** Detects a missing or outdated file. */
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

  public EntryLog log() {
    return log;
  }

  /** The end of previously discarded logs. */
  public Forgotten forgotten() {
    return forgotten;
  }

  public Vote vote() {
    return vote;
  }

  /** Durably saves a vote. Must return before the vote is sent. */
  public void saveVote(Vote made) throws IOException {
    Sealed.write(disk, VOTE, made.encode());
    vote = made;
  }

  /** The saved configuration, in the engine's encoding. */
  public Optional<byte[]> members() {
    return Optional.ofNullable(members);
  }

  public void saveMembers(byte[] encoded) throws IOException {
    Sealed.write(disk, MEMBERS, encoded);
    members = encoded;
  }

  public Optional<StateSnapshot> snapshot() {
    return Optional.ofNullable(snapshot);
  }

  /**
   * Replaces the snapshot with a newer one. If the log lacks its last entry, the log restarts after
   * it (Raft paper, section 7).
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
