package io.weft.node.api.view;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A worker's quota and scope. An empty list sets no limit, and '*' in a pattern matches any text.
 * In a request, an omitted key keeps its value.
 *
 * @param maxBlocks the blocks that it may lease in each network
 * @param networks the networks that it may use
 * @param hostLabels replace the labels that it declares
 * @param endpointLabels KEY=VALUE patterns for its endpoints' labels
 * @param endpointNames patterns for its endpoints' names and aliases
 * @param ephemeralMillis the absence after which it is removed
 */
public record WorkerLimits(
    @Nullable Integer maxBlocks,
    @Nullable List<String> networks,
    @Nullable SortedMap<String, String> hostLabels,
    @Nullable List<String> endpointLabels,
    @Nullable List<String> endpointNames,
    @Nullable Long ephemeralMillis) {
  /** Limits with every key omitted, which change nothing in a request. */
  public static final WorkerLimits UNSET = new WorkerLimits(null, null, null, null, null, null);
}
