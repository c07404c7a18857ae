package io.weft.vxlan.gateway;

import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.ip.MacAddress;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.PolicyRouting;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Puts the gateways' addresses on their bridges, and takes those of former gateways off. */
final class GatewayBridges {
  private static final int LINK_LOCAL_LENGTH = 64;

  private final Kernel host;
  private final Set<String> exposedRoutes = new HashSet<>();

  GatewayBridges(Kernel host) {
    this.host = host;
  }

  /** Call it while the rules still guard the bridges. */
  void removeStale(List<GatewayRules> gateways, HostLinks links) {
    List<InterfaceAddress> wanted = gateways.stream().flatMap(GatewayBridges::addresses).toList();
    for (InterfaceAddress address : links.addresses()) {
      String bridge = address.device();
      if (DeviceNames.vniOfBridge(bridge).isPresent() && !wanted.contains(address)) {
        host.change(new KernelChange.RemoveAddress(bridge, address.prefix()));
        if (wanted.stream().noneMatch(other -> other.device().equals(bridge))) {
          // The gateway's MAC passes to the next owner of its address.
          host.change(new KernelChange.SetMac(bridge, MacAddress.random()));
        }
      }
    }
  }

  /** Call it once the rules guard the bridge. */
  void configure(GatewayRules rules, HostLinks links) {
    String bridge = DeviceNames.bridge(rules.vni());
    DesiredGateway gateway = rules.gateway();
    if (host.link(bridge).filter(link -> !gateway.mac().equals(link.mac())).isPresent()) {
      host.change(new KernelChange.SetMac(bridge, gateway.mac()));
    }
    List<InterfaceAddress> missing =
        addresses(rules).filter(a -> !links.addresses().contains(a)).toList();
    if (!missing.isEmpty()) {
      tune(bridge);
      missing.forEach(a -> host.change(new KernelChange.PutAddress(bridge, a.prefix())));
      exposedRoutes.clear();
    }
    for (LinkState link : links.exposed()) {
      if (link.name().equals(DeviceNames.exposed(rules.vni()))) {
        links.addressesOf(link).forEach(own -> preferBridge(rules, link, own));
      }
    }
  }

  private static void tune(String bridge) {
    try {
      new Sysctl(true, bridge, "accept_ra").set(false);
      new Sysctl(true, bridge, "disable_ipv6").set(false);
      new Sysctl(false, bridge, "rp_filter").set(false);
      new Sysctl(false, bridge, "arp_ignore").set(true);
      new Sysctl(false, bridge, "arp_announce").write(2);
      new Sysctl(false, bridge, "send_redirects").set(false);
    } catch (UncheckedIOException _) {
      // /proc/sys is read-only, so the bridge was not hardened either.
    }
  }

  /**
   * An exposed network has a second route to the subnet, which must not carry routed traffic. Two
   * halves outrank it, and keep the exposed address as the source of the host's own connections.
   */
  private void preferBridge(GatewayRules rules, LinkState exposed, InetAddress own) {
    String key = exposed.index() + " " + own;
    if (exposedRoutes.contains(key)) {
      return;
    }
    new Sysctl(false, exposed.name(), "rp_filter").write(2);
    try (PolicyRouting routing = new PolicyRouting()) {
      for (IpPrefix subnet : rules.gateway().subnets()) {
        if (subnet.contains(IpAddress.of(own))) {
          for (IpAddress end : List.of(subnet.base(), subnet.last())) {
            routing.putWithSource(IpPrefix.around(end, subnet.length() + 1), rules.bridge(), own);
          }
        }
      }
    }
    exposedRoutes.add(key);
  }

  private static Stream<InterfaceAddress> addresses(GatewayRules rules) {
    DesiredGateway gateway = rules.gateway();
    IpPrefix linkLocal = new IpPrefix(gateway.mac().linkLocal(), LINK_LOCAL_LENGTH);
    return gateway.addresses().stream()
        .flatMap(own -> own.isIpv6() ? Stream.of(own, linkLocal) : Stream.of(own))
        .map(own -> new InterfaceAddress(DeviceNames.bridge(rules.vni()), own));
  }
}
