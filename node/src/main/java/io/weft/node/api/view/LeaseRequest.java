package io.weft.node.api.view;

/**
 * Asks for a block for this host.
 *
 * @param network the name of the network
 */
public record LeaseRequest(String network) {}
