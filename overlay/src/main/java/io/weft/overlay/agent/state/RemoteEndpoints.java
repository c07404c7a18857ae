package io.weft.overlay.agent.state;

import io.weft.collect.PersistentMap;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.core.GossipEvent;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointReader;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.scope.WorkerScope;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The peers' endpoints, maintained record by record from gossip events, and limited to their
 * scopes.
 */
public final class RemoteEndpoints {
  private final Map<NodeId, EndpointReader> readers = new LinkedHashMap<>();
  private ClusterEndpoints known = ClusterEndpoints.NONE;
  private ClusterEndpoints live = ClusterEndpoints.NONE;
  private Function<NodeId, Optional<WorkerScope>> scopes = _ -> Optional.empty();
  private final RestartGrace grace;
  private long malformed;

  RemoteEndpoints(RestartGrace grace) {
    this.grace = grace;
  }

  /** Sets the source of scopes, before the first event. */
  public void restrict(Function<NodeId, Optional<WorkerScope>> source) {
    scopes = source;
  }

  /** A worker's scope; empty for an admin. */
  public Optional<WorkerScope> scope(NodeId host) {
    return scopes.apply(host);
  }

  /** A host's endpoints before its scope is applied. */
  public PersistentMap<String, EndpointRecord> claimed(NodeId host) {
    EndpointReader reader = readers.get(host);
    return reader == null ? PersistentMap.empty() : reader.endpoints();
  }

  /** See {@link EndpointReader#isDisplaced}. */
  public boolean isDisplaced(NodeId host, String key) {
    EndpointReader reader = readers.get(host);
    return reader != null && reader.isDisplaced(key);
  }

  public void scopeChanged(Member member) {
    admit(member.id(), PersistentMap.empty());
    updateLive(member);
  }

  /** Filters the records that differ from those that were filtered last. */
  private void admit(NodeId host, PersistentMap<String, EndpointRecord> before) {
    WorkerScope scope = scope(host).orElse(null);
    if (scope == null) {
      known = known.with(host, claimed(host));
      return;
    }
    claimed(host)
        .diff(
            before,
            (id, _, now) ->
                known =
                    known.with(
                        host, known.of(host).with(id, now == null ? null : scope.admit(now))));
  }

  /** The endpoints of alive and suspect members, and of agents that may be restarting. */
  public ClusterEndpoints live() {
    return live;
  }

  /**
   * The live endpoints and those of failed members, whose kernels may still forward (INV-NET-4).
   */
  public ClusterEndpoints known() {
    return known;
  }

  void handle(GossipEvent event) {
    Member member = event.member();
    if (event instanceof GossipEvent.MemberForgotten || member.state() == MemberState.LEFT) {
      remove(member.id());
      return;
    }
    if (event instanceof GossipEvent.RecordChanged record && EndpointReader.reads(record.key())) {
      EndpointReader reader =
          readers.computeIfAbsent(member.id(), _ -> new EndpointReader(() -> malformed++));
      PersistentMap<String, EndpointRecord> before = reader.endpoints();
      reader.generation(member.generation());
      reader.changed(record.key(), record.value());
      admit(member.id(), before);
    }
    updateLive(member);
  }

  private void updateLive(Member member) {
    live =
        live.with(
            member.id(), (grace.isUsable(member) ? known : ClusterEndpoints.NONE).of(member.id()));
  }

  void remove(NodeId host) {
    readers.remove(host);
    known = known.with(host, List.of());
    live = live.with(host, List.of());
  }

  long malformed() {
    return malformed;
  }
}
