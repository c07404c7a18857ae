package io.weft.vxlan.service;

import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.driver.BridgeFirewall;
import io.weft.vxlan.gateway.Sysctl;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.ip.MacAddress;
import io.weft.vxlan.kernel.ChangeFailure;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Neighbour;
import io.weft.vxlan.kernel.VethSpec;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkNews;
import io.weft.vxlan.netlink.NetlinkWatch;
import io.weft.vxlan.policy.BrNetfilterModule;
import io.weft.vxlan.policy.BridgeNetfilter;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Sets bridges up for DNAT. br_netfilter finds a translated frame's new MAC by a route and a
 * neighbour entry on the bridge. The bridge also answers ARP and ND for the virtual addresses, on
 * behalf of a port that stays down.
 */
final class ServiceBridges implements AutoCloseable {
  /** RTMGRP_IPV4_ROUTE, RTMGRP_IPV4_RULE, RTMGRP_IPV6_ROUTE and the IPv6 rule group. */
  private static final int ROUTING_GROUPS = 0x40 | 0x80 | 0x400 | 1 << 18;

  /** RTM_NEWLINK, RTM_DELLINK, RTM_DELROUTE, RTM_DELNEIGH, RTM_DELRULE and RTM_NEWNETCONF. */
  private static final Set<Integer> DRIFT = Set.of(16, 17, 25, 29, 33, 80);

  private final Kernel host;
  private final BridgeRequests requests = new BridgeRequests();
  private final NetlinkNews notifications =
      new NetlinkNews(
          Netlink.PROTOCOL_ROUTE,
          NetlinkWatch.LINKS | NetlinkWatch.NEIGHBOURS | NetlinkWatch.NETCONF | ROUTING_GROUPS);

  private boolean overflowed;
  private boolean loadAttempted;

  ServiceBridges(Kernel host) {
    this.host = host;
  }

  /** Whether the kernel may have changed since the last call. */
  boolean takeDrift() {
    overflowed = false;
    return notifications.take(() -> overflowed = true).stream()
            .anyMatch(message -> DRIFT.contains(message.type()))
        || overflowed;
  }

  /** Tries to load br_netfilter only once, since each attempt makes the kernel run modprobe. */
  void requireNetfilter() {
    if (!loadAttempted && !BrNetfilterModule.isLoaded()) {
      loadAttempted = true;
      BrNetfilterModule.load();
      BridgeFirewall.acceptBridged();
    }
    if (!BrNetfilterModule.isLoaded()) {
      throw new IllegalStateException(
          "cannot load br_netfilter; install that kernel module and run 'modprobe br_netfilter'");
    }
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
    requests.setPortFlag(bridge, port::equals, BridgeRequests.ANSWERS_ARP, true);
    requests.allowArp(bridge);
    BridgeNetfilter.enable(bridge.index());
    new Sysctl(false, bridge.name(), "forwarding").set(true);
    for (IpPrefix subnet : network.subnets()) {
      if (subnet.isIpv6()) {
        new Sysctl(true, bridge.name(), "disable_ipv6").set(false);
      }
      requests.addRoute(bridge, subnet);
    }
    putNeighbours(bridge, network.neighbours(), false);
  }

  /** Attracts traffic, once the rules are in force. */
  void announce(ServiceNetwork network, LinkState bridge) {
    requests.setPortFlag(
        bridge, Set.copyOf(network.clients().values())::contains, BridgeRequests.HAIRPIN, true);
    MacAddress mac =
        host.link(DeviceNames.SERVICES + network.vni()).map(LinkState::mac).orElseThrow();
    Map<InetAddress, MacAddress> neighbours = new HashMap<>(network.neighbours());
    network.frontends().forEach(frontend -> neighbours.put(frontend.address().ip(), mac));
    putNeighbours(bridge, neighbours, true);
    if (network.publishes()) {
      // For clients of localhost. The gateway's rules guard it, and it goes with the gateway.
      new Sysctl(false, bridge.name(), "route_localnet").set(true);
    }
  }

  /** Undoes the set-up of all other networks, including that of a previous run. */
  void retain(List<ServiceNetwork> networks) {
    for (LinkState link : host.links()) {
      int vni = DeviceNames.vniOfServices(link.name()).orElse(0);
      if (vni != 0
          && link.kind().equals(LinkState.VETH)
          && networks.stream().noneMatch(n -> n.vni() == vni)) {
        host.link(DeviceNames.bridge(vni)).ifPresent(this::reset);
        requests.removeRules(DeviceNames.bridge(vni));
        host.change(new KernelChange.DeleteLink(link.name()));
      }
    }
  }

  private void reset(LinkState bridge) {
    putNeighbours(bridge, Map.of(), true);

    boolean gateway = host.addresses().stream().anyMatch(a -> a.device().equals(bridge.name()));
    if (!gateway) {
      requests.setPortFlag(bridge, DeviceNames::isPort, BridgeRequests.HAIRPIN, false);
      new Sysctl(false, bridge.name(), "forwarding").set(false);
    }
  }

  private void putNeighbours(
      LinkState bridge, Map<InetAddress, MacAddress> wanted, boolean removeOthers) {
    Map<InetAddress, MacAddress> others = requests.permanentNeighbours(bridge);
    List<KernelChange> changes = new ArrayList<>();
    wanted.forEach(
        (ip, mac) -> {
          if (!mac.equals(others.remove(ip))) {
            changes.add(new KernelChange.PutNeighbour(new Neighbour(bridge.name(), ip, mac)));
          }
        });
    if (removeOthers) {
      others
          .keySet()
          .forEach(ip -> changes.add(new KernelChange.RemoveNeighbour(bridge.name(), ip)));
    }
    List<ChangeFailure> failures = host.apply(changes);
    if (!failures.isEmpty()) {
      throw failures.getFirst().error();
    }
  }

  @Override
  public void close() {
    notifications.close();
    requests.close();
  }
}
