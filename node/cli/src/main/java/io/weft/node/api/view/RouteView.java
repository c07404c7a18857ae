package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * A subnet that a host routes.
 *
 * @param type {@code advertised}, {@code exported}, or {@code default} for the host's CNI
 *     containers
 * @param gateway the host's address on the network
 * @param state {@code active}; {@code standby} while another host is preferred; {@code pending}
 *     until an admin approves a worker's route
 * @param table the kernel routing table of an exported block
 */
public record RouteView(
    String network,
    String subnet,
    String type,
    String host,
    String gateway,
    String state,
    @Nullable Integer metric,
    boolean masquerade,
    @Nullable Integer table) {}
