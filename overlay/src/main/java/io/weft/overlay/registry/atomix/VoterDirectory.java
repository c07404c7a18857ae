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

/** All that a node keeps as a voter: how far it came, and Raft's store. */
final class VoterDirectory {
  private final EngineConfig config;
  private final Disk disk;
  private final StateFile stateFile;

  /** What is on this disk, which stands for the configured directory. */
  VoterDirectory(EngineConfig config, Disk disk) {
    this.config = config;
    this.disk = disk;
    this.stateFile = new StateFile(disk);
  }

  /** How far this node came; empty when it is no voter and does not join. */
  Optional<StateFile.Content> state() {
    return stateFile.read();
  }

  /** Whether its log was given up in good order. */
  boolean isOut() {
    return stateFile.saysOut();
  }

  /** From here on this node is a voter; on disk when this returns. */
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
   * What is wrong with the log on disk, as a clause for people. A voter must not go on with what is
   * left of it: it may have promised to keep the rest (INV-RAFT-1).
   */
  Optional<String> damage(StateFile.Stage stage) {
    if (stage == StateFile.Stage.DAMAGED) {
      return Optional.of(disk.describe(StateFile.NAME) + " is damaged");
    }
    try {
      AtomixFiles.takeOver(disk, config.segmentBytes());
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

  /** Forgets everything: what begins here has nothing to do with what was. */
  void wipe() {
    stateFile.wipe(Set.of());
  }

  /**
   * Forgets everything but the latest term, the vote in it, and how far the log went that others
   * counted on. This node is the same when it joins again: a candidate may still wait for votes of
   * that term, and one that has less than this node had may not have any (INV-RAFT-1). If the vote
   * is lost with a damaged log, it counts as given in the term in which the others took this node
   * out.
   *
   * @param out the entry by which they did: nothing that this node had promised came after it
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

  /** Begins a log for a node that joins through these. */
  void beginJoin(List<NodeId> voters) {
    wipeLog();
    try {
      RaftStore.write(disk, config.segmentBytes(), vote(), null, null, 0, List.of());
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
