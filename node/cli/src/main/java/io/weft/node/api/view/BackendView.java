package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint that a service selects.
 *
 * @param state starting, healthy, unhealthy, ejected, draining, drained or unreachable
 * @param active whether the responding host sends it new connections
 * @param connections for a drained backend, the sum over its clients. Otherwise those from the
 *     responding host, or null unless the service balances by them
 * @param clients the 16 most active, if it is drained
 */
public record BackendView(
    String id,
    String name,
    String ip,
    String host,
    String state,
    int weight,
    boolean active,
    @Nullable Integer connections,
    @Nullable List<ClientView> clients) {}
