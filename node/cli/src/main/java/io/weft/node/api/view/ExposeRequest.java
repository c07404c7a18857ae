package io.weft.node.api.view;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives the host an endpoint on a network. If it has one, null keeps the current value.
 *
 * @param ip a specific address, or null for the next free one
 * @param name null for {@code HOST-NETWORK}
 * @param aliases extra DNS names
 * @param dns whether to resolve the network's names on this host
 */
public record ExposeRequest(
    String network,
    @Nullable String ip,
    @Nullable String name,
    @Nullable SortedMap<String, String> labels,
    @Nullable List<String> aliases,
    @Nullable Boolean dns) {}
