package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.Ballast;
import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Nemesis.Turn;
import io.weft.node.api.ApiException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** The ways to exhaust an agent's disk space. */
enum DiskExhaustion {
  /** Every write fails, on any backend. */
  LIMIT("full", "failing writes (EFBIG) on the disk of", ClusterSpec.PLAIN, Turn.ANY) {
    @Override
    void set(LiveCluster cluster, String host, boolean full) {
      try {
        if (runs(cluster, host)) {
          cluster.fillDisk(host, full);
        }
      } catch (ApiException e) {
        if (runs(cluster, host)) {
          throw new ClusterException(
              "cannot change the free space of " + host + ": " + e.getMessage(), e);
        } // else another fault has ended it
      }
    }

    @Override
    boolean holds(LiveCluster cluster, String host) {
      try {
        return Files.readAllLines(cluster.process(host).resolve("limits")).stream()
            .anyMatch(line -> line.matches("Max file size +0 .*"));
      } catch (IOException e) {
        return false; // it ended just now
      }
    }
  },

  /**
   * Fills the file system, so that only allocated blocks can be written. This outlives the agent,
   * so it is lifted first: other faults may need to write there.
   */
  BALLAST(
      "enospc",
      "no free space (ENOSPC) on the disk of",
      ClusterSpec.of(ClusterSpec.Part.DISKS),
      Turn.ROOM) {
    @Override
    void set(LiveCluster cluster, String host, boolean full) {
      new Ballast(cluster.data(host)).set(full);
    }

    @Override
    boolean holds(LiveCluster cluster, String host) {
      return new Ballast(cluster.data(host)).leavesNoRoom();
    }
  };

  final String word;
  final String text;
  final Turn turn;

  @SuppressWarnings("ImmutableEnumChecker") // it copies its set
  final ClusterSpec needs;

  DiskExhaustion(String word, String text, ClusterSpec needs, Turn turn) {
    this.word = word;
    this.text = text;
    this.needs = needs;
    this.turn = turn;
  }

  /**
   * Exhausts or restores a host's disk space.
   *
   * @throws ClusterException when that cannot be done
   */
  abstract void set(LiveCluster cluster, String host, boolean full);

  /** Whether the host currently has no disk space. */
  abstract boolean holds(LiveCluster cluster, String host);

  static boolean runs(LiveCluster cluster, String host) {
    return !cluster.alive(List.of(host)).isEmpty();
  }
}
