package io.weft.overlay.registry.leases;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.ipam.LocalAddresses;
import io.weft.overlay.ipam.SpareRanges;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.Nothing;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.leases.LeaseCommands.ReturnRange;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules for parts of host blocks, which let hosts share a nearly full network. */
final class RangeRules {
  private RangeRules() {}

  /**
   * Returns a range to the pool without quarantine, since its holder durably stopped using it
   * before the request.
   */
  static CommandResult returnRange(RegistryData data, ReturnRange c) {
    Lease lease = data.leases.at(c.networkId(), c.range().base()).filter(c::appliesTo).orElse(null);
    Network network = data.networks.withId(c.networkId());
    if (lease != null && (!c.range().isIpv6() || (network != null && network.splitsBlocks(true)))) {
      List<IpPrefix> quarantine = SpareRanges.without(lease.block(), c.range());
      if (data.leases.size() - 1 + quarantine.size() > RegistryLimits.MAX_LEASES) {
        return Refusals.leaseLimit();
      }
      data.leases.release(lease);
      for (IpPrefix part : quarantine) {
        data.leases.put(
            new Lease(
                lease.networkId(),
                lease.networkName(),
                part,
                lease.holder(),
                lease.fence(),
                LeaseState.LEASED,
                0));
      }
    }
    return new Done(new Nothing());
  }

  /** The lowest free host block, or else the largest free part of one. */
  static Optional<IpPrefix> largestFree(
      RegistryData data, Network network, IpPrefix subnet, List<IpPrefix> avoid) {
    List<IpPrefix> skipped = new ArrayList<>(avoid);
    skipped.addAll(Service.virtualAddresses(data.servicesByNetwork.get(network.name()), network));
    skipped.addAll(network.reservedRanges());
    IpPrefix pool = network.ranges().within(subnet);
    int bits = subnet.ip().bits();
    int length =
        Math.max(
            pool.length(),
            subnet.isIpv6() ? network.hostBlockLength6() : network.hostBlockLength());
    Optional<IpPrefix> free;
    do {
      if (length == bits) {
        Stream.of(subnet.base(), subnet.last())
            .filter(end -> LocalAddresses.isNeverGiven(subnet, end))
            .forEach(end -> skipped.add(new IpPrefix(end, bits)));
      }
      free = data.leases.lowestFree(network.id(), pool, length, skipped);
    } while (free.isEmpty() && splits(data, network, subnet) && ++length <= bits);
    return free;
  }

  /** The largest free part of its host block that contains this unleased, unreserved address. */
  static IpPrefix freeAround(RegistryData data, Network network, IpAddress address) {
    IpPrefix range = network.leasedWith(address);
    List<IpPrefix> virtual =
        Service.virtualAddresses(data.servicesByNetwork.get(network.name()), network);
    while (!isFree(data, network, range) || virtual.stream().anyMatch(range::overlaps)) {
      range = IpPrefix.around(address, range.length() + 1);
    }
    return range;
  }

  private static boolean isFree(RegistryData data, Network network, IpPrefix range) {
    return network.reservedRanges().stream().noneMatch(range::overlaps)
        && data.leases.overlapping(network.id(), range).isEmpty();
  }

  static boolean splits(RegistryData data, Network network, IpPrefix range) {
    return Capability.RANGE_RETURNS.availableAt(data.featureLevel)
        && network.splitsBlocks(range.isIpv6());
  }
}
