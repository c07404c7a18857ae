package io.weft.overlay.planner;

import io.weft.collect.PersistentMap;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.vxlan.desired.LocalPort;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The endpoints of a network that is present on this host.
 *
 * @param known empty while the registry replica lacks the network
 * @param local this host's endpoints, by ID
 * @param ports the local endpoints other than gateways, by device name
 * @param holders the endpoint, local or remote, whose claim to each address prevails
 * @param routers the gateways that advertise a subnet without masquerade
 */
public record NetworkEndpoints(
    String id,
    int vni,
    Optional<Network> known,
    PersistentMap<String, EndpointRecord> local,
    PersistentMap<String, LocalPort> ports,
    PersistentMap<InetAddress, PlacedEndpoint> holders,
    List<EndpointRecord> routers) {}
