package io.weft.overlay.agent.scopes;

import io.weft.gossip.core.GossipEvent;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.RemoteEndpoints;
import io.weft.overlay.records.EndpointReader;
import io.weft.security.identity.NodeId;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Audits a worker's hidden record at its second check, since its lease may still be on the way. */
public final class ScopeAudit implements Controller {
  private static final long CHECK_MILLIS = 15_000;

  private final ClusterContext cluster;
  private final RemoteEndpoints endpoints;

  /** The workers to check, with the IDs that were hidden at the last check. */
  private final Map<NodeId, Set<String>> watched = new TreeMap<>();

  private long checkNanos = Long.MAX_VALUE;

  public ScopeAudit(ClusterContext cluster) {
    this.cluster = cluster;
    endpoints = cluster.directory().endpoints();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        Signal.FromGossip.class,
        signal -> {
          if (signal.event() instanceof GossipEvent.RecordChanged record
              && EndpointReader.reads(record.key())
              && endpoints.scope(record.member().id()).isPresent()) {
            watched.putIfAbsent(record.member().id(), Set.of());
            checkNanos = Math.min(checkNanos, cluster.context().inMillis(CHECK_MILLIS));
          }
        });
  }

  @Override
  public void runDue() {
    if (checkNanos > cluster.context().now()) {
      return;
    }
    if (cluster.voters().quorumInReach()) {
      watched.replaceAll(this::check);
      watched.values().removeIf(Set::isEmpty);
    }
    checkNanos = watched.isEmpty() ? Long.MAX_VALUE : cluster.context().inMillis(CHECK_MILLIS);
  }

  /** Returns the IDs that need a second check. */
  private Set<String> check(NodeId worker, Set<String> before) {
    Set<String> hidden = new TreeSet<>(endpoints.claimed(worker).keySet());
    hidden.removeIf(endpoints.known().of(worker)::containsKey);
    if (Collections.disjoint(hidden, before)) {
      return Collections.unmodifiableSet(hidden);
    }
    if (cluster.replica().view().active(worker)) {
      var _ =
          cluster.access().refuse(worker, "claiming a network, address or MAC outside its scope");
    }
    return Set.of();
  }

  @Override
  public long nextDeadlineNanos() {
    return checkNanos;
  }
}
