package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A change to the drains of this host's containers.
 *
 * @param endpoints names, addresses, or the IDs of containers or endpoints
 * @param drained null only reads their state
 * @param force whether to drain although no remaining replica is ready
 */
public record DrainRequest(
    List<String> endpoints, @Nullable Boolean drained, @Nullable Boolean force) {}
