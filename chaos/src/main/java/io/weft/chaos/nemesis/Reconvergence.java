package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;

/** Waits until all hosts see each other alive. */
final class Reconvergence {
  private Reconvergence() {}

  /**
   * Waits until all hosts see each other alive.
   *
   * @param since the preceding fault, for the error message
   */
  static void await(LiveCluster cluster, String since) {
    Retry.until(
        "all hosts see all others alive after " + since,
        () -> cluster.hosts().stream().allMatch(host -> seesAll(cluster, host)));
  }

  private static boolean seesAll(LiveCluster cluster, String host) {
    return cluster.client(host).members().members().stream()
            .filter(member -> member.state().equals("alive"))
            .count()
        == cluster.hosts().size();
  }
}
