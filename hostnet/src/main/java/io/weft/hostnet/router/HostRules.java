package io.weft.hostnet.router;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.RouterAddresses;
import io.weft.vxlan.driver.RouterFirewall;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.ApplyFailure;
import java.util.List;

/** The rules that the router needs in the host's namespace. */
final class HostRules implements AutoCloseable {
  private static final String TABLE = "weft-router";
  private static final int ETH_P_ARP = 0x0806;
  private static final int ICMPV6 = 58;
  private static final int ADVERTISEMENT = 136;

  private final TableReconciler inet;
  private final TableReconciler bridge;
  private final RouterFirewall firewall = new RouterFirewall();

  HostRules(Kernel host) {
    inet = new TableReconciler(host.nftables(), Table.inet(TABLE));
    bridge = new TableReconciler(host.nftables(), Table.bridge(TABLE));
  }

  /** Installs or repairs the nftables tables. */
  void apply(List<Leg> legs) {
    bridge.apply(legs, table -> confine(table, legs));
    inet.apply(TABLE, HostRules::translate);
  }

  /**
   * Installs or repairs the rules in iptables, and returns any failures. It may run that program.
   */
  List<ApplyFailure> applyIptables() {
    return firewall.apply(true).failures();
  }

  void remove() {
    inet.remove();
    bridge.remove();
    var _ = firewall.apply(false);
  }

  /** Keeps the router to its own host, and others from posing as it. */
  private static void confine(Ruleset table, List<Leg> legs) {
    table.chain("forward", TableChange.FORWARD, KernelIds.CHAIN_ISOLATION);
    table.rule("forward").inByName(DeviceNames.ROUTER).outByName(DeviceNames.VXLAN).drop();
    table.rule("forward").outByName(DeviceNames.ROUTER).inByName(DeviceNames.VXLAN).drop();
    table.chain("prerouting", TableChange.PREROUTING, KernelIds.CHAIN_ISOLATION);
    table.rule("prerouting").inByName(DeviceNames.PORT).jump("sources");
    table.rule("prerouting").inByName(DeviceNames.VXLAN).jump("sources");
    table.rule("sources").is(Field.SOURCE_MAC, RouterAddresses.MAC).drop();
    table.rule("sources").is(Field.ETHER_TYPE, ETH_P_ARP).jump("arp");
    table
        .rule("sources")
        .protocol(ICMPV6)
        .icmpType(ADVERTISEMENT)
        .within(Field.ND_TARGET, IpPrefix.host(RouterAddresses.LINK_LOCAL), List.of())
        .drop();
    table.chain("arp");
    for (Leg leg : legs) {
      table
          .rule("arp")
          .is(Field.ETHER_TYPE, ETH_P_ARP)
          .within(Field.ARP_SENDER, IpPrefix.host(leg.nextHop(false)), List.of())
          .drop();
    }
  }

  private static void translate(Ruleset table) {
    table.natChain("prerouting", TableChange.PREROUTING, KernelIds.CHAIN_ROUTER_DNAT);
    table.natChain("postrouting", TableChange.POSTROUTING, KernelIds.CHAIN_ROUTER_SNAT);
    // With br_netfilter, the host's NAT rules would apply on the way across Weft's bridge too. The
    // first binding wins, so these make one that changes nothing.
    for (Field mac : List.of(Field.DESTINATION_MAC, Field.SOURCE_MAC)) {
      for (boolean ipv6 : List.of(false, true)) {
        table
            .rule("prerouting")
            .inByName(DeviceNames.BRIDGE)
            .is(mac, RouterAddresses.MAC)
            .family(ipv6)
            .nat()
            .keepDestination(ipv6);
        table
            .rule("postrouting")
            .outByName(DeviceNames.BRIDGE)
            .is(mac, RouterAddresses.MAC)
            .family(ipv6)
            .nat()
            .keepSource(ipv6);
      }
    }
    // Both ends of a hairpin connection are behind the router, and the reply must pass the host.
    table
        .rule("postrouting")
        .outByName(DeviceNames.DOCKER_BRIDGE + '\0')
        .is(Field.SOURCE_MAC, Router.UPLINK_MAC)
        .afterDnat()
        .masquerade();
  }

  @Override
  public void close() {
    firewall.close();
  }
}
