package io.weft.overlay.registry;

import io.weft.security.identity.NodeId;
import java.util.List;

/**
 * What the operators said of the registry's voters. It stands in the registry, and not in each
 * host's configuration, so that one leader after the other follows the same
 * (docs/internals/registry.md).
 *
 * @param count how many voters there are once there are as many hosts, odd; 0: as the number of
 *     hosts asks for
 * @param replaceAfterMillis a voter that has been held failed for so long is replaced
 * @param pinned who votes, by id; empty: the cluster chooses. The place of one that has left, or
 *     was removed or revoked, is another's meanwhile
 */
public record VoterPolicy(int count, long replaceAfterMillis, List<NodeId> pinned) {
  /** The cluster does it all by itself. */
  public static final VoterPolicy AUTOMATIC = new VoterPolicy(0, 600_000, List.of());

  /** Sorts the list. */
  public VoterPolicy {
    pinned = pinned.stream().sorted().distinct().toList();
  }

  /** The same with these voters and no others. */
  public VoterPolicy pinnedTo(List<NodeId> voters) {
    return new VoterPolicy(0, replaceAfterMillis, voters);
  }
}
