package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * One client's TCP connections to a draining endpoint.
 *
 * @param name its endpoint; null for an address outside Weft's networks
 * @param host the ID of that endpoint's host
 * @param active those that await a response, or were used in the last 3 seconds
 * @param idle the others, which a drain does not wait for
 */
public record ClientView(
    @Nullable String name, String ip, @Nullable String host, int active, int idle) {}
