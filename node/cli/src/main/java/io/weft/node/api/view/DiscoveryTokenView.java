package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * This host's bearer token for discovery.
 *
 * @param token null if discovery is off
 */
public record DiscoveryTokenView(@Nullable String token) {}
