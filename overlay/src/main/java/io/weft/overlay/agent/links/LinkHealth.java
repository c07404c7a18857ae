package io.weft.overlay.agent.links;

import io.weft.gossip.budget.Work;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.proto.RelayPacket;
import io.weft.overlay.agent.proto.RelayPacket.PacketType;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.time.Deadline;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds stalled links long before their keepalive expires. A suspected link gets an echo request,
 * and is stalled from its timeout until the next message arrives.
 */
final class LinkHealth {
  private static final long TIMEOUT_MILLIS = 800;
  private static final int TIMEOUT_ROUND_TRIPS = 3;

  /** Paths fail together, so a stall checks all links, but at most this often. */
  private static final long SWEEP_MILLIS = 5_000;

  private final HostContext context;
  private final Routing routing;
  private final Links links;
  private final TreeMap<NodeId, Deadline> deadlines = new TreeMap<>();
  private final TreeSet<NodeId> stalled = new TreeSet<>();
  private Deadline nextSweep = Deadline.PASSED;

  LinkHealth(HostContext context, Routing routing, Links links) {
    this.context = context;
    this.routing = routing;
    this.links = links;
  }

  void check(NodeId peer) {
    if (stalled.contains(peer) || deadlines.containsKey(peer)) {
      return;
    }
    byte[] echo = RelayPacket.newBuilder().setType(PacketType.ECHO_REQUEST).build().toByteArray();
    if (links.send(peer, Channel.RELAY, echo)) {
      long slack = (long) (TIMEOUT_ROUND_TRIPS * routing.roundTripMillis(context.self, peer));
      deadlines.put(peer, context.timeout(TIMEOUT_MILLIS + slack));
    }
  }

  /** The link has delivered a message, or was replaced. Returns whether it was stalled. */
  boolean clear(NodeId peer) {
    deadlines.remove(peer);
    return stalled.remove(peer);
  }

  boolean isStalled(NodeId peer) {
    return stalled.contains(peer);
  }

  /** Returns the peers whose links have just stalled. */
  List<NodeId> expire() {
    List<NodeId> silent =
        deadlines.entrySet().stream()
            .filter(e -> context.passed(e.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    silent.forEach(deadlines::remove);
    stalled.addAll(silent);
    if (context.passed(nextSweep) && context.affords(Work.PROBE, links.up().size())) {
      nextSweep = context.timeout(SWEEP_MILLIS);
      links.up().forEach(this::check);
    }
    return silent;
  }

  long nextDeadlineNanos() {
    return Deadline.earliestNanos(deadlines.values());
  }
}
