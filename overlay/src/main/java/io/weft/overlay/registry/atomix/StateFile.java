package io.weft.overlay.registry.atomix;

import io.weft.raft.store.Disk;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Says what the directory's log is worth: that of a voter, which must never be forgotten, or that
 * of a node which began to join, or nothing that anybody relies on but a vote. Without this file
 * the node is new, or has lost it.
 */
final class StateFile {
  /** How far this node came. */
  enum Stage {
    JOINING,
    VOTER,
    /** The file cannot be read: it may have said either. */
    DAMAGED
  }

  /** A stage, and the voters that are asked while joining. */
  record Content(Stage stage, List<NodeId> voters) {}

  static final String NAME = "state";

  /** What it says where the log was given up in good order. */
  private static final String OUT = "OUT";

  private final Disk disk;

  StateFile(Disk disk) {
    this.disk = disk;
  }

  Optional<Content> read() {
    try {
      if (!disk.list().contains(NAME)) {
        return Optional.empty();
      }
      List<String> lines = new String(disk.read(NAME), StandardCharsets.UTF_8).lines().toList();
      if (lines.equals(List.of(OUT))) {
        return Optional.empty();
      }
      return Optional.of(
          new Content(
              Stage.valueOf(lines.getFirst()), lines.stream().skip(1).map(NodeId::new).toList()));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + disk.describe(NAME), e);
    } catch (RuntimeException e) {
      return Optional.of(new Content(Stage.DAMAGED, List.of()));
    }
  }

  /** Whether it says that nobody relies on this node. */
  boolean saysOut() {
    try {
      return disk.list().contains(NAME) && read().isEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + disk.describe(NAME), e);
    }
  }

  /** Replaces the file in one step, on disk when this returns. */
  void write(Stage stage, List<NodeId> voters) {
    StringBuilder text = new StringBuilder(stage.name()).append('\n');
    voters.forEach(voter -> text.append(voter.hex()).append('\n'));
    try {
      disk.replace(NAME, text.toString().getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + disk.describe(NAME), e);
    }
  }

  /**
   * Empties the directory but for these files; the stage goes first, so that a half-emptied one
   * counts as empty.
   */
  void wipe(Set<String> kept) {
    try {
      disk.replace(NAME, (OUT + "\n").getBytes(StandardCharsets.UTF_8));
      for (String file : disk.list()) {
        if (!kept.contains(file) && !file.equals(NAME)) {
          disk.delete(file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot empty the directory of " + disk.describe(NAME), e);
    }
  }
}
