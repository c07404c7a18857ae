package io.weft.overlay.registry;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.input.Nearest;
import io.weft.overlay.ipam.LocalAddresses;
import io.weft.overlay.ipam.SpareRanges;
import io.weft.vxlan.desired.Bandwidth;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A network of the cluster.
 *
 * @param name unique among current networks
 * @param id never reused
 * @param vni 1 to 16777214
 * @param mtu an upper bound; hosts lower it to fit their tunnels
 * @param hostBlockLength prefix length of a host's IPv4 block
 * @param hostBlockLength6 prefix length of a host's IPv6 block; 0 without IPv6
 * @param reserved a range of {@code subnet} whose addresses are leased singly on request, or null
 * @param composeKey its key in the Compose file that created it, or empty
 * @param settings those that can change; {@code docker-interfaces} is always stated
 * @param ranges the limits on dynamic addresses
 */
public record Network(
    String name,
    String id,
    int vni,
    IpPrefix subnet,
    @Nullable IpPrefix subnet6,
    int mtu,
    int hostBlockLength,
    int hostBlockLength6,
    @Nullable IpPrefix reserved,
    String composeKey,
    ComposeOrigin composeOrigin,
    AddressRanges ranges,
    NetworkSettings settings) {

  public Network {
    settings = settings.withoutDefaults();
  }

  /** A network that Compose did not create. */
  public Network(
      String name,
      String id,
      int vni,
      IpPrefix subnet,
      @Nullable IpPrefix subnet6,
      int mtu,
      int hostBlockLength,
      int hostBlockLength6,
      @Nullable IpPrefix reserved,
      NetworkKind kind) {
    this(
        name,
        id,
        vni,
        subnet,
        subnet6,
        mtu,
        hostBlockLength,
        hostBlockLength6,
        reserved,
        "",
        ComposeOrigin.NONE,
        AddressRanges.NONE,
        NetworkSettings.of(NetworkSetting.KIND, kind)
            .with(NetworkSetting.DOCKER_INTERFACES, DockerInterfaces.TWO));
  }

  /** An overlay network. */
  public Network(
      String name,
      String id,
      int vni,
      IpPrefix subnet,
      @Nullable IpPrefix subnet6,
      int mtu,
      int hostBlockLength,
      int hostBlockLength6,
      @Nullable IpPrefix reserved) {
    this(
        name,
        id,
        vni,
        subnet,
        subnet6,
        mtu,
        hostBlockLength,
        hostBlockLength6,
        reserved,
        NetworkKind.OVERLAY);
  }

  /** This network after an update. */
  public Network with(NetworkSettings update) {
    NetworkSettings next = update.orElse(settings);
    // Docker's driver turns label services on by itself, so that does not outdate Compose's hash.
    boolean keepsHash =
        next.changesFrom(settings).stated().stream()
            .allMatch(NetworkSetting.LABEL_SERVICES::equals);
    return new Network(
        name,
        id,
        vni,
        subnet,
        subnet6,
        mtu,
        hostBlockLength,
        hostBlockLength6,
        reserved,
        composeKey,
        keepsHash ? composeOrigin : composeOrigin.withoutHash(),
        ranges,
        next);
  }

  /** This network under another ID and VNI. */
  public Network renumbered(String newId, int newVni) {
    return new Network(
        name,
        newId,
        newVni,
        subnet,
        subnet6,
        mtu,
        hostBlockLength,
        hostBlockLength6,
        reserved,
        composeKey,
        composeOrigin,
        ranges,
        settings);
  }

  public NetworkKind kind() {
    return settings.valueOf(NetworkSetting.KIND);
  }

  /** Whether its endpoints' labels may define services. */
  public boolean labelServices() {
    return settings.valueOf(NetworkSetting.LABEL_SERVICES);
  }

  public DockerInterfaces dockerInterfaces() {
    return settings.valueOf(NetworkSetting.DOCKER_INTERFACES);
  }

  /** This network with {@code hidden} in place of a mode that users can no longer choose. */
  public Network migrated() {
    return kind() == NetworkKind.POOL || dockerInterfaces() == DockerInterfaces.ONE
        ? this
        : with(NetworkSettings.of(NetworkSetting.DOCKER_INTERFACES, DockerInterfaces.HIDDEN));
  }

  /** The limits of each endpoint that has no bandwidth label. */
  public Bandwidth bandwidth() {
    return settings.bandwidth();
  }

  /** The IPv4 subnet, followed by the IPv6 subnet if there is one. */
  public List<IpPrefix> subnets() {
    return subnet6 == null ? List.of(subnet) : List.of(subnet, subnet6);
  }

  /** The subnet of this address's family, or null. */
  public @Nullable IpPrefix subnetFor(IpAddress address) {
    return address.isIpv6() ? subnet6 : subnet;
  }

  /** Whether any address is reserved. */
  public boolean hasReserved() {
    return reserved != null || !ranges.isEmpty();
  }

  /** Whether the block lies in one of the {@link #reservedRanges}. */
  public boolean reserves(IpPrefix block) {
    if (reserved != null && reserved.contains(block)) {
      return true;
    }
    IpPrefix whole = ranges.isEmpty() ? null : subnetFor(block.ip());
    return whole != null
        && whole.contains(block)
        && (!ranges.within(whole).overlaps(block)
            || (block.length() == block.ip().bits() && ranges.isAuxiliary(block.ip())));
  }

  /** Whether the address is assigned only on request, and then leased singly. */
  public boolean reserves(IpAddress address) {
    return hasReserved() && reserves(new IpPrefix(address, address.bits()));
  }

  /** The reserved parts of both subnets. They may overlap. */
  public List<IpPrefix> reservedRanges() {
    List<IpPrefix> parts = new ArrayList<>();
    if (reserved != null) {
      parts.add(reserved);
    }
    subnets().forEach(whole -> parts.addAll(SpareRanges.without(whole, ranges.within(whole))));
    ranges.auxiliary().forEach(one -> parts.add(new IpPrefix(one.address(), one.address().bits())));
    return parts;
  }

  /** The fewest prefixes that cover the dynamic addresses of one of the subnets. */
  public List<IpPrefix> dynamicRanges(IpPrefix whole) {
    List<IpPrefix> left = List.of(whole);
    for (IpPrefix part : reservedRanges()) {
      left = left.stream().flatMap(range -> SpareRanges.without(range, part).stream()).toList();
    }
    return left;
  }

  /** How many dynamic addresses one of the subnets has. */
  public BigInteger dynamicCapacity(IpPrefix whole) {
    return dynamicRanges(whole).stream()
        .map(range -> LocalAddresses.capacity(whole, range))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /**
   * Whether hosts may hold parts of this family's blocks. IPv6 blocks are split only in a network
   * with {@link #ranges}, where they can be small enough to fill.
   */
  public boolean splitsBlocks(boolean ipv6) {
    return !ipv6 || !ranges.isEmpty();
  }

  /**
   * The prefix that a host must lease to use this address: its block, or the address alone if it is
   * reserved.
   */
  public IpPrefix leasedWith(IpAddress address) {
    int length = address.isIpv6() ? hostBlockLength6 : hostBlockLength;
    return IpPrefix.around(address, reserves(address) ? address.bits() : length);
  }

  /** Whether a host can have a lease of just this block. */
  public boolean mayLease(IpPrefix block) {
    IpPrefix range = block.isIpv6() ? subnet6 : subnet;
    return range != null
        && range.contains(block)
        && leasedWith(block.base()).equals(block)
        && (!hasReserved()
            || reserves(block)
            || reservedRanges().stream().noneMatch(block::overlaps));
  }

  /** Pairs each address with the prefix length of its subnet. */
  public List<IpPrefix> interfaceAddresses(List<InetAddress> ips) {
    return ips.stream()
        .map(ip ->
            new IpPrefix(
                ip, (IpAddress.of(ip).isIpv6() && subnet6 != null ? subnet6 : subnet).length()))
        .toList();
  }

  /** Whether either subnet overlaps the prefix. */
  public boolean overlaps(IpPrefix prefix) {
    return subnet.overlaps(prefix) || (subnet6 != null && subnet6.overlaps(prefix));
  }

  /** The error for an unknown network, with the known name that was probably meant. */
  public static String notFound(String name, Stream<String> known) {
    String hint = Nearest.hint(name, known.toList());
    return "there is no network '%s'%s"
        .formatted(
            name, hint.isEmpty() ? "; see 'weft networks', or run 'weft network create'" : hint);
  }
}
