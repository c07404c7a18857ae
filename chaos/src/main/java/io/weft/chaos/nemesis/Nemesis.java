package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.cluster.Outfit;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Draws faults of one sort. */
public interface Nemesis {
  /** Its name on the command line. */
  String name();

  /** One line for people. */
  String description();

  /** Whether it disturbs what is only there where endpoints are. */
  default boolean needsEndpoints() {
    return false;
  }

  /** What a cluster must be built with for it. */
  default Outfit needs() {
    return Outfit.PLAIN;
  }

  /** What the machine must have for it, beyond what it takes to build that cluster. */
  default List<String> needsOfMachine() {
    return List.of();
  }

  /** All that it needs, in words for people. */
  default List<String> prerequisites() {
    List<String> all = new ArrayList<>(needs().prerequisites());
    all.addAll(needsOfMachine());
    if (needsEndpoints()) {
      all.add("a workload with endpoints");
    }
    return List.copyOf(all);
  }

  /** Whether any cluster will do, and nothing more has to be said: a matrix has it unasked. */
  default boolean worksAnywhere() {
    return needs().equals(Outfit.PLAIN);
  }

  /** Of several at once, who strikes earlier and is lifted later. */
  enum Turn {
    /** It proves itself on a network that is whole. */
    WIRES,
    /** It needs all agents to run. */
    AGENTS,
    /** It needs a majority. */
    ORDERS,
    /** As the command line has them. */
    ANY,
    /** It takes the room that others need to strike, and to be lifted. */
    ROOM,
    /** It must be lifted before any other can see what became of an agent. */
    LAST
  }

  /** When it strikes. */
  default Turn turn() {
    return Turn.ANY;
  }

  /** Whether two of its faults can be in place at a time. */
  default boolean stacks() {
    return turn() == Turn.ANY;
  }

  /** Whether hosts are gone while it holds, on which any other fault may count. */
  default boolean standsAlone() {
    return false;
  }

  /** Whether what some voters have acknowledged is lost by it, as far as they are concerned. */
  default boolean losesLogs() {
    return false;
  }

  /** Whether it has something to disturb where there are endpoints, or none. */
  default boolean fits(boolean endpoints) {
    return endpoints || !needsEndpoints();
  }

  /** Whom or how it can strike, such as "leader"; at least one. */
  List<String> targets();

  /** How many hosts it takes to aim so. */
  default int fewestHosts(String target) {
    return 1;
  }

  /**
   * Draws a fault for a cluster of which all hosts run.
   *
   * @param target one of {@link #targets}
   */
  Disturbance draw(LiveCluster cluster, String target, RandomGenerator random);
}
