package io.weft.overlay.agent.state;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.core.GossipEvent;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointReader;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The peers' endpoints, maintained record by record from gossip events. */
public final class RemoteEndpoints {
  private final Map<NodeId, EndpointReader> readers = new TreeMap<>();
  private ClusterEndpoints known = ClusterEndpoints.NONE;
  private ClusterEndpoints live = ClusterEndpoints.NONE;
  private long malformed;

  /** Those of alive and suspect members. */
  public ClusterEndpoints live() {
    return live;
  }

  /** Also those of failed members, whose kernels may still forward (INV-NET-4). */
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
      reader.generation(member.generation());
      reader.changed(record.key(), record.value());
      known = known.with(member.id(), reader.endpoints());
    }
    live =
        live.with(member.id(), (member.present() ? known : ClusterEndpoints.NONE).of(member.id()));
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
