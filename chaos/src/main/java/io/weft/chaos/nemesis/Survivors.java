package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import java.util.ArrayList;
import java.util.List;

/** Checks that agents exit only because of a fault that kills them. */
public final class Survivors {
  private Survivors() {}

  /**
   * Checks that all agents are running, except those that these faults may have stopped.
   *
   * @throws StuckException when one is not
   */
  public static void besides(LiveCluster cluster, List<Disturbance> faults) {
    List<String> spared = new ArrayList<>(cluster.hosts());
    faults.forEach(fault -> spared.removeAll(fault.mayEnd()));
    among(cluster, spared);
  }

  static void among(LiveCluster cluster, List<String> hosts) {
    List<String> ended = new ArrayList<>(hosts);
    ended.removeAll(cluster.alive(hosts));
    if (!ended.isEmpty()) {
      throw new StuckException(missing(ended));
    }
  }

  static String missing(List<String> hosts) {
    return "the agent of " + String.join(", ", hosts) + " stopped without an injected fault";
  }
}
