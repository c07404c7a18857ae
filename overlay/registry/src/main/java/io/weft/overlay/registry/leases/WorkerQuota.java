package io.weft.overlay.registry.leases;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.Scope;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.security.identity.NodeId;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps a worker's leases within its scope and quota. */
final class WorkerQuota {
  private WorkerQuota() {}

  /** Why the host cannot lease this range in addition to those it has, or null. */
  static @Nullable Refused check(RegistryData data, NodeId id, Network network, IpPrefix range) {
    Host host = data.hosts.get(id);
    if (host == null || !host.grant().isWorker()) {
      return null;
    }
    Refused outside = checkNetwork(data, id, network);
    if (outside != null) {
      return outside;
    }
    for (Service service : data.services.values()) {
      if (range.contains(service.address()) && !mayHold(host.grant().scope(), service)) {
        return forbidden(
            host, "service '%s' is outside its scope".formatted(service.name()), "--endpoint-name");
      }
    }
    if (Service.virtualAddresses(data.servicesByNetwork.get(network.name()), network).stream()
        .anyMatch(range::overlaps)) {
      return new Refused(RefusalCode.FORBIDDEN, range + " is kept for load-balanced services");
    }
    Set<IpPrefix> used = used(data, id, network, range);
    return used.size() < host.grant().maxBlocks() || used.contains(network.leasedWith(range.base()))
        ? null
        : forbidden(
            host,
            "its quota of %s (%d) in network '%s' is used up"
                .formatted(
                    network.reserves(range) ? "reserved addresses" : "blocks",
                    host.grant().maxBlocks(),
                    network.name()),
            "--max-blocks");
  }

  /**
   * Whether a worker may hold a service's address. A limit on labels is meant to keep it out of
   * services, so its scope must then allow the service's name explicitly.
   */
  private static boolean mayHold(Scope scope, Service service) {
    return scope.names().isEmpty()
        ? scope.endpointLabels().isEmpty()
        : scope.matchesName(service.name());
  }

  static @Nullable Refused checkNetwork(RegistryData data, NodeId id, Network network) {
    Host host = data.hosts.get(id);
    return host == null || host.grant().scope().allowsNetwork(network.name())
        ? null
        : forbidden(
            host, "network '%s' is outside its scope".formatted(network.name()), "--network");
  }

  /**
   * Counts parts of blocks and quarantined leases too, so that neither splitting nor leaving frees
   * quota.
   */
  private static Set<IpPrefix> used(RegistryData data, NodeId id, Network network, IpPrefix like) {
    return Stream.of(LeaseState.values())
        .flatMap(state -> data.leases.heldBy(id, network.id(), state).stream())
        .map(Lease::block)
        .filter(block ->
            block.isIpv6() == like.isIpv6() && network.reserves(block) == network.reserves(like))
        .map(block -> network.leasedWith(block.base()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Refused forbidden(Host host, String cause, String flag) {
    return new Refused(
        RefusalCode.FORBIDDEN,
        "host %s is a worker, and %s; an admin can change that with 'weft node demote %s %s'"
            .formatted(host.name(), cause, host.name(), flag));
  }
}
