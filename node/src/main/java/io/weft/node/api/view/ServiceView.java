package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * A service's address.
 *
 * @param network the network's name
 * @param host the identity of the host that has the address now, null for none
 */
public record ServiceView(String name, String network, String ip, @Nullable String host) {}
