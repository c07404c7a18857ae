package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The registry's quorum as this host sees it.
 *
 * @param reachable how many voters are alive
 * @param leader the leader's name; null if none is known
 * @param toleratedFailures how many more hosts can fail, whichever they are, before the quorum is
 *     lost; null from an older agent
 * @param caKeyHolders the names of the live hosts that hold the CA key
 */
public record QuorumView(
    boolean available,
    int voters,
    int reachable,
    @Nullable String leader,
    @Nullable Integer toleratedFailures,
    List<String> caKeyHolders) {
  /** Older agents omit the holders. */
  public QuorumView {
    caKeyHolders = caKeyHolders == null ? List.of() : List.copyOf(caKeyHolders);
  }

  /** A quorum with only the fields that release 0.2.0 reports. */
  public QuorumView(boolean available, int voters, int reachable, @Nullable String leader) {
    this(available, voters, reachable, leader, null, List.of());
  }
}
