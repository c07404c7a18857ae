package io.weft.node.api.view;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * An active host of the registry.
 *
 * @param present false if it has failed
 * @param labels only region, zone and region-gateway
 * @param nat the public address of its NAT; null without one
 * @param espPort 0 if unknown
 * @param udpBlocked reported only above the full mesh limit
 * @param unreachable the IDs of live hosts to which it cannot get a direct link
 */
public record TopologyHostView(
    String id,
    String name,
    boolean present,
    SortedMap<String, String> labels,
    boolean relay,
    @Nullable String nat,
    int espPort,
    boolean udpBlocked,
    List<String> unreachable,
    boolean worker) {}
