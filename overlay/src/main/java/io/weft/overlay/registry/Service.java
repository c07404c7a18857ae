package io.weft.overlay.registry;

import io.weft.vxlan.ip.IpAddress;

/**
 * A name for one of a network's reserved addresses. It stays the service's while no endpoint has
 * it, and whichever host runs that endpoint.
 *
 * @param name one in the whole cluster
 * @param network the network's name
 */
public record Service(String name, String network, IpAddress address) {}
