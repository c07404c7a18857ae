package io.weft.hostnet.service;

import static io.weft.linux.nftables.Field.CONNECTION_MARK;
import static io.weft.linux.nftables.Field.CONNECTION_STATUS;
import static io.weft.linux.nftables.Field.DESTINATION_MAC;
import static io.weft.linux.nftables.Field.DESTINATION_PORT;
import static io.weft.linux.nftables.Field.MARK;
import static io.weft.linux.nftables.Field.PROTOCOL;
import static io.weft.linux.nftables.Field.SOURCE_MAC;

import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.TableChange;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.ReturnPaths;
import io.weft.vxlan.desired.ServiceNetwork;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends replies to a client with a preserved address through the gateway that translated its
 * request. The backend's host keeps that gateway in the connection mark, and a packet mark carries
 * it to the bridge family, which readdresses the frame.
 */
final class ReturnRules {
  /** The mark bits that hold the end of a remote gateway's IPv4 address; 0 for the local one. */
  private static final int GATEWAY_BITS = 0xFF8F_0FFF;

  private static final int KIND_BITS = KernelIds.CONNMARK_PUBLISHED | KernelIds.CONNMARK_PRESERVED;
  private static final String BASE = "returns";

  private ReturnRules() {}

  /**
   * Marks the connections of outside clients to preserve their addresses. Other clients stay
   * masqueraded, since replies to them would not pass a gateway.
   */
  static void markOutsideClients(Ruleset rules, String entry) {
    String chain = "preserve-client";
    rules.rule(chain).fromHost().leave();
    rules.rule(chain).inByName(DeviceNames.BRIDGE).leave();
    rules
        .rule(chain)
        .nat()
        .markConnection(KernelIds.CONNMARK_PRESERVED, KernelIds.CONNMARK_PRESERVED)
        .end();
    rules.rule(entry).jump(chain);
  }

  static void inet(Ruleset rules, List<ServiceNetwork> networks, String sourceNat) {
    List<ServiceNetwork> served = withBackends(networks);
    if (served.isEmpty()) {
      return;
    }
    rules.chain(BASE, TableChange.PREROUTING, KernelIds.CHAIN_SERVICE_RETURN);
    for (ServiceNetwork network : served) {
      int vni = network.vni();
      String chain = BASE + "-" + vni;
      rules.rule(BASE).inByName(DeviceNames.bridge(vni) + '\0').jump(chain);
      rules
          .rule(chain)
          .has(CONNECTION_MARK, KernelIds.CONNMARK_PRESERVED, KernelIds.CONNMARK_PRESERVED)
          .reply()
          .in(backends(vni))
          .nat()
          .restoreMark();
      rules.rule(chain).reply().accept();
      // An exposed host sends from its gateway's MAC, but receives on its own.
      network.subnets().forEach(subnet -> rules.rule(chain).from(subnet).accept());
      // An open TCP connection follows its client only to another router, and never on a new SYN.
      int open = ConntrackEntry.ASSURED;
      rules.rule(chain).syn().has(CONNECTION_STATUS, open, open).accept();
      RuleWriter tcp = rules.rule(chain).protocol(PortRange.Protocol.TCP.number());
      tcp.has(CONNECTION_STATUS, open, open).notIn(routers(vni)).accept();
      rules.rule(chain).in(targets(vni)).nat().markConnectionFrom(marks(vni));
      rules.rule(chain).accept();
      ReturnPaths paths = network.returnPaths().orElseThrow();
      if (paths.routers().stream().noneMatch(mac -> mac.equals(paths.localGateway()))) {
        continue;
      }
      for (IpPrefix subnet : network.subnets()) { // the flow now enters through this host
        RuleWriter routed =
            rules.rule(BASE).has(CONNECTION_MARK, KIND_BITS, KernelIds.CONNMARK_PRESERVED);
        routed.to(subnet).nat().markConnection(GATEWAY_BITS, 0).end();
      }
    }
    for (boolean ipv6 : List.of(false, true)) {
      // The client may have an address that this host masquerades, such as its own.
      rules
          .rule(sourceNat)
          .family(ipv6)
          .has(CONNECTION_MARK, KIND_BITS, KernelIds.CONNMARK_PRESERVED)
          .nat()
          .keepSource(ipv6);
    }
  }

  static void bridge(Ruleset rules, List<ServiceNetwork> networks) {
    for (ServiceNetwork network : withBackends(networks)) {
      int vni = network.vni();
      String chain = BASE + "-" + vni;
      rules.chain(BASE, TableChange.PREROUTING, KernelIds.CHAIN_SERVICE_RETURN);
      rules
          .rule(BASE)
          .has(MARK, KernelIds.CONNMARK_PRESERVED, KernelIds.CONNMARK_PRESERVED)
          .in(backends(vni))
          .jump(chain);
      rules
          .rule(chain)
          .nat()
          .toMacOfMark(~(KernelIds.MARK_REPLY | KernelIds.CONNMARK_OPEN), gateways(vni));
      rules.rule(chain).setMark(~KernelIds.MARK_REPLY, 0).accept();
    }
  }

  static List<SetElement> elements(ServiceNetwork network) {
    return network.returnPaths().map(paths -> elements(network.vni(), paths)).orElse(List.of());
  }

  private static List<SetElement> elements(int vni, ReturnPaths paths) {
    List<SetElement> all = new ArrayList<>();
    paths
        .backends()
        .forEach((mac, ports) -> {
          all.add(SetElement.of(backends(vni).name(), mac.octets()));
          for (PortRange port : ports) {
            byte[] protocol = {(byte) port.protocol().number()};
            all.add(
                SetElement.of(
                    targets(vni).name(),
                    mac.octets(),
                    protocol,
                    ServiceRuleset.port(port.first())));
          }
        });
    paths.routers().forEach(mac -> all.add(SetElement.of(routers(vni).name(), mac.octets())));
    MacAddress own = paths.localGateway();
    if (own != null) {
      all.add(gateway(vni, KIND_BITS, own));
      all.add(gateway(vni, KernelIds.CONNMARK_PRESERVED, own));
    }
    paths
        .remoteGateways()
        .forEach((ip, mac) -> {
          int mark =
              KernelIds.CONNMARK_PRESERVED
                  | Integer.expand(ByteBuffer.wrap(ip.getAddress()).getInt(), GATEWAY_BITS);
          all.add(
              SetElement.of(marks(vni).name(), mac.octets()).mappedTo(RuleWriter.hostOrder(mark)));
          all.add(gateway(vni, mark, mac));
        });
    return all;
  }

  private static SetElement gateway(int vni, int mark, MacAddress mac) {
    return SetElement.of(gateways(vni).name(), RuleWriter.hostOrder(mark)).mappedTo(mac.octets());
  }

  private static List<ServiceNetwork> withBackends(List<ServiceNetwork> networks) {
    return networks.stream().filter(n -> n.returnPaths().isPresent()).toList();
  }

  private static NamedSet backends(int vni) {
    return NamedSet.of("backends-" + vni, SOURCE_MAC);
  }

  private static NamedSet routers(int vni) {
    return NamedSet.of("routers-" + vni, SOURCE_MAC);
  }

  private static NamedSet targets(int vni) {
    return NamedSet.of("targets-" + vni, DESTINATION_MAC, PROTOCOL, DESTINATION_PORT);
  }

  private static NamedSet marks(int vni) {
    return NamedSet.of("marks-" + vni, SOURCE_MAC).mappedTo(CONNECTION_MARK);
  }

  private static NamedSet gateways(int vni) {
    return NamedSet.of("gateways-" + vni, CONNECTION_MARK).mappedTo(DESTINATION_MAC);
  }
}
