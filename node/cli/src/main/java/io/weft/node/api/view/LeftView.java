package io.weft.node.api.view;

import java.util.List;

/**
 * The response to a leave, after peers are notified, blocks released and keys erased.
 *
 * @param state "left", or "refused" if the cluster no longer admits this host and so was not told
 * @param kept the names that remain in the data directory
 */
public record LeftView(String node, String state, boolean purged, List<String> kept) {}
