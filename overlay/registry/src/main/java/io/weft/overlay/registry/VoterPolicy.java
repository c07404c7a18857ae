package io.weft.overlay.registry;

import io.weft.security.identity.NodeId;
import java.util.List;

/**
 * The operator's constraints on voter selection, replicated so that all leaders agree.
 *
 * @param count the target number, odd; 0 to scale with the number of hosts
 * @param replaceAfterMillis the delay before a failed voter is replaced
 * @param pinned sorted voter IDs, or empty for automatic selection; a departed one is substituted
 */
public record VoterPolicy(int count, long replaceAfterMillis, List<NodeId> pinned) {
  /** Automatic selection. */
  public static final VoterPolicy AUTOMATIC = new VoterPolicy(0, 600_000, List.of());

  public VoterPolicy {
    pinned = pinned.stream().sorted().distinct().toList();
  }

  /** A copy of this policy pinned to exactly these voters. */
  public VoterPolicy pinnedTo(List<NodeId> voters) {
    return new VoterPolicy(0, replaceAfterMillis, voters);
  }
}
