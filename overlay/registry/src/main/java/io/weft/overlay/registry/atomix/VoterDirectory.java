package io.weft.overlay.registry.atomix;

import io.weft.raft.store.DamagedException;
import io.weft.raft.store.Disk;
import io.weft.raft.store.Forgotten;
import io.weft.raft.store.RaftStore;
import io.weft.raft.store.Vote;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A voter's persistent state: its stage and its Raft store. */
final class VoterDirectory {
  private final EngineConfig config;
  private final Disk disk;
  private final StateFile stateFile;

  VoterDirectory(EngineConfig config, Disk disk) {
    this.config = config;
    this.disk = disk;
    this.stateFile = new StateFile(disk);
  }

  /** Empty if this node is neither a voter nor joining. */
  Optional<StateFile.Content> state() {
    return stateFile.read();
  }

  boolean hasIntactLog() {
    return state().filter(content -> damage(content.stage()).isEmpty()).isPresent();
  }

  /** Whether this node left cleanly. */
  boolean hasLeft() {
    return stateFile.hasLeft();
  }

  /** Durably marks this node as a voter. */
  void becomeVoter() {
    stateFile.write(StateFile.Stage.VOTER, List.of());
  }

  RaftStore open() {
    try {
      return RaftStore.open(disk, config.segmentBytes());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot open the log in " + config.directory(), e);
    }
  }

  /**
   * Describes any corruption. A voter must not use a partial log, since it may have acknowledged
   * the missing entries (INV-RAFT-1).
   */
  Optional<String> damage(StateFile.Stage stage) {
    if (stage == StateFile.Stage.DAMAGED) {
      return Optional.of(disk.describe(StateFile.NAME) + " is damaged");
    }
    try {
      if (stage == StateFile.Stage.VOTER && !RaftStore.exists(disk)) {
        return Optional.of(disk.describe("vote") + " is missing");
      }
      RaftStore.open(disk, config.segmentBytes()).close();
      return Optional.empty();
    } catch (DamagedException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the log in " + config.directory(), e);
    }
  }

  void wipe() {
    stateFile.wipe(Set.of());
  }

  /**
   * Discards the log, but keeps the term, the vote and the log's end position. After rejoining,
   * this node must not vote twice in a term, or for a candidate with less than it had (INV-RAFT-1).
   * A lost vote counts as cast in the term of the removal.
   *
   * @param out the removal entry, which follows everything that this node acknowledged
   */
  void forgetLog(Forgotten out) {
    try {
      RaftStore.keepForgotten(disk, out);
      if (vote().term() < out.term()) {
        RaftStore.replaceVote(disk, new Vote(out.term(), config.self().hex()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete the log in " + config.directory(), e);
    }
    wipeLog();
  }

  private void wipeLog() {
    stateFile.wipe(Set.of(RaftStore.VOTE, RaftStore.FORGOTTEN));
  }

  /** Creates an empty log for joining through these voters. */
  void beginJoin(List<NodeId> voters) {
    wipeLog();
    try {
      RaftStore.create(disk, config.segmentBytes(), vote());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a log in " + config.directory(), e);
    }
    stateFile.write(StateFile.Stage.JOINING, voters);
  }

  private Vote vote() throws IOException {
    try {
      return RaftStore.savedVote(disk);
    } catch (DamagedException e) {
      return Vote.NONE;
    }
  }
}
