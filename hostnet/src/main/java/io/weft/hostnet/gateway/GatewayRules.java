package io.weft.hostnet.gateway;

import static io.weft.hostnet.gateway.AccessRules.FORWARD;
import static io.weft.hostnet.gateway.AccessRules.INPUT;
import static io.weft.hostnet.gateway.AccessRules.LOOPBACK;
import static io.weft.hostnet.gateway.AccessRules.MASQUERADE;
import static io.weft.hostnet.gateway.AccessRules.NAT;
import static io.weft.hostnet.gateway.AccessRules.OUTPUT;
import static io.weft.hostnet.gateway.AccessRules.SOURCES;
import static io.weft.hostnet.gateway.AccessRules.UDP;
import static io.weft.hostnet.gateway.AccessRules.drop;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.TableChange;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.manager.ApplyFailure;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The filter and NAT rules for one bridge that the host routes for.
 *
 * @param bridge the bridge's interface index
 * @param dnsClients by IP protocol, the outside addresses that policy admits to the exposed host's
 *     resolver
 */
record GatewayRules(
    int vni, int bridge, DesiredGateway gateway, Map<Integer, List<IpBlock>> dnsClients) {
  static final List<PortRange> DNS = List.of(PortRange.parse("udp/53"), PortRange.parse("tcp/53"));
  static final IpPrefix LOOPBACK_RANGE = IpPrefix.parse("127.0.0.0/8");

  void fill(Ruleset table, List<Integer> uplinks, int vxlanPort, boolean anyUntranslated) {
    checkSources(table);
    toHost(table, vxlanPort);
    fromHost(table);
    // Bridged frames under br_netfilter, and connections that DNAT turns back into the network.
    table.rule(FORWARD).inBy(bridge).outBy(bridge).accept();
    if (anyUntranslated) {
      leaveToOperator(table);
    }
    outbound(table, uplinks, vxlanPort);
    inbound(table, uplinks);
    masquerade(table, uplinks, anyUntranslated);
    masqueradeHost(table);
  }

  /**
   * Drops packets with spoofed source addresses, because policy trusts the network's addresses, and
   * its connections share the host's conntrack zone.
   */
  private void checkSources(Ruleset table) {
    String foreign = chain(table, "foreign");
    table.rule(foreign).inByName(DeviceNames.exposed(vni) + '\0').accept();
    drop(table.rule(foreign).notInBy(LOOPBACK));
    gateway
        .subnets()
        .forEach(subnet -> table.rule(SOURCES).notInBy(bridge).from(subnet).jump(foreign));
    String forged = chain(table, "forged");
    for (PortRange dns : DNS) { // queries that another gateway has routed in
      RuleWriter exposed = table.rule(forged).inByName(DeviceNames.exposed(vni) + '\0');
      exposed.protocol(dns.protocol().number()).toPorts(dns.first(), dns.last()).leave();
    }
    drop(table.rule(forged).failsReversePath());
    for (IpPrefix subnet : gateway.subnets()) {
      lans(false, subnet)
          .forEach(lan -> table.rule(SOURCES).notInBy(bridge).from(lan).to(subnet).jump(forged));
    }
    // Publishing a port on localhost needs route_localnet.
    drop(table.rule(SOURCES).inBy(bridge).to(LOOPBACK_RANGE));
  }

  /**
   * Routed queries reach the exposed resolver without crossing the bridge, so apply policy here.
   */
  void admitQueries(Ruleset table) {
    String chain = chain(table, "queries");
    table.rule(chain).inByName(DeviceNames.BRIDGE).leave();
    dnsClients.forEach((protocol, blocks) -> {
      for (IpBlock block : blocks.stream().filter(b -> !b.cidr().isIpv6()).toList()) {
        RuleWriter query =
            table.rule(chain).family(false).protocol(protocol).inConntrackZone(KernelIds.ZONE_DNS);
        query.within(Field.source(false), block.cidr(), block.except()).accept();
      }
    });
    for (IpPrefix subnet : gateway.subnets()) {
      lans(false, subnet).forEach(lan -> table.rule(INPUT).from(lan).to(subnet).jump(chain));
    }
  }

  private void toHost(Ruleset table, int vxlanPort) {
    String chain = chain(table, "to-host");
    table.rule(INPUT).inBy(bridge).jump(chain);
    drop(table.rule(chain).protocol(UDP).toPorts(vxlanPort, vxlanPort));
    acceptReplies(table, chain);
    gateway.subnets().forEach(subnet -> fromClient(table.rule(chain), subnet).toHost().accept());
    drop(table.rule(chain));
  }

  private void fromHost(Ruleset table) {

    if (gateway.defaultRoute()) {
      return;
    }
    String chain = chain(table, "from-host");
    table.rule(OUTPUT).outBy(bridge).jump(chain);
    acceptReplies(table, chain);
    table.rule(chain).afterDnat().accept();
    for (IpPrefix own : gateway.addresses()) {
      // An exposed address is an endpoint like any other.
      table
          .rule(chain)
          .family(own.isIpv6())
          .within(
              Field.source(own.isIpv6()),
              IpPrefix.around(own.ip(), own.length()),
              List.of(IpPrefix.host(own.address())))
          .accept();
      // Conntrack takes a call-back, or a response from another address or port, for a new
      // connection. Only local endpoints get those, and only if their ingress policy allows.
      toClient(table.rule(chain), own.isIpv6()).accept();
    }
    drop(table.rule(chain));
  }

  /** Keeps Weft's iptables rule from accepting the outbound traffic of untranslated endpoints. */
  private void leaveToOperator(Ruleset table) {
    for (IpPrefix subnet : gateway.subnets()) {
      table
          .rule(chain(table, "to-uplink"))
          .from(subnet)
          .in(untranslated(subnet.isIpv6()))
          .setMark(KernelIds.MARK_NOT_EXEMPT, KernelIds.MARK_NOT_EXEMPT)
          .end();
    }
  }

  private void outbound(Ruleset table, List<Integer> uplinks, int vxlanPort) {
    String chain = chain(table, "outbound");
    String uplink = chain(table, "to-uplink");
    table.rule(FORWARD).inBy(bridge).jump(chain);
    // A nested bridge or VPN may assume a larger MTU, and many sites ignore ICMP.
    table.rule(chain).clampMss().end();
    drop(table.rule(chain).protocol(UDP).toPorts(vxlanPort, vxlanPort));
    acceptReplies(table, chain);
    gateway.subnets().forEach(subnet -> fromClient(table.rule(chain), subnet).afterDnat().accept());
    drop(table.rule(chain).outByName(DeviceNames.BRIDGE)); // INV-NET-5, whatever is advertised
    for (IpPrefix subnet : gateway.subnets()) {
      // Stateless, because the other direction may use another gateway.
      lans(false, subnet).forEach(lan -> table.rule(chain).from(subnet).to(lan).accept());
    }
    drop(table.rule(chain).invalid()); // would leave without NAT
    for (IpPrefix subnet : gateway.subnets()) {
      lans(true, subnet).forEach(lan -> table.rule(chain).from(subnet).to(lan).accept());
      fromClient(table.rule(chain), subnet).jump(uplink);
    }
    uplinks.forEach(device -> table.rule(uplink).outBy(device).accept());
    drop(table.rule(chain));
  }

  private void inbound(Ruleset table, List<Integer> uplinks) {
    String chain = chain(table, "inbound");
    table.rule(FORWARD).outBy(bridge).jump(chain);
    table.rule(chain).clampMss().end();
    acceptReplies(table, chain);
    table.rule(chain).afterDnat().accept();
    drop(
        table.rule(chain).inByName(DeviceNames.BRIDGE)); // another network could forge a LAN source
    for (IpPrefix subnet : gateway.subnets()) {
      lans(false, subnet).forEach(lan -> table.rule(chain).from(lan).accept());
    }
    if (gateway.exports()) {
      uplinks.forEach(device -> table.rule(chain).inBy(device).accept());
    }
    drop(table.rule(chain));
  }

  private void masquerade(Ruleset table, List<Integer> uplinks, boolean anyUntranslated) {
    String chain = chain(table, "nat");
    table.rule(chain).outBy(bridge).accept();
    for (IpPrefix subnet : gateway.subnets()) {
      table.rule(MASQUERADE).from(subnet).jump(chain);
      lans(false, subnet).forEach(lan -> table.rule(chain).to(lan).accept());
      lans(true, subnet).forEach(lan -> table.rule(chain).to(lan).masquerade());
      // The owner of a published port may be on this network too, and would reply past the NAT.
      table.rule(chain).from(subnet).in(clients(subnet.isIpv6())).afterDnat().masquerade();
      if (anyUntranslated) {
        table.rule(chain).from(subnet).in(untranslated(subnet.isIpv6())).accept();
      }
    }
    int exempt = KernelIds.CONNMARK_NO_NAT;
    table.rule(chain).has(Field.CONNECTION_MARK, exempt, exempt).accept();
    uplinks.forEach(device -> table.rule(chain).outBy(device).masquerade());
  }

  /**
   * Gives the host's packets a source in the network. A remote endpoint's reply to another address
   * of this host would cross the underlay in plaintext.
   */
  private void masqueradeHost(Ruleset table) {
    String chain = chain(table, "host-nat");
    table.natChain(NAT, TableChange.POSTROUTING, KernelIds.CHAIN_ACCESS_SNAT);
    table.rule(NAT).outBy(bridge).fromHost().jump(chain);
    gateway.subnets().forEach(subnet -> table.rule(chain).from(subnet).accept());
    table.rule(chain).afterDnat().masquerade();
    // A local client replies through this gateway, and expects the address that it called.
    gateway.subnets().forEach(subnet -> toClient(table.rule(chain), subnet.isIpv6()).accept());
    table.rule(chain).masquerade();
  }

  /** The addresses of the clients for which only the operator's rules forward and translate. */
  static NamedSet untranslated(boolean ipv6) {
    return NamedSet.of(ipv6 ? "untranslated.v6" : "untranslated.v4", Field.source(ipv6));
  }

  private static RuleWriter toClient(RuleWriter rule, boolean ipv6) {
    return rule.family(ipv6).in(NamedSet.of(clients(ipv6).name(), Field.destination(ipv6)));
  }

  /** The addresses of the local endpoints that have their own outbound access. */
  static NamedSet clients(boolean ipv6) {
    return NamedSet.of(ipv6 ? "clients.v6" : "clients.v4", Field.source(ipv6));
  }

  /** Matches the endpoints that may use this gateway as their default route. */
  private RuleWriter fromClient(RuleWriter rule, IpPrefix subnet) {
    RuleWriter inSubnet = rule.from(subnet);
    return gateway.defaultRoute() ? inSubnet : inSubnet.in(clients(subnet.isIpv6()));
  }

  private Stream<IpPrefix> lans(boolean masquerade, IpPrefix family) {
    return gateway.lans().stream()
        .filter(lan -> lan.masquerade() == masquerade)
        .map(DesiredGateway.Lan::subnet)
        .filter(subnet -> subnet.isIpv6() == family.isIpv6());
  }

  private String chain(Ruleset table, String purpose) {
    String name = purpose + "-" + vni;
    table.chain(name);
    return name;
  }

  private static void acceptReplies(Ruleset table, String chain) {
    table.rule(chain).reply().accept();
    table.rule(chain).related().accept();
  }

  /**
   * Reports a gateway failure under its endpoint's port name, so that the request waiting for that
   * endpoint fails.
   */
  ApplyFailure failure(RuntimeException cause) {
    return new ApplyFailure(
        DeviceNames.port(gateway.endpointId()),
        "cannot configure the gateway on %s: %s"
            .formatted(DeviceNames.bridge(vni), cause.getMessage()));
  }
}
