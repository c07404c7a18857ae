package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The registry's quorum as this host sees it.
 *
 * @param reachable how many voters are alive
 * @param leader the leader's name; null if none is known
 * @param toleratedFailures how many more hosts can fail, whichever they are, before the quorum is
 *     lost
 * @param caKeyHolders the names of the live hosts that hold the CA key
 */
public record QuorumView(
    boolean available,
    int voters,
    int reachable,
    @Nullable String leader,
    int toleratedFailures,
    List<String> caKeyHolders) {}
