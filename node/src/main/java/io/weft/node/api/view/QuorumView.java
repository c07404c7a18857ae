package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * The registry's quorum as this host sees it.
 *
 * @param reachable how many voters are alive
 * @param leader the leader's name; null if none is known
 */
public record QuorumView(boolean available, int voters, int reachable, @Nullable String leader) {}
