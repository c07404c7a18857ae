package io.weft.lab;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.TableChange;
import java.net.InetAddress;
import java.util.List;

/**
 * Makes a namespace into a home router: it masquerades IPv4, admits only replies, and does not
 * hairpin. Every LAN uses the same private addresses.
 */
final class NatRouter {
  private static final InetAddress LAN_GATEWAY = InetAddress.ofLiteral("192.168.1.1");
  private static final InetAddress CARRIER_GATEWAY = InetAddress.ofLiteral("100.64.0.1");
  private static final InetAddress CARRIER_CUSTOMER = InetAddress.ofLiteral("100.64.0.2");
  private static final int FIRST_LAN_HOST = 10;
  private static final int SRCNAT_PRIORITY = 100;

  private NatRouter() {}

  /** The wire's device towards a NAT. */
  static String wireDevice(NatOptions nat) {
    return "n" + nat.hosts().getFirst();
  }

  /** Connects a NAT to the wire, and returns its public address. */
  static InetAddress connectToWire(
      NetworkNamespace wire, NetworkNamespace router, NatOptions nat, int mtu) {
    InetAddress address = InetAddress.ofLiteral("10.98.0." + nat.hosts().getFirst());
    LabNetwork.connect(
        wire, wireDevice(nat), List.of(LabNetwork.ROUTER4), router, List.of(address), mtu);
    translate(router, nat);
    return address;
  }

  /** Connects the inner router of a double NAT to the outer one. */
  static void connectToCarrier(
      NetworkNamespace carrier, NetworkNamespace router, NatOptions nat, int mtu) {
    LabNetwork.connect(
        carrier, "customer", List.of(CARRIER_GATEWAY), router, List.of(CARRIER_CUSTOMER), mtu);
    translate(router, nat);
  }

  /** Connects a host to the LAN, and returns its private address. */
  static InetAddress connectHost(
      NetworkNamespace router, NetworkNamespace namespace, NatOptions nat, int host, int mtu) {
    InetAddress address =
        InetAddress.ofLiteral("192.168.1." + (FIRST_LAN_HOST + nat.hosts().indexOf(host)));
    LabNetwork.connect(
        router,
        LabNetwork.wireDevice(host),
        List.of(LAN_GATEWAY),
        namespace,
        List.of(address),
        mtu);
    return address;
  }

  private static void translate(NetworkNamespace router, NatOptions nat) {
    LabNetwork.prepareWire(router);
    router.run(() -> {
      rules(nat, RouteMessages.index(LabNetwork.HOST_DEVICE)).commit();
      for (String timeout : List.of("udp_timeout", "udp_timeout_stream")) {
        LabNetwork.sysctl("net/netfilter/nf_conntrack_" + timeout, "" + nat.timeoutSeconds());
      }
    });
  }

  private static TableChange rules(NatOptions nat, int uplink) {
    TableChange table = new TableChange("weftlab-nat").create();
    table.natChain("srcnat", TableChange.POSTROUTING, SRCNAT_PRIORITY);
    if (nat.randomPorts()) {
      table.rule("srcnat").outBy(uplink).masqueradeFullyRandom();
    } else {
      table.rule("srcnat").outBy(uplink).masquerade();
    }
    // An accepted packet would leave a conntrack entry that takes the port from the LAN's flow.
    table.chain("input", TableChange.INPUT, 0);
    table.rule("input").inBy(uplink).drop();
    table.chain("forward", TableChange.FORWARD, 0);

    if (!nat.udp()) {
      table.rule("forward").outBy(uplink).protocol(WireProtocol.udp.number()).drop();
    }
    return table;
  }
}
