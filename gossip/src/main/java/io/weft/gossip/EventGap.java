package io.weft.gossip;

import io.weft.security.identity.NodeId;

/**
 * Reports user events that this member missed and can no longer fetch, or that it dropped because a
 * listener's queue was full.
 *
 * @param from the member that sent them
 * @param fromName that member's name
 * @param count how many were missed. If the gap begins before this member joined, the count
 *     includes those earlier events
 */
public record EventGap(NodeId from, String fromName, long count) {}
