package io.weft.hostnet.service;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.kernel.BridgeSettings;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Neighbour;
import io.weft.vxlan.kernel.PortSettings;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.RouteReconciler;
import io.weft.vxlan.kernel.RoutingRule;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.kernel.VethSpec;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Sets bridges up for DNAT. br_netfilter finds a translated frame's new MAC by a route and a
 * neighbour entry on the bridge. The bridge also answers ARP and ND for the virtual addresses, on
 * behalf of a port that stays down.
 */
final class ServiceBridges {
  private static final PortSettings RESPONDER = new PortSettings(true, true, false, true);

  private final Kernel host;

  ServiceBridges(Kernel host) {
    this.host = host;
  }

  /** Makes backends reachable, before any rule leads to them. */
  void prepare(ServiceNetwork network, LinkState bridge) {
    String port = DeviceNames.SERVICES + network.vni();
    if (host.link(port).isEmpty()) {
      host.change(
          new KernelChange.CreateVeth(
              new VethSpec(
                  port,
                  "weft services",
                  DesiredNetwork.MAX_MTU,
                  port + "p",
                  null,
                  VethSpec.SAME_NAMESPACE)));
    }
    if (!bridge.name().equals(host.link(port).orElseThrow().master())) {
      if (!network.gateway()) {
        // Unless set, it follows the ports' addresses, and each change flushes the neighbours.
        host.change(new KernelChange.SetMac(bridge.name(), Objects.requireNonNull(bridge.mac())));
      }
      host.change(new KernelChange.SetMaster(port, bridge.name()));
    }
    if (!RESPONDER.equals(host.link(port).orElseThrow().port())) {
      host.change(new KernelChange.TunePort(port, RESPONDER));
    }
    for (LinkState link : host.links()) {
      if (!link.arp() && DeviceNames.isPort(link.name()) && bridge.name().equals(link.master())) {
        // The bridge ignores ARP on a NOARP port, so arp_ignore hides the host's addresses instead.
        host.ensure(new Sysctl(false, link.name(), "arp_ignore"), 1);
        host.change(new KernelChange.EnableArp(link.name()));
      }
    }
    if (!bridge.hasNetfilter()) {
      host.change(new KernelChange.TuneBridge(bridge.name(), BridgeSettings.withNetfilter(true)));
    }
    host.ensure(new Sysctl(false, bridge.name(), "forwarding"), 1);
    // A stale endpoint record may still claim an address that has passed to a service.
    Map<InetAddress, MacAddress> backends = new LinkedHashMap<>(network.neighbours());
    network.frontends().forEach(frontend -> backends.remove(frontend.address().ip()));
    putNeighbours(bridge, backends, false);
  }

  /** Starts answering ARP and ND for the virtual addresses. Call it once the rules are in force. */
  void announce(ServiceNetwork network, LinkState bridge) {
    MacAddress mac =
        host.link(DeviceNames.SERVICES + network.vni()).map(LinkState::mac).orElseThrow();
    Map<InetAddress, MacAddress> neighbours = new HashMap<>(network.neighbours());
    network.frontends().forEach(frontend -> neighbours.put(frontend.address().ip(), mac));
    putNeighbours(bridge, neighbours, true);
  }

  /** Routes these networks, and undoes the set-up of all others, including a previous agent's. */
  void retain(List<ServiceNetwork> networks) {
    route(networks);
    for (LinkState link : host.links()) {
      int vni = DeviceNames.vniOfServices(link.name()).orElse(0);
      if (vni != 0
          && link.kind().equals(LinkState.VETH)
          && networks.stream().noneMatch(n -> n.vni() == vni)) {
        host.link(DeviceNames.bridge(vni)).ifPresent(this::reset);
        host.change(new KernelChange.DeleteLink(link.name()));
      }
    }
  }

  /** Leads each subnet back to its bridge, only for packets that came from there. */
  private void route(List<ServiceNetwork> networks) {
    int table = KernelIds.TABLE_SERVICES;
    RouteReconciler routes = new RouteReconciler();
    for (ServiceNetwork network : networks) {
      String bridge = network.bridge();
      if (host.link(bridge).filter(link -> link.up() && link.bridge() != null).isPresent()) {
        for (IpPrefix subnet : network.subnets()) {
          routes.add(new Route(subnet, null, bridge).in(table, Route.PROTECTED));
          routes.add(
              RoutingRule.fromDevice(KernelIds.HOST_RULE_SERVICES, table, subnet.isIpv6(), bridge));
        }
      }
    }
    routes.apply(host, table);
  }

  private void reset(LinkState bridge) {
    putNeighbours(bridge, Map.of(), true);

    boolean gateway = host.addresses().stream().anyMatch(a -> a.device().equals(bridge.name()));
    if (!gateway) {
      host.ensure(new Sysctl(false, bridge.name(), "forwarding"), 0);
    }
  }

  private void putNeighbours(
      LinkState bridge, Map<InetAddress, MacAddress> wanted, boolean removeOthers) {
    Map<InetAddress, MacAddress> others = new LinkedHashMap<>(host.neighbours(bridge));
    List<KernelChange> changes = new ArrayList<>();
    wanted.forEach((ip, mac) -> {
      if (!mac.equals(others.remove(ip))) {
        changes.add(new KernelChange.PutNeighbour(new Neighbour(bridge.name(), ip, mac)));
      }
    });
    if (removeOthers) {
      others
          .keySet()
          .forEach(ip -> changes.add(new KernelChange.RemoveNeighbour(bridge.name(), ip)));
    }
    host.changeAll(changes);
  }
}
