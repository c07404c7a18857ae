package io.weft.hostnet.gateway;

import static java.util.stream.Collectors.toSet;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.attach.WiringException;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.RouteTables;
import io.weft.vxlan.kernel.VethSpec;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The point-to-point veth pair that carries an endpoint's default route. Its addresses are local to
 * the host, so the network gives up no address and the host needs no route into it.
 */
final class GatewayLink {
  static final IpPrefix RANGE_V4 = IpPrefix.parse("169.254.96.0/20");
  static final IpPrefix RANGE_V6 = IpPrefix.parse("fd77:6566:7467::/116");

  /** Address pairs in each range. */
  private static final int SLOTS = 2048;

  private static final String INNER_NAME = DeviceNames.INNER_GATEWAY;

  /** A router needs a link-local source for neighbour solicitations. */
  private static final IpPrefix LINK_LOCAL = IpPrefix.parse("fe80::1/64");

  private GatewayLink() {}

  /** Creates and configures the pair, but leaves the host's end down. */
  static void create(Kernel host, String endpointId, Path netns, int mtu, boolean ipv6) {
    String name = DeviceNames.gateway(endpointId);
    try (NetworkNamespace target = NetworkNamespace.open(netns);
        Kernel inside = LinuxKernel.open(target)) {
      check(target, netns, ipv6);
      int slot = freeSlot(host, endpointId);
      host.change(
          new KernelChange.CreateVeth(
              new VethSpec(name, "weft gateway", mtu, INNER_NAME, null, target.fd())));
      host.change(new KernelChange.NoIpv6Autoconf(name));
      inside.change(new KernelChange.NoIpv6Autoconf(INNER_NAME));
      inside.change(new KernelChange.SetUp(INNER_NAME, true));
      for (IpPrefix range : ipv6 ? List.of(RANGE_V4, RANGE_V6) : List.of(RANGE_V4)) {
        IpPrefix gateway = address(range, 2 * slot);
        IpPrefix anywhere = IpPrefix.parse(range.isIpv6() ? "::/0" : "0.0.0.0/0");
        inside.change(new KernelChange.PutAddress(INNER_NAME, address(range, 2 * slot + 1)));
        inside.change(
            new KernelChange.PutRoute(new Route(anywhere, gateway.address(), INNER_NAME)));
      }
      for (IpPrefix own : hostAddresses(address(RANGE_V4, 2 * slot), ipv6)) {
        host.change(new KernelChange.PutAddress(name, own));
      }
    }
  }

  /** The host's addresses on the link that has this IPv4 address at either end, if it is valid. */
  static List<IpPrefix> hostAddresses(IpPrefix end, boolean ipv6) {
    if (end.isIpv6() || !RANGE_V4.contains(end.ip())) {
      return List.of();
    }
    int offset = ByteBuffer.wrap(end.address().getAddress()).getInt() & (2 * SLOTS - 2);
    return ipv6
        ? List.of(address(RANGE_V4, offset), address(RANGE_V6, offset), LINK_LOCAL)
        : List.of(address(RANGE_V4, offset));
  }

  private static void check(NetworkNamespace target, Path netns, boolean ipv6) {
    try (NetworkNamespace host = NetworkNamespace.current()) {
      if (host.sameAs(target)) {
        throw refused("--default-route cannot apply to the host itself; use --netns or --pid");
      }
    }
    if (target.call(
        () -> RouteTables.hasDefaultRoute(false) || (ipv6 && RouteTables.hasDefaultRoute(true)))) {
      throw refused(netns + " already has a default route; remove it or omit --default-route");
    }
    if (ipv6 && !Forwarding.supportsIpv6()) {
      throw refused(
          "an IPv6 default route needs Linux 6.17, or net.ipv6.conf.all.forwarding=1 on the host");
    }
  }

  /**
   * Finds an unused address pair. The search starts at a hash of the ID, so that a new endpoint
   * rarely inherits an old one's conntrack entries.
   */
  private static int freeSlot(Kernel host, String endpointId) {
    Set<IpPrefix> used = host.addresses().stream().map(InterfaceAddress::prefix).collect(toSet());
    for (int i = 0; i < SLOTS; i++) {
      int slot = Math.floorMod(endpointId.hashCode() + i, SLOTS);
      if (!used.contains(address(RANGE_V4, 2 * slot))) {
        return slot;
      }
    }
    throw refused("this host already has " + SLOTS + " default routes; detach an endpoint");
  }

  /** An address of the range, as a /31 or /127. */
  private static IpPrefix address(IpPrefix range, int offset) {
    byte[] bytes = range.address().getAddress();
    bytes[bytes.length - 2] |= (byte) (offset >> Byte.SIZE);
    bytes[bytes.length - 1] = (byte) offset;
    try {
      return new IpPrefix(InetAddress.getByAddress(bytes), bytes.length * Byte.SIZE - 1);
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  private static WiringException refused(String message) {
    return new WiringException(WiringException.Kind.INVALID, message);
  }
}
