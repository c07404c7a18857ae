package io.weft.node.doctor;

import io.weft.hostnet.gateway.HostLinks;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.view.BalancerView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.firewall.BridgeHooks;
import io.weft.node.firewall.Drop;
import io.weft.node.firewall.HostFirewall;
import io.weft.node.firewall.Packet;
import io.weft.overlay.config.WeftConfig;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.driver.BridgeFirewall;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Follows sample packets of each of Weft's paths through the host's rules. Nothing is sent. */
final class FirewallChecks {
  private static final int SAMPLE_PORT = 443;
  private static final int MAX_SAMPLES = 32;
  private static final IpAddress OUTSIDE = IpAddress.parse("203.0.113.1");
  private static final IpAddress OUTSIDE_V6 = IpAddress.parse("2001:db8:ffff::1");
  private static final String SAMPLE_ENDPOINT = "0".repeat(DeviceNames.ENDPOINT_DIGITS);

  private record Finding(String traffic, Drop drop) {}

  private final HostFirewall firewall = HostFirewall.read();
  private final Map<String, LinkState> links;
  private final List<InterfaceAddress> addresses;
  private final IpAddress local;
  private final String underlay;

  FirewallChecks(InetAddress local) {
    this.local = IpAddress.of(local);
    try (LinuxKernel kernel = LinuxKernel.open()) {
      links = kernel.snapshot().links();
      addresses = kernel.addresses();
    }
    underlay =
        addresses.stream()
            .filter(a -> a.prefix().address().equals(local))
            .map(InterfaceAddress::device)
            .findFirst()
            .orElse("lo");
  }

  /**
   * Checks that the firewall admits Weft's ports. The result is at worst a warning, since a host
   * with closed ports still works through its outbound connections.
   */
  Check ports(WeftConfig config, List<IpAddress> peers, boolean kernelDriver) {
    int gossip = config.gossip().port();
    int esp = config.esp().port();
    List<IpAddress> samples =
        peers.stream()
            .filter(peer -> peer.isIpv6() == local.isIpv6() && !peer.equals(local))
            .limit(MAX_SAMPLES)
            .toList();
    List<Finding> found = new ArrayList<>();
    for (IpAddress peer : samples.isEmpty() ? List.of(local.plus(1)) : samples) {
      for (var port :
          List.of(Map.entry("tcp", gossip), Map.entry("udp", gossip), Map.entry("udp", esp))) {
        String name = port.getValue() + "/" + port.getKey();
        Packet in = Packet.opening(underlay, "", peer, local, port.getKey(), port.getValue());
        Packet out = Packet.opening("", underlay, local, peer, port.getKey(), port.getValue());
        // UDP has the same port at both ends, so one direction's packet is the other's reply.
        Function<Packet, List<Drop>> drops =
            port.getKey().equals("tcp") ? this::bothWays : firewall::drops;
        note(found, name + " from " + peer, drops.apply(in));
        note(found, name + " to " + peer, drops.apply(out));
      }
      if (kernelDriver) {
        int vxlan = config.vxlan().port();
        note(
            found,
            vxlan + "/udp to " + peer + " before encryption",
            firewall.drops(Packet.opening("", underlay, local, peer, "udp", vxlan)));
      }
    }
    return verdict(
        "firewall",
        "this host's rules allow Weft's ports",
        found,
        Level.WARN,
        portsRemedy(found, gossip, esp));
  }

  private static String portsRemedy(List<Finding> found, int gossip, int esp) {
    if (byFirewalld(found)) {
      return "firewall-cmd --permanent --add-port=%1$d/tcp --add-port=%1$d/udp --add-port=%2$d/udp && firewall-cmd --reload"
          .formatted(gossip, esp);
    }
    // Oracle Cloud's images have this rule, and ufw's would come after it.
    if (found.stream()
        .anyMatch(f ->
            f.drop().rule().contains("-A INPUT -j REJECT --reject-with icmp-host-prohibited"))) {
      return "iptables -I INPUT -p tcp --dport %1$d -j ACCEPT && iptables -I INPUT -p udp -m multiport --dports %1$d,%2$d -j ACCEPT; add both to the saved rules, such as /etc/iptables/rules.v4"
          .formatted(gossip, esp);
    }
    return "allow it; to open Weft's ports in ufw: ufw allow %d && ufw allow %d/udp"
        .formatted(gossip, esp);
  }

  /** Checks the networks that have a bridge here or, if none has, a future one. */
  Check bridged(List<NetworkView> networks) {
    if (BridgeFirewall.isOutOfReach()) {
      return Check.fail(
          "br_netfilter",
          "bridged frames pass through the firewall, and Weft cannot add a rule to accept its traffic",
          "install iptables, or sysctl -w net.bridge.bridge-nf-call-iptables=0");
    }
    List<NetworkView> present =
        networks.stream().filter(n -> links.containsKey(DeviceNames.bridge(n.vni()))).toList();
    List<Finding> found = new ArrayList<>();
    for (NetworkView network : present) {
      Stream.of(network.subnet(), network.subnet6())
          .filter(Objects::nonNull)
          .forEach(subnet ->
              note(
                  found,
                  "traffic within " + network.name() + " (" + subnet + ")",
                  within(network.vni(), IpPrefix.parse(subnet))));
    }
    if (present.isEmpty()) {
      note(
          found,
          "traffic within Weft networks",
          within(1, IpPrefix.parse("10.32.0.0/16")).stream()
              .filter(drop -> !BridgeHooks.isOverridden(drop))
              .toList());
    }
    return verdict(
        "br_netfilter",
        "bridged traffic is allowed within Weft networks",
        found,
        present.isEmpty() ? Level.WARN : Level.FAIL,
        forwardingRemedy(found, "from wfb* to wfb*"));
  }

  /**
   * Checks that the firewall passes connections to the load-balanced services of this host's
   * networks, whose destination Weft translates. Empty if there are none.
   */
  List<Check> services(List<NetworkView> networks, List<ServiceView> services) {
    List<Finding> found = new ArrayList<>();
    boolean any = false;
    for (ServiceView service : services) {
      BalancerView balancer = service.balancer();
      NetworkView network =
          networks.stream()
              .filter(n -> n.name().equals(service.network()))
              .findFirst()
              .orElse(null);
      if (balancer == null
          || network == null
          || network.subnet() == null
          || !links.containsKey(DeviceNames.bridge(network.vni()))) {
        continue;
      }
      any = true;
      String bridge = DeviceNames.bridge(network.vni());
      IpAddress base = IpPrefix.parse(network.subnet()).base();
      for (String mapping : balancer.ports()) {
        String[] parts = mapping.split("[:/]", -1); // PORT:TARGET/PROTOCOL
        Packet plain =
            Packet.opening(
                bridge, bridge, base.plus(1), base.plus(2), parts[2], Integer.parseInt(parts[0]));
        List<Drop> drops = new ArrayList<>(firewall.drops(plain.translated()));
        drops.removeAll(firewall.drops(plain)); // the check br_netfilter covers those
        note(
            found,
            "connections to the service %s on %s/%s".formatted(service.name(), parts[0], parts[2]),
            drops);
      }
    }
    // With StrictForwardPorts, firewalld 2.3 and later rejects these before any zone or policy.
    String remedy =
        found.stream().anyMatch(finding -> finding.drop().rule().contains("FORWARD_dnat"))
            ? "bind containers' published ports to 127.0.0.1 if they must stay closed, then run: "
                + "sed -i 's/^StrictForwardPorts=.*/StrictForwardPorts=no/' /etc/firewalld/firewalld.conf && firewall-cmd --reload"
            : "accept translated connections from wfb* to wfb* ahead of that rule";
    return any
        ? List.of(
            verdict(
                "services",
                "this host's rules allow connections to services",
                found,
                Level.FAIL,
                remedy))
        : List.of();
  }

  private List<Drop> within(int vni, IpPrefix subnet) {
    IpAddress from = subnet.base().plus(1);
    IpAddress to = subnet.base().plus(2);
    String bridge = DeviceNames.bridge(vni);
    List<Drop> drops = new ArrayList<>();
    String tap = DeviceNames.tap(vni, 0);
    for (String tunnel :
        links.containsKey(tap)
            ? List.of(DeviceNames.vxlan(vni), tap)
            : List.of(DeviceNames.vxlan(vni))) {
      Packet frame =
          Packet.opening(DeviceNames.port(SAMPLE_ENDPOINT), tunnel, from, to, "tcp", SAMPLE_PORT);
      drops.addAll(firewall.bridgeDrops(frame));
      drops.addAll(firewall.bridgeDrops(frame.reply()));
    }
    if (passesIpHooks(bridge, subnet.isIpv6())) {
      drops.addAll(bothWays(Packet.opening(bridge, bridge, from, to, "tcp", SAMPLE_PORT)));
    }
    return drops;
  }

  private boolean passesIpHooks(String bridge, boolean ipv6) {
    LinkState link = links.get(bridge);
    // A future bridge's first service will turn br_netfilter on.
    return link == null || BridgeHooks.areEnabled(link, ipv6);
  }

  /**
   * Checks the traffic that this host routes for endpoints; empty if it routes none. The operator
   * may mean to restrict that traffic.
   */
  List<Check> outbound() {
    List<InterfaceAddress> gateways =
        Stream.concat(
                addresses.stream().filter(a -> DeviceNames.vniOfBridge(a.device()).isPresent()),
                addresses.stream()
                    .filter(a -> DeviceNames.isGateway(a.device()))
                    .limit(MAX_SAMPLES))
            .filter(a -> !a.prefix().isIpv6() || !a.prefix().address().isLinkLocalAddress())
            .toList();
    List<Finding> found = new ArrayList<>();
    for (LinkState uplink : new HostLinks(links, addresses).uplinks()) {
      for (InterfaceAddress gateway : gateways) {
        IpAddress from = gateway.prefix().ip().plus(1);
        note(
            found,
            "traffic from " + gateway.device() + " to " + uplink.name(),
            bothWays(
                Packet.opening(
                    gateway.device(),
                    uplink.name(),
                    from,
                    from.isIpv6() ? OUTSIDE_V6 : OUTSIDE,
                    "tcp",
                    SAMPLE_PORT)));
      }
    }
    return gateways.isEmpty()
        ? List.of()
        : List.of(
            verdict(
                "outbound",
                "this host's rules allow endpoints' outbound traffic",
                found,
                Level.WARN,
                forwardingRemedy(found, "from and to wfb* and wfg*")));
  }

  private List<Drop> bothWays(Packet packet) {
    return Stream.of(packet, packet.reply())
        .flatMap(each -> firewall.drops(each).stream())
        .toList();
  }

  private static void note(List<Finding> found, String traffic, List<Drop> drops) {
    drops.forEach(drop -> found.add(new Finding(traffic, drop)));
  }

  private static boolean byFirewalld(List<Finding> found) {
    return found.stream().anyMatch(finding -> finding.drop().rule().contains(" firewalld "));
  }

  private static String forwardingRemedy(List<Finding> found, String devices) {
    return byFirewalld(found)
        ? "install Weft's firewalld zone and policies, then run 'firewall-cmd --reload'; IPv6_rpfilter must not be strict-forward"
        : "accept forwarded traffic " + devices + " ahead of that rule";
  }

  private Check verdict(
      String name, String allowed, List<Finding> found, Level blocked, String remedy) {
    if (found.isEmpty()) {
      return firewall.unreadable().isEmpty()
          ? Check.ok(name, allowed)
          : Check.warn(
              name,
              "cannot read " + firewall.unreadable().getFirst(),
              "install nftables and iptables, or test the traffic with 'weft verify'");
    }
    Finding worst = found.stream().max(Comparator.comparing(f -> f.drop().certain())).orElseThrow();
    boolean certain = worst.drop().certain();
    return new Check(
        name,
        certain ? blocked : Level.WARN,
        "'%s' %s %s"
            .formatted(worst.drop().rule(), certain ? "drops" : "may drop", worst.traffic()),
        remedy);
  }
}
