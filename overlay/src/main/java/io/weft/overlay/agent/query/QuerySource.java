package io.weft.overlay.agent.query;

import io.weft.gossip.core.GossipCore;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.replication.ClusterContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The mutable parts of the core, which the views read and their callers cannot reach. */
public final class QuerySource {
  final ClusterContext cluster;
  final HostContext context;
  final GossipCore gossip;
  final List<Controller> controllers;
  private final Map<Class<?>, Controller> byType;

  public QuerySource(
      ClusterContext cluster,
      GossipCore gossip,
      List<Controller> controllers,
      Map<Class<?>, Controller> byType) {
    this.cluster = cluster;
    this.context = cluster.context();
    this.gossip = gossip;
    this.controllers = controllers;
    this.byType = byType;
  }

  <T extends Controller> T get(Class<T> type) {
    return type.cast(Objects.requireNonNull(byType.get(type)));
  }
}
