package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * A service that is to have an address.
 *
 * @param network the network's name
 * @param ip one of the network's reserved addresses, null for the lowest that is free
 */
public record ServiceRequest(String name, String network, @Nullable String ip) {}
