package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This node's status.
 *
 * @param node its immutable ID, in hex
 * @param address its gossip address, such as "10.0.0.1:7940"
 * @param state "starting", "alive" or "leaving"
 * @param raftRole "leader", "follower", "candidate", "client" (not a voter) or "none"
 * @param term null on a non-voter
 * @param members including this node, excluding those that left
 * @param driver "kernel", "user" or "clear"
 * @param driverWhy why that driver was chosen
 * @param mtu the largest overlay MTU on this underlay
 * @param featureLevel the cluster's feature level
 * @param supportedFeatureLevel the highest level that this node advertises
 * @param outdatedHosts active hosts that keep the cluster below this build's level
 * @param unreachableHosts active hosts that keep it there because their level is unknown
 * @param registryDiverged whether this replica's state hash differs from the leader's
 * @param health "ok", or the worst level of the warnings
 * @param warnings current problems, failures first
 * @param role "admin" or "worker"; null if unknown
 */
public record StatusView(
    String node,
    String name,
    String cluster,
    String address,
    String state,
    long generation,
    long incarnation,
    String raftRole,
    @Nullable Long term,
    long commitIndex,
    int members,
    int alive,
    String driver,
    String driverWhy,
    int mtu,
    String version,
    boolean stale,
    long ageSeconds,
    int featureLevel,
    int supportedFeatureLevel,
    List<String> outdatedHosts,
    List<String> unreachableHosts,
    boolean registryDiverged,
    String health,
    QuorumView quorum,
    TunnelCountsView tunnels,
    List<WarningView> warnings,
    @Nullable String role)
    implements RegistryRead {}
