package io.weft.overlay.health;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * How full a subnet is. IPv6 counts overflow a long, hence the doubles.
 *
 * @param used addresses of endpoints, including failed hosts' last known ones
 * @param free the other assignable addresses, inside and outside of leased blocks
 * @param freeBlocks blocks that are not leased, quarantined or reserved
 */
public record AddressUse(
    String network, String subnet, long used, double free, double blocks, double freeBlocks) {
  private static final double LOW_SHARE = 0.1;

  /** Immutable inputs, so that counting can run off the control thread. */
  public record Input(List<Network> networks, List<Lease> leases, ClusterEndpoints endpoints) {
    public static Input of(EndpointQueries core) {
      return new Input(
          List.copyOf(core.registry().networks()),
          List.copyOf(core.registry().leases()),
          core.lastKnownEndpointSnapshot());
    }
  }

  private record Family(String networkId, boolean ipv6) implements Comparable<Family> {
    @Override
    public int compareTo(Family other) {
      int order = networkId.compareTo(other.networkId);
      return order != 0 ? order : Boolean.compare(ipv6, other.ipv6);
    }
  }

  /** One entry for each subnet of each network. */
  public static List<AddressUse> count(Input input, long nowMillis) {
    Map<Family, Long> used = new TreeMap<>();
    Map<Family, Long> dynamic = new TreeMap<>();
    Map<String, Network> byId = new TreeMap<>();
    input.networks().forEach(network -> byId.put(network.id(), network));
    for (var ofHost : input.endpoints().byHost().values()) {
      for (EndpointRecord endpoint : ofHost.values()) {
        Network network = byId.get(endpoint.networkId());
        for (InetAddress ip : endpoint.ips()) {
          Family family = new Family(endpoint.networkId(), ip instanceof Inet6Address);
          used.merge(family, 1L, Long::sum);
          if (network != null
              && !network.ranges().isEmpty()
              && !network.reserves(IpAddress.of(ip))) {
            dynamic.merge(family, 1L, Long::sum);
          }
        }
      }
    }
    Map<Family, List<IpPrefix>> taken = new TreeMap<>();
    for (Lease lease : input.leases()) {
      if (lease.state() == LeaseState.LEASED || lease.reusableAtMillis() > nowMillis) {
        taken
            .computeIfAbsent(
                new Family(lease.networkId(), lease.block().isIpv6()), _ -> new ArrayList<>())
            .add(lease.block());
      }
    }
    List<AddressUse> all = new ArrayList<>();
    for (Network network : input.networks()) {
      for (IpPrefix subnet : network.subnets()) {
        Family family = new Family(network.id(), subnet.isIpv6());
        all.add(
            of(
                network,
                subnet,
                used.getOrDefault(family, 0L),
                dynamic.getOrDefault(family, 0L),
                taken.getOrDefault(family, List.of())));
      }
    }
    return all;
  }

  private static AddressUse of(
      Network network, IpPrefix subnet, long used, long dynamic, List<IpPrefix> taken) {
    int length = subnet.isIpv6() ? network.hostBlockLength6() : network.hostBlockLength();
    double blocks =
        Math.floor(
            network.dynamicRanges(subnet).stream()
                .mapToDouble(part -> blocksIn(part, length))
                .sum());
    double leased =
        taken.stream()
            .filter(block -> !network.reserves(block))
            .mapToDouble(block -> blocksIn(block, length))
            .sum();
    int unassignable = subnet.isIpv6() ? 1 : 2;
    // With an IP range, the warning must come when that range fills.
    double free =
        Math.max(
            0,
            network.ranges().isEmpty()
                ? subnet.size().doubleValue() - unassignable - (double) used
                : network.dynamicCapacity(subnet).doubleValue() - (double) dynamic);
    return new AddressUse(
        network.name(),
        subnet.toString(),
        used,
        free,
        blocks,
        Math.max(0, Math.floor(blocks - leased)));
  }

  private static double blocksIn(IpPrefix range, int blockLength) {
    return Math.scalb(1.0, blockLength - range.length());
  }

  /** Reports a subnet that is nearly full. */
  public void problems(Consumer<Problem> report) {
    String remedy =
        "remove unused endpoints and dead hosts, or use a larger subnet; see 'weft ipam check'";
    String name = "network " + network + " (" + subnet + ")";
    if (free < LOW_SHARE * (free + (double) used)) {
      report.accept(
          Problem.warn("addresses-low", name + " has " + (long) free + " free addresses", remedy));
    }
  }
}
