package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LiveCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Generates faults of one kind. */
public interface Nemesis {
  /** The fault's name on the command line. */
  String name();

  /** A one-line description. */
  String description();

  /** Whether it needs endpoints. */
  default boolean needsEndpoints() {
    return false;
  }

  /** The cluster features that this fault requires. */
  default ClusterSpec needs() {
    return ClusterSpec.PLAIN;
  }

  /** This fault's prerequisites on the machine, beyond those of its cluster. */
  default List<String> needsOfMachine() {
    return List.of();
  }

  /** All of this fault's prerequisites, for display. */
  default List<String> prerequisites() {
    List<String> all = new ArrayList<>(needs().prerequisites());
    all.addAll(needsOfMachine());
    if (needsEndpoints()) {
      all.add("a workload with endpoints");
    }
    return List.copyOf(all);
  }

  /** Whether it works on any cluster without arguments, so that a matrix includes it by default. */
  default boolean worksAnywhere() {
    return needs().equals(ClusterSpec.PLAIN);
  }

  /** The injection order of concurrent faults. They are removed in reverse. */
  enum Turn {
    /** The fault's verification needs an intact network. */
    WIRES,
    /** The fault needs all agents to run. */
    AGENTS,
    /** The fault needs a quorum. */
    ORDERS,
    /** The order given on the command line. */
    ANY,
    /** The fault uses up the disk space that injecting and removing others needs. */
    ROOM,
    /** The fault must be lifted before other faults can observe an agent's state. */
    LAST
  }

  /** The fault's place in the injection order. */
  default Turn turn() {
    return Turn.ANY;
  }

  /** Whether two faults of this kind can be active at once. */
  default boolean stacks() {
    return turn() == Turn.ANY;
  }

  /** Whether this fault must run alone, because it removes hosts that other faults may need. */
  default boolean standsAlone() {
    return false;
  }

  /** Whether some voters lose writes that they acknowledged. */
  default boolean losesLogs() {
    return false;
  }

  /** Whether this fault has any effect on a workload with, or without, endpoints. */
  default boolean fits(boolean endpoints) {
    return endpoints || !needsEndpoints();
  }

  /** The targets that this fault supports, such as "leader"; at least one. */
  List<String> targets();

  /** The minimum cluster size for a target. */
  default int fewestHosts(String target) {
    return 1;
  }

  /**
   * Generates a fault for a cluster whose hosts are all running.
   *
   * @param target one of {@link #targets}
   */
  Disturbance draw(LiveCluster cluster, String target, RandomGenerator random);
}
