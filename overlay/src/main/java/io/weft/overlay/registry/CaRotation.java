package io.weft.overlay.registry;

import io.weft.security.identity.NodeId;
import java.util.List;

/**
 * The latest replacement of the cluster's CA (docs/internals/keys.md). First all hosts come to
 * believe the new one beside the former, then each gets a certificate of it, then the former is
 * believed no more.
 *
 * @param number counts rotations from 1
 * @param former the certificate of the CA before, DER
 * @param endorsement its signature under the new one's fingerprint
 * @param unaware the hosts that do not believe the new CA yet, by id
 * @param unrenewed the hosts that show no certificate of it yet, by id
 */
public record CaRotation(
    int number, Blob former, Blob endorsement, List<NodeId> unaware, List<NodeId> unrenewed) {
  /** The cluster has the CA that it was founded with. */
  public static final CaRotation NONE =
      new CaRotation(0, Blob.EMPTY, Blob.EMPTY, List.of(), List.of());

  /** Copies the lists. */
  public CaRotation {
    unaware = List.copyOf(unaware);
    unrenewed = List.copyOf(unrenewed);
  }

  /** Whether the former CA is still needed. */
  public boolean isUnderWay() {
    return !unrenewed.isEmpty();
  }

  /** The hosts that have not taken the present step. */
  public List<NodeId> waitsFor() {
    return unaware.isEmpty() ? unrenewed : unaware;
  }

  /** After this host has taken the first step, or both. */
  CaRotation followedBy(NodeId host, boolean renewed) {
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
