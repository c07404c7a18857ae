package io.weft.overlay.agent.query;

import io.weft.overlay.agent.replication.ClusterContext;

/** Gives tests a host's view of the cluster. */
public final class Clusters {
  private Clusters() {}

  public static ClusterContext of(QuerySource source) {
    return source.cluster;
  }
}
