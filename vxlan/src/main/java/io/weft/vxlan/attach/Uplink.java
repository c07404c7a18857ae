package io.weft.vxlan.attach;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.kernel.DefaultRouteWatch;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.kernel.VethSpec;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A container's interface on {@code docker_gwbridge}, whose addresses other hosts cannot reach.
 * Hiding them leaves programs only the Weft address to announce. See
 * docs/internals/hidden-address.md.
 */
public final class Uplink {
  public static final String BRIDGE = "docker_gwbridge";

  private static final List<String> ARP_RESTRICTIONS = List.of("arp_ignore", "arp_announce");

  private static boolean warm;

  private final LinuxKernel host;
  private final Kernel inside;
  private final LinkState link;
  private final List<HiddenAddress> addresses;

  private Uplink(LinuxKernel host, Kernel inside, LinkState link) {
    this.host = host;
    this.inside = inside;
    this.link = link;
    addresses =
        Stream.of(false, true)
            .flatMap(ipv6 -> HiddenAddress.read(inside, link, ipv6, () -> gateways(host)).stream())
            .toList();
  }

  /** Reads a namespace's uplink; empty if it has none, or if Docker is still configuring it. */
  public static Optional<Uplink> find(LinuxKernel host, Kernel inside) {
    return inside.links().stream()
        .filter(link -> link.up() && leadsToBridge(host, link))
        .findFirst()
        .map(link -> new Uplink(host, inside, link))
        .filter(uplink -> uplink.addresses.stream().allMatch(HiddenAddress::isConfigured));
  }

  /**
   * Hides an address in a scratch namespace, once. That loads the classes and the kernel modules,
   * which would take longer than a container needs to start.
   */
  public static synchronized void warmUp() {
    if (warm) {
      return;
    }
    warm = true;
    IpPrefix own = IpPrefix.parse("192.0.2.2/24");
    try (NetworkNamespace scratch = NetworkNamespace.createPrivate()) {
      scratch.run(
          () -> {
            try (LinuxKernel kernel = LinuxKernel.open();
                var routes = new DefaultRouteWatch()) {
              kernel.changeAll(
                  List.of(
                      new KernelChange.CreateVeth(
                          new VethSpec("eth1", "", 1500, "eth0", null, VethSpec.SAME_NAMESPACE)),
                      new KernelChange.PutAddress("eth0", own),
                      new KernelChange.PutAddress("eth1", IpPrefix.parse("198.51.100.2/24")),
                      new KernelChange.SetUp("eth1", true),
                      new KernelChange.PutRoute(
                          Route.byDefault(InetAddress.ofLiteral("198.51.100.1"), "eth1", 0))));
              var _ = routes.await(0);
              var _ = find(kernel, kernel);
              new Uplink(kernel, kernel, kernel.link("eth1").orElseThrow())
                  .hide(List.of(own.address()), false);
            }
          });
    } catch (KernelException | LibcException | NetlinkException | MissingCapabilityException _) {
      // The same failure in a container's namespace is reported.
    }
  }

  private static boolean leadsToBridge(LinuxKernel host, LinkState inner) {
    return Optional.ofNullable(inner.peer())
        .flatMap(peer -> host.link(peer.index()))
        .filter(outer -> BRIDGE.equals(outer.master()))
        .map(LinkState::peer)
        .filter(back -> back.index() == inner.index())
        .isPresent();
  }

  private static List<IpPrefix> gateways(Kernel host) {
    return host.addresses().stream()
        .filter(address -> address.device().equals(BRIDGE))
        .map(InterfaceAddress::prefix)
        .toList();
  }

  /** The source addresses that Docker gave a device, whether or not they are hidden. */
  public static List<InetAddress> sourcesOf(Kernel inside, LinkState device) {
    return Stream.concat(
            HiddenAddress.addressesOf(inside, device).stream()
                .filter(own -> own.length() < own.ip().bits())
                .map(IpPrefix::address),
            HiddenAddress.hiddenOn(inside, device).stream())
        .distinct()
        .toList();
  }

  /**
   * Hides the uplink's addresses behind those of the container's first Weft interface. The
   * translation comes first, so a kernel that lacks NAT leaves the container as Docker made it.
   *
   * @param weft the container's Weft addresses
   * @param netAdmin whether it can configure its network. VPN clients and similar software read the
   *     uplink's address, so it gets the Weft address too. Their scripts may also flush the rules,
   *     which are then protected for as long as {@code inside} stays open
   */
  public void hide(List<InetAddress> weft, boolean netAdmin) {
    List<InetAddress> present =
        inside.addresses().stream()
            .filter(address -> !address.device().equals(link.name()))
            .sorted(Comparator.comparing(InterfaceAddress::device))
            .map(address -> address.prefix().address())
            .filter(weft::contains)
            .toList();
    if (present.isEmpty()) {
      return;
    }
    Map<InetAddress, InetAddress> own = new LinkedHashMap<>();
    List<KernelChange> changes = new ArrayList<>();
    for (HiddenAddress address : addresses) {
      boolean ipv6 = address.outer().isIpv6();
      Stream.concat(address.substitute().filter(present::contains).stream(), present.stream())
          .filter(ip -> IpPrefix.host(ip).isIpv6() == ipv6)
          .findFirst()
          .or(address::linkLocal)
          .ifPresent(
              visible -> {
                own.put(address.outer().address(), visible);
                changes.addAll(address.hide(visible, netAdmin));
              });
    }
    if (addresses.stream().anyMatch(address -> address.outer().isIpv6())) {
      enableProxyNdp();
    }
    new UplinkNat(link.index(), own).apply(inside, netAdmin);
    inside.changeAll(changes);
    isolate();
    relaxArp(); // last, since it is slow and the defaults work
  }

  /**
   * Keeps the containers of different networks apart. Docker does that with its firewall rules,
   * which it lacks for an IP version that has iptables off.
   */
  private void isolate() {
    LinkState outer = link.peer() == null ? null : host.link(link.peer().index()).orElse(null);
    if (outer != null && outer.port() != null && !outer.port().isolated()) {
      host.change(new KernelChange.TunePort(outer.name(), outer.port().withIsolation(true)));
    }
  }

  private void enableProxyNdp() {
    inside.ensure(new Sysctl(true, link.name(), "forwarding"), 1); // only "all" forwards packets
    inside.ensure(new Sysctl(true, link.name(), "proxy_ndp"), 1);
    inside.ensure(new Sysctl(true, link.name(), Sysctl.PROXY_DELAY), 0);
  }

  /** Lets the uplink use ARP for an address that it does not have. */
  private void relaxArp() {
    String device = link.name();
    // A unicast probe would carry the Weft address, which the host may take for a forgery.
    inside.ensure(new Sysctl(false, device, Sysctl.UNICAST_PROBES), 0);
    for (String name : ARP_RESTRICTIONS) {
      // Namespaces inherit these from the host, and the higher of "all" and a device's applies.
      Sysctl all = new Sysctl(false, "all", name);
      int level = inside.sysctl(all).orElse(0);
      if (level > 0) {
        Stream.concat(Stream.of("default"), inside.links().stream().map(LinkState::name))
            .map(other -> new Sysctl(false, other, name))
            .filter(other -> inside.sysctl(other).orElse(level) < level)
            .forEach(other -> inside.change(new KernelChange.SetSysctl(other, level)));
        inside.ensure(all, 0);
      }
      inside.ensure(new Sysctl(false, device, name), 0);
    }
  }

  /** Assigns the hidden IPv4 address again, but keeps the translation and the routes. */
  public void reveal() {
    addresses.stream()
        .filter(address -> !address.assigned() && !address.outer().isIpv6())
        .forEach(
            address -> inside.change(new KernelChange.PutAddress(link.name(), address.outer())));
  }

  /** Returns the uplink to Docker's own configuration. */
  public void restore() {
    if (!HiddenAddress.hiddenOn(inside, link).isEmpty()) {
      inside.changeAll(addresses.stream().flatMap(address -> address.restore().stream()).toList());
    }
    UplinkNat.NONE.apply(inside, true);
  }
}
