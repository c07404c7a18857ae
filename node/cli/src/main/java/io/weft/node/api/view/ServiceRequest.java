package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * A service to create.
 *
 * @param network the network's name
 * @param ip null to choose one
 * @param balancer null for a reserved address without load balancing
 */
public record ServiceRequest(
    String name, String network, @Nullable String ip, @Nullable BalancerView balancer) {}
