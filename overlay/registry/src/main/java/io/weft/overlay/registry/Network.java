package io.weft.overlay.registry;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.Bandwidth;
import java.net.InetAddress;
import java.util.List;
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
 * @param labelServices whether its endpoints' labels may define services
 * @param bandwidth the limits of each endpoint that has no bandwidth label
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
    NetworkKind kind,
    String composeKey,
    boolean labelServices,
    DockerInterfaces dockerInterfaces,
    ComposeOrigin composeOrigin,
    Bandwidth bandwidth) {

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
        kind,
        "",
        false,
        DockerInterfaces.TWO,
        ComposeOrigin.NONE,
        Bandwidth.UNLIMITED);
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

  /** This network with new values for the settings that can change. */
  public Network with(
      NetworkKind newKind,
      boolean newLabelServices,
      DockerInterfaces interfaces,
      Bandwidth limits) {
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
        newKind,
        composeKey,
        newLabelServices,
        interfaces,
        newKind == kind && interfaces == dockerInterfaces && limits.equals(bandwidth)
            ? composeOrigin
            : composeOrigin.withoutHash(),
        limits);
  }

  /** Whether all of the block lies in the reserved part. */
  public boolean reserves(IpPrefix block) {
    return reserved != null && reserved.contains(block);
  }

  /** Whether the address lies in the reserved part. */
  public boolean reserves(IpAddress address) {
    return reserved != null && reserved.contains(address);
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
        && (reserved == null || reserves(block) || !reserved.overlaps(block));
  }

  /** Pairs each address with the prefix length of its subnet. */
  public List<IpPrefix> interfaceAddresses(List<InetAddress> ips) {
    return ips.stream()
        .map(
            ip ->
                new IpPrefix(
                    ip, (IpAddress.of(ip).isIpv6() && subnet6 != null ? subnet6 : subnet).length()))
        .toList();
  }

  /** Whether either subnet overlaps the prefix. */
  public boolean overlaps(IpPrefix prefix) {
    return subnet.overlaps(prefix) || (subnet6 != null && subnet6.overlaps(prefix));
  }
}
