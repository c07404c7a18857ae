package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.ipam.LocalAddresses;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Allocates this host's addresses round-robin, so that a released address, which may still be in
 * neighbour caches, is reused last. The position is saved with the endpoints.
 */
final class AddressRing {
  private record Ring(String networkId, boolean ipv6) implements Comparable<Ring> {
    @Override
    public int compareTo(Ring other) {
      int byNetwork = networkId.compareTo(other.networkId);
      return byNetwork != 0 ? byNetwork : Boolean.compare(ipv6, other.ipv6);
    }
  }

  /**
   * Address preferences that override the ring's order.
   *
   * @param wanted required addresses, at most one of each family
   * @param first tried before the ring
   * @param last used only when no other is free
   */
  record Preference(List<IpAddress> wanted, List<IpAddress> first, List<IpAddress> last) {}

  private final EndpointHost host;
  private final TreeMap<Ring, IpAddress> lastGiven = new TreeMap<>();

  AddressRing(EndpointHost host, List<LastGiven> stored) {
    this.host = host;
    for (LastGiven last : stored) {
      IpAddress address = IpAddress.of(last.address());
      lastGiven.put(new Ring(last.networkId(), address.isIpv6()), address);
    }
  }

  /**
   * Allocates an address from each of these subnets.
   *
   * @param taken all addresses of the network that are in use here
   */
  List<InetAddress> give(
      Network network,
      List<IpPrefix> subnets,
      List<IpPrefix> leases,
      SortedSet<IpAddress> taken,
      Preference preference)
      throws LocalAddresses.UnavailableException {
    List<IpAddress> chosen = new ArrayList<>();
    for (IpPrefix subnet : subnets) {
      IpAddress ofFamily =
          preference.wanted().stream()
              .filter(ip -> ip.isIpv6() == subnet.isIpv6())
              .findFirst()
              .orElse(null);
      chosen.add(
          ofFamily != null
              ? pick(network, subnet, leases, taken, ofFamily)
              : pickFree(network, subnet, leases, taken, preference));
    }
    for (IpAddress address : chosen) {
      if (!preference.wanted().contains(address) && !preference.first().contains(address)) {
        lastGiven.put(new Ring(network.id(), address.isIpv6()), address);
      }
    }
    return chosen.stream().map(IpAddress::toInetAddress).toList();
  }

  private IpAddress pickFree(
      Network network,
      IpPrefix subnet,
      List<IpPrefix> leases,
      SortedSet<IpAddress> taken,
      Preference preference)
      throws LocalAddresses.UnavailableException {
    Predicate<IpAddress> free =
        ip ->
            subnet.contains(ip)
                && !taken.contains(ip)
                && !network.reserves(ip)
                && leases.stream().anyMatch(block -> block.contains(ip));
    Optional<IpAddress> former = preference.first().stream().filter(free).findFirst();
    if (former.isPresent()) {
      return former.get();
    }
    SortedSet<IpAddress> avoided = taken;
    if (!preference.last().isEmpty()) {
      avoided = new TreeSet<>(taken);
      avoided.addAll(preference.last());
    }
    try {
      return pick(network, subnet, leases, avoided, null);
    } catch (LocalAddresses.UnavailableException e) {
      return preference.last().stream().filter(free).findFirst().orElseThrow(() -> e);
    }
  }

  private IpAddress pick(
      Network network,
      IpPrefix subnet,
      List<IpPrefix> leases,
      SortedSet<IpAddress> taken,
      @Nullable IpAddress wanted)
      throws LocalAddresses.UnavailableException {
    List<IpPrefix> blocks =
        leases.stream()
            .filter(subnet::contains)
            .filter(block -> wanted != null || !network.reserves(block))
            .toList();
    IpAddress last = lastGiven.get(new Ring(network.id(), subnet.isIpv6()));
    if (last == null) {
      // Kept by nobody yet: behind the highest that is in use.
      last =
          taken.stream()
              .filter(t -> t.isIpv6() == subnet.isIpv6())
              .max(IpAddress::compareTo)
              .orElse(null);
    }
    return LocalAddresses.pick(subnet, blocks, taken, wanted, last);
  }

  /** Advances the ring past a released address that would otherwise be allocated next. */
  void givenBack(Network network, List<InetAddress> ips, SortedSet<IpAddress> taken) {
    List<IpPrefix> leases =
        host.registry().leasesOf(network.id(), host.self()).stream().map(Lease::block).toList();
    for (InetAddress ip : ips) {
      IpAddress address = IpAddress.of(ip);
      IpPrefix subnet = address.isIpv6() ? network.subnet6() : network.subnet();
      try {
        if (subnet != null && pick(network, subnet, leases, taken, null).equals(address)) {
          lastGiven.put(new Ring(network.id(), address.isIpv6()), address);
        }
      } catch (LocalAddresses.UnavailableException e) {
        // Its lease is gone: it will not be given again.
      }
    }
  }

  /** The ring's positions, for saving. Removed networks are omitted. */
  List<LastGiven> lastGiven() {
    if (host.registry().created()) {
      lastGiven.keySet().removeIf(ring -> host.registry().networkById(ring.networkId()).isEmpty());
    }
    return lastGiven.entrySet().stream()
        .map(e -> new LastGiven(e.getKey().networkId(), e.getValue().toInetAddress()))
        .toList();
  }
}
