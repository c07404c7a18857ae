package io.weft.hostnet.router;

import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.vxlan.desired.DeviceNames;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The table in the router's namespace. It translates each container's two addresses one to one.
 *
 * <ol>
 *   <li>{@code admit} drops whatever belongs to no client, and sets the client's conntrack zone.
 *   <li>{@code dnat} leads an outer address to its container, and a network's gateway to the host.
 *   <li>{@code forward} lets new connections pass only between a leg and the uplink.
 *   <li>{@code snat} gives a container its outer address, and the host the gateway's.
 * </ol>
 */
record RouterRules(DockerBridge bridge, List<Leg> legs) {
  static final Table TABLE = Table.inet("weft-router");
  private static final List<Boolean> FAMILIES = List.of(false, true);
  private static final IpPrefix LINK_LOCAL = IpPrefix.parse("fe80::/64");

  /** Replaces the link-local prefix for the routing decision. RFC 6666 keeps it from any host. */
  private static final IpPrefix ROUTABLE = IpPrefix.parse("100::/64");

  private static final IpPrefix ALL_NODES = IpPrefix.parse("ff02::1/128");
  private static final int BEFORE_REASSEMBLY = -450;
  private static final int AFTER_CONNTRACK = -150;
  private static final int DNAT = -100;
  private static final int SNAT = 100;
  private static final int MAX_TTL = 255;
  private static final int TCP = 6;
  private static final int SYN = 2;
  private static final int ICMPV6 = 58;
  private static final int SOLICITATION = 135;

  void fill(Ruleset table) {
    admit(table);
    translate(table);
    if (bridge.gateway(true).isPresent()) {
      disguiseLinkLocal(table);
    }
    forward(table);
    table.chain("input", TableChange.INPUT, 0);
    solicitation(table.rule("input")).accept();
    table.rule("input").drop();
  }

  private void admit(Ruleset table) {
    String chain = "admit";
    String outside = "admit-uplink";
    table.chain(chain, TableChange.PREROUTING, BEFORE_REASSEMBLY);
    // A traceroute then shows the same hops as on a bridge.
    FAMILIES.forEach(ipv6 -> table.rule(chain).family(ipv6).setTtl(ipv6, ttls(ipv6)).end());
    // Swarm's tasks share the bridge. The router's own frames return in a hairpin connection.
    table.rule(chain).inByName(Router.UPLINK).is(Field.SOURCE_MAC, bridge.mac()).jump(outside);
    table.rule(chain).inByName(Router.UPLINK).is(Field.SOURCE_MAC, Router.UPLINK_MAC).jump(outside);
    table.rule(chain).inByName(Router.UPLINK).drop();
    solicitation(table.rule(chain)).accept();
    // A proxy entry outlasts its anchor. The routing table knows better, but only by destination.
    // The answer has the MAC address only if the solicitation ends up as a multicast again.
    solicitation(table.rule(outside))
        .setIpv6Destination(Field.ND_TARGET)
        .toHost()
        .setIpv6Destination(ALL_NODES)
        .accept();
    solicitation(table.rule(outside)).drop();
    for (boolean ipv6 : FAMILIES) {
      table.rule(outside).family(ipv6).setConntrackZone(outerZones(ipv6)).accept();
      table.rule(chain).family(ipv6).setConntrackZone(innerZones(ipv6)).accept();
    }
    table.rule(chain).drop();
  }

  /**
   * Linux forwards nothing from or to a link-local address, which is all that a network without
   * IPv6 has.
   */
  private static void disguiseLinkLocal(Ruleset table) {
    table.chain("from-link-local", TableChange.PREROUTING, AFTER_CONNTRACK);
    table.rule("from-link-local").from(LINK_LOCAL).setSource(true, outward(true)).end();
    table.chain("to-link-local", TableChange.PREROUTING, DNAT + 1);
    table
        .rule("to-link-local")
        .inByName(Router.UPLINK)
        .to(LINK_LOCAL)
        .setIpv6Destination(ROUTABLE)
        .end();
    table.chain("routed", TableChange.FORWARD, -1);
    table.rule("routed").inByName(Router.UPLINK).to(ROUTABLE).setIpv6Destination(LINK_LOCAL).end();
  }

  /** The destination by which the router finds the way to a container's address. */
  static InetAddress routed(InetAddress inner) {
    return inner instanceof Inet6Address && inner.isLinkLocalAddress()
        ? IpAddress.ofBytes(
                ByteBuffer.wrap(inner.getAddress())
                    .put(ROUTABLE.address().getAddress(), 0, Long.BYTES)
                    .array())
            .toInetAddress()
        : inner;
  }

  private void translate(Ruleset table) {
    table.natChain("dnat", TableChange.PREROUTING, DNAT);
    table.natChain("snat", TableChange.POSTROUTING, SNAT);
    for (boolean ipv6 : FAMILIES) {
      table
          .rule("dnat")
          .inByName(Router.UPLINK)
          .family(ipv6)
          .toHost()
          .nat()
          .toMapped(ipv6, inward(ipv6));
      table
          .rule("snat")
          .outByName(Router.UPLINK)
          .family(ipv6)
          .nat()
          .fromMapped(ipv6, outward(ipv6));
    }
    // A connection that predates the router knows the host by its own address.
    table.rule("snat").protocol(TCP).has(Field.TCP_FLAGS, SYN, 0).accept();
    for (Leg leg : legs) {
      for (InetAddress gateway : leg.gateways()) {
        bridge
            .gateway(gateway instanceof Inet6Address)
            .ifPresent(
                host -> table.rule("dnat").inByName(exactly(leg)).to(gateway).nat().to(host));
      }
      for (IpPrefix host : bridge.addresses()) {
        table
            .rule("snat")
            .outByName(exactly(leg))
            .from(IpPrefix.host(host.address()))
            .nat()
            .from(leg.gateway(host.isIpv6()));
      }
    }
    // Once its anchor is gone, an outer address may have another owner.
    table.chain("owned", TableChange.POSTROUTING, SNAT + 1);
    unconfirmed(table.rule("owned")).fromHost().accept();
    unconfirmed(table.rule("owned")).drop();
  }

  private void forward(Ruleset table) {
    String chain = "forward";
    table.chain(chain, TableChange.FORWARD, 0);
    // A nested bridge or VPN may assume a larger MTU, and many sites ignore ICMP.
    table.rule(chain).clampMss().end();
    table
        .rule(chain)
        .has(Field.CONNECTION_STATUS, ConntrackEntry.CONFIRMED, ConntrackEntry.CONFIRMED)
        .accept();
    table.rule(chain).invalid().drop(); // would leave without NAT
    for (IpPrefix host : bridge.addresses()) {
      IpPrefix subnet = IpPrefix.around(host.ip(), host.length());
      List<IpPrefix> own = List.of(IpPrefix.host(host.address()));
      boolean ipv6 = host.isIpv6();
      table
          .rule(chain)
          .inByName(Router.UPLINK)
          .family(ipv6)
          .within(Field.source(ipv6), subnet, own)
          .drop();
      table
          .rule(chain)
          .outByName(Router.UPLINK)
          .family(ipv6)
          .within(Field.destination(ipv6), subnet, own)
          .drop();
    }
    for (Leg leg : legs) {
      for (IpPrefix subnet : leg.subnets()) { // policy trusts a network's own addresses
        table.rule(chain).outByName(exactly(leg)).from(subnet).drop();
        table.rule(chain).inByName(exactly(leg)).to(subnet).drop();
      }
    }
    table.rule(chain).inByName(Router.UPLINK).outByName(DeviceNames.ROUTER).afterDnat().accept();
    table.rule(chain).inByName(DeviceNames.ROUTER).outByName(Router.UPLINK).accept();
    table.rule(chain).drop();
  }

  /** The elements that never change. */
  static List<SetElement> constants() {
    return FAMILIES.stream()
        .flatMap(ipv6 ->
            IntStream.range(1, MAX_TTL)
                .mapToObj(ttl ->
                    SetElement.of(ttls(ipv6).name(), new byte[] {(byte) ttl})
                        .mappedTo(new byte[] {(byte) (ttl + 1)})))
        .toList();
  }

  static List<SetElement> elements(Client client) {
    List<SetElement> all = new ArrayList<>();
    byte[] zone = RuleWriter.zone(client.zone());
    for (Client.Mapping mapping : client.mappings()) {
      boolean ipv6 = mapping.isIpv6();
      byte[] outer = mapping.outer().getAddress();
      byte[] inner = mapping.inner().getAddress();
      all.add(SetElement.of(inward(ipv6).name(), outer).mappedTo(inner));
      all.add(SetElement.of(outward(ipv6).name(), inner).mappedTo(outer));
      all.add(SetElement.of(outerZones(ipv6).name(), outer).mappedTo(zone));
      all.add(
          SetElement.of(
                  innerZones(ipv6).name(), SetElement.device(Leg.device(mapping.vni())), inner)
              .mappedTo(zone));
    }
    return all;
  }

  private static RuleWriter solicitation(RuleWriter rule) {
    return rule.protocol(ICMPV6).icmpType(SOLICITATION);
  }

  private static RuleWriter unconfirmed(RuleWriter rule) {
    return rule.outByName(Router.UPLINK).has(Field.CONNECTION_STATUS, ConntrackEntry.CONFIRMED, 0);
  }

  private static String exactly(Leg leg) {
    return leg.device() + '\0';
  }

  private static NamedSet inward(boolean ipv6) {
    return map("inward", ipv6, Field.destination(ipv6)).mappedTo(Field.destination(ipv6));
  }

  private static NamedSet outward(boolean ipv6) {
    return map("outward", ipv6, Field.originalSource(ipv6)).mappedTo(Field.source(ipv6));
  }

  private static NamedSet outerZones(boolean ipv6) {
    return map("outer-zones", ipv6, Field.destination(ipv6)).mappedTo(Field.CONNTRACK_ZONE);
  }

  private static NamedSet innerZones(boolean ipv6) {
    return map("inner-zones", ipv6, Field.IIFNAME, Field.source(ipv6))
        .mappedTo(Field.CONNTRACK_ZONE);
  }

  private static NamedSet ttls(boolean ipv6) {
    return map("next-ttl", ipv6, Field.ttl(ipv6)).mappedTo(Field.ttl(ipv6));
  }

  private static NamedSet map(String name, boolean ipv6, Field... key) {
    return NamedSet.of(name + (ipv6 ? ".v6" : ".v4"), key);
  }
}
