package io.weft.overlay.registry;

import io.weft.security.identity.NodeId;
import java.util.List;

/**
 * The latest CA rotation (design/keys.md). All hosts trust both CAs, then renew their certificates,
 * then stop trusting the old CA.
 *
 * @param number counts from 1
 * @param former the old CA's certificate, in DER
 * @param endorsement the old CA's signature over the new one's fingerprint
 * @param unaware the hosts that do not trust the new CA yet, sorted
 * @param unrenewed the hosts that have not renewed yet, sorted
 */
public record CaRotation(
    int number, Blob former, Blob endorsement, List<NodeId> unaware, List<NodeId> unrenewed) {
  /** The cluster still has its original CA. */
  public static final CaRotation NONE =
      new CaRotation(0, Blob.EMPTY, Blob.EMPTY, List.of(), List.of());

  public CaRotation {
    unaware = List.copyOf(unaware);
    unrenewed = List.copyOf(unrenewed);
  }

  /** Whether the former CA is still needed. */
  public boolean isUnderWay() {
    return !unrenewed.isEmpty();
  }

  /** The hosts that have not completed the current phase. */
  public List<NodeId> waitsFor() {
    return unaware.isEmpty() ? unrenewed : unaware;
  }

  /** The state after this host completes the first phase, or both. */
  public CaRotation followedBy(NodeId host, boolean renewed) {
    return new CaRotation(
        number,
        former,
        endorsement,
        without(unaware, host),
        renewed ? without(unrenewed, host) : unrenewed);
  }

  private static List<NodeId> without(List<NodeId> hosts, NodeId host) {
    return hosts.stream().filter(other -> !other.equals(host)).toList();
  }
}
