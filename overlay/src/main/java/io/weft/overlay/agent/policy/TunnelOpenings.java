package io.weft.overlay.agent.policy;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.tunnels.TunnelController;
import io.weft.overlay.records.EndpointRecord;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.DesiredForwarding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Delays the first outbound key of an on-demand tunnel (INV-POL-1). The frames that are held for
 * the tunnel were not checked against the policies of the peer's endpoints, and the peer may still
 * associate their source addresses with former owners. The key is therefore withheld until the peer
 * has confirmed the sending endpoints, or the held frames have expired.
 */
final class TunnelOpenings {
  /**
   * When held frames have certainly expired. It includes a margin, because the kernel driver
   * expires them only periodically.
   */
  private static final long EXPIRY_MILLIS = DesiredForwarding.HOLD_MILLIS + 500;

  private static final class Opening {
    final long sequence;
    final long planVersion;
    final List<EndpointRecord> changed = new ArrayList<>();
    long expiryNanos = Long.MAX_VALUE;

    Opening(long sequence, long planVersion) {
      this.sequence = sequence;
      this.planVersion = planVersion;
    }
  }

  private final HostContext context;
  private final TunnelController tunnels;
  private final Map<NodeId, Opening> openings = new TreeMap<>();

  TunnelOpenings(HostContext context, TunnelController tunnels) {
    this.context = context;
    this.tunnels = tunnels;
  }

  /**
   * Starts withholding a peer's key. The endpoints up to {@code sequence} may have sent unchecked
   * frames.
   */
  void begin(NodeId peer, long sequence) {
    openings.put(peer, new Opening(sequence, context.planVersion()));
    tunnels.withholdFirstKey(peer);
  }

  boolean isEmpty() {
    return openings.isEmpty();
  }

  boolean contains(NodeId peer) {
    return openings.containsKey(peer);
  }

  /** The last endpoint that the key waits for; unlimited if it is not withheld. */
  long awaitedSequence(NodeId peer) {
    Opening opening = openings.get(peer);
    return opening == null ? Long.MAX_VALUE : opening.sequence;
  }

  /**
   * Remembers a changed endpoint's previous record, since held frames outlive their sender's
   * record.
   */
  void endpointChanged(long sequence, EndpointRecord before) {
    openings.values().stream()
        .filter(opening -> sequence <= opening.sequence)
        .forEach(opening -> opening.changed.add(before));
  }

  /** The possible senders that have since been detached or modified. */
  List<EndpointRecord> changedSenders(NodeId peer) {
    Opening opening = openings.get(peer);
    return opening == null ? List.of() : opening.changed;
  }

  /**
   * Starts the expiry timers of earlier openings, since frames are checked from the first plan
   * after an opening.
   */
  void rulesApplied(long planVersion) {
    for (Opening opening : openings.values()) {
      if (planVersion > opening.planVersion) {
        opening.expiryNanos = Math.min(opening.expiryNanos, context.inMillis(EXPIRY_MILLIS));
      }
    }
  }

  /** Releases the keys of these peers, and of those whose unchecked frames have expired. */
  void release(Predicate<NodeId> peers) {
    for (var entry : new TreeMap<>(openings).entrySet()) {
      if (peers.test(entry.getKey()) || entry.getValue().expiryNanos <= context.now()) {
        openings.remove(entry.getKey());
        tunnels.allowFirstKey(entry.getKey());
      }
    }
  }

  long nextDeadlineNanos() {
    long next = Long.MAX_VALUE;
    for (Opening opening : openings.values()) {
      next = Math.min(next, opening.expiryNanos);
    }
    return next;
  }
}
