package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * Whether policy allows a connection.
 *
 * @param policy the deciding policy; null if neither end is isolated
 * @param rule the allowing rule's position in it, from 1
 * @param egress the reason on the source's side
 * @param ingress the reason on the destination's side
 */
public record PolicyVerdictView(
    String from,
    String to,
    String port,
    boolean allowed,
    @Nullable String policy,
    @Nullable Integer rule,
    String egress,
    String ingress) {}
