package io.weft.overlay.check;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.ipam.LocalAddresses;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import io.weft.security.identity.NodeId;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One subnet of a network, with the leases and the endpoints in it. */
final class Subnet {
  /** An endpoint's claim to an address. */
  record Claim(NodeId host, EndpointRecord endpoint) {}

  private final Network network;
  private final IpPrefix range;
  private final int blockLength;
  private final List<Lease> leases = new ArrayList<>();
  private final List<Lease> reserved = new ArrayList<>();
  private final TreeMap<IpAddress, List<Claim>> claims = new TreeMap<>();
  private long endpoints;

  private Subnet(Network network, IpPrefix range, int blockLength) {
    this.network = network;
    this.range = range;
    this.blockLength = blockLength;
  }

  /** A network's subnets, IPv4 first. */
  static List<Subnet> of(Network network) {
    List<Subnet> subnets = new ArrayList<>();
    subnets.add(new Subnet(network, network.subnet(), network.hostBlockLength()));
    IpPrefix subnet6 = network.subnet6();
    if (subnet6 != null) {
      subnets.add(new Subnet(network, subnet6, network.hostBlockLength6()));
    }
    return subnets;
  }

  Network network() {
    return network;
  }

  IpPrefix range() {
    return range;
  }

  int blockLength() {
    return blockLength;
  }

  void add(Lease lease) {
    (network.reserves(lease.block()) ? reserved : leases).add(lease);
  }

  /** The active single-address leases in the reserved range. */
  List<Lease> leasedAlone() {
    return reserved.stream().filter(l -> l.state() == LeaseState.LEASED).toList();
  }

  /** Adds an endpoint with its addresses in this subnet. */
  void add(Claim claim, SortedSet<IpAddress> addresses) {
    endpoints++;
    addresses.forEach(a -> claims.computeIfAbsent(a, any -> new ArrayList<>()).add(claim));
  }

  SortedMap<IpAddress, List<Claim>> claims() {
    return claims;
  }

  /** The active block leases, sorted by block. */
  List<Lease> leased() {
    return leases.stream().filter(l -> l.state() == LeaseState.LEASED).toList();
  }

  /** The quarantined and fenced block leases, sorted by block. */
  List<Lease> resting() {
    return leases.stream().filter(l -> l.state() != LeaseState.LEASED).toList();
  }

  boolean isUsed(IpPrefix block) {
    return !within(block).isEmpty();
  }

  boolean hasRoom(IpPrefix block) {
    BigInteger used = BigInteger.valueOf(within(block).size());
    return used.compareTo(LocalAddresses.capacity(range, block)) < 0;
  }

  private SortedMap<IpAddress, List<Claim>> within(IpPrefix block) {
    return claims.subMap(block.base(), true, block.last(), true);
  }

  /** Counts the blocks that contain no reserved address. */
  private long blocks() {
    return network.dynamicRanges(range).stream()
        .filter(part -> part.length() <= blockLength)
        .mapToLong(part -> part.blockCount(blockLength).longValueExact())
        .sum();
  }

  long free() {
    return blocks() - blocksOf(leases.stream());
  }

  private long count(LeaseState state) {
    return blocksOf(leases.stream().filter(l -> l.state() == state));
  }

  /** A split block counts once. */
  private long blocksOf(Stream<Lease> some) {
    return some.map(l -> network.leasedWith(l.block().base()))
        .filter(network::mayLease)
        .distinct()
        .count();
  }

  /** Whether an address is unleased, or unused at a holder that can return it. */
  boolean hasSpare(Predicate<NodeId> present) {
    BigInteger unavailable =
        leases.stream()
            .filter(l ->
                l.state() != LeaseState.LEASED || !present.test(l.holder()) || !hasRoom(l.block()))
            .map(Lease::block)
            .map(block -> LocalAddresses.capacity(range, block))
            .reduce(BigInteger.ZERO, BigInteger::add);
    return network.splitsBlocks(range.isIpv6())
        && unavailable.compareTo(network.dynamicCapacity(range)) < 0;
  }

  SubnetUse use() {
    return new SubnetUse(
        network.name(),
        range,
        blocks(),
        count(LeaseState.LEASED),
        count(LeaseState.QUARANTINED),
        count(LeaseState.FENCED),
        free(),
        endpoints,
        claims.size());
  }
}
