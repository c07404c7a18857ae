package io.weft.overlay.health;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.endpoint.PlanFailure;
import io.weft.overlay.ipam.LocalAddresses;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.Service;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Predicts whether this host can attach one more container to a network. */
public final class AttachReadiness {
  /** The problems under which the core refuses to allocate an address. */
  private static final Set<String> BLOCKING =
      Set.of("identity-conflict", "leases-unconfirmed", "membership-expired", "disk-write-failed");

  private AttachReadiness() {}

  /** Why an attach would fail. For the control thread. */
  public static Optional<String> obstacle(HostQueries core, Network network) {
    return fault(core, network).or(() -> addressShortage(core, network));
  }

  /** Why an attach would fail even with a free address. */
  public static Optional<String> fault(EndpointQueries core, Network network) {
    if (network.kind() == NetworkKind.POOL) {
      return Optional.of("the plugin needs an overlay network");
    }
    return core.problems().stream()
        .filter(problem -> BLOCKING.contains(problem.code()))
        .findFirst()
        .map(problem -> problem.message() + "; " + problem.remedy())
        .or(() -> core.lifecycle().planFailure(network.vni()).map(PlanFailure::text));
  }

  private static Optional<String> addressShortage(HostQueries core, Network network) {
    long leased =
        core.registry().leasesOf(network.id(), core.self().id()).stream()
            .map(Lease::block)
            .filter(block -> !block.isIpv6() && !network.reserves(block))
            .mapToLong(block -> capacity(network, block))
            .sum();
    if (dynamic(network, addresses(network, core.lifecycle().inUse().stream())) < leased) {
      return Optional.empty();
    }
    if (!core.registryInReach()) {
      return Optional.of("this host needs a new address block, and the registry has no quorum");
    }
    Stream<IpAddress> used =
        Stream.concat(
            addresses(network, core.lastKnownEndpoints().values().stream().flatMap(List::stream)),
            core.registry().services().stream().map(Service::address));
    return dynamic(network, used) < network.dynamicCapacity(network.subnet()).longValue()
        ? Optional.empty()
        : Optional.of("network %s has no free address; remove endpoints".formatted(network.name()));
  }

  private static long capacity(Network network, IpPrefix range) {
    return LocalAddresses.capacity(network.subnet(), range).longValue();
  }

  private static Stream<IpAddress> addresses(Network network, Stream<EndpointRecord> endpoints) {
    return endpoints
        .filter(e -> e.networkId().equals(network.id()))
        .flatMap(e -> e.ips().stream())
        .map(IpAddress::of);
  }

  private static long dynamic(Network network, Stream<IpAddress> addresses) {
    return addresses.filter(ip -> network.subnet().contains(ip) && !network.reserves(ip)).count();
  }
}
