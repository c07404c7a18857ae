package io.weft.vxlan.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FrameScope;
import io.weft.vxlan.desired.Settled;
import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.kernel.Namespaces;
import io.weft.vxlan.user.Offloads;
import io.weft.vxlan.user.Tuning;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** INV-SEC-7 on frames, which both drivers must enforce alike. Host one is the worker. */
abstract class ScopeContract {
  private static final String MAC = "020000007701";
  private static final String OTHER_MAC = "020000007709";
  private static final String IP = "10.77.0.1";
  private static final String IP6 = "fd77::1";
  private static final String OTHER_IP = "10.77.0.9";
  private static final String OTHER_IP6 = "fd77::9";
  private static final List<IpPrefix> PREFIXES =
      Stream.of("10.77.0.0/31", "192.168.8.0/22", "fd77::/127", "fd55::/48")
          .map(IpPrefix::parse)
          .toList();

  private static final Map<String, String> ALLOWED =
      Map.of(
          "IPv4", MAC + ipv4(IP),
          "approved subnet", MAC + ipv4("192.168.11.255"),
          "approved IPv6 subnet", MAC + ipv6("fd55:0:0:ffff::1", 59, ""),
          "link-local", MAC + ipv6("fe80::ff:fe00:7701", 59, ""),
          "ARP", MAC + arp(MAC, IP),
          "advertisement", MAC + ipv6(IP6, 58, nd(136, IP6) + "0201" + MAC),
          "bare advertisement", MAC + ipv6(IP6, 58, nd(136, IP6)),
          "solicitation", MAC + ipv6(IP6, 58, nd(135, OTHER_IP6) + "0101" + MAC),
          "router solicitation", MAC + ipv6(IP6, 58, "85000000000000000101" + MAC));

  private static final Map<String, String> DENIED =
      Map.ofEntries(
          Map.entry("other MAC", OTHER_MAC + ipv4(IP)),
          Map.entry("other IPv4", MAC + ipv4(OTHER_IP)),
          Map.entry("next subnet", MAC + ipv4("192.168.12.0")),
          Map.entry("other IPv6", MAC + ipv6(OTHER_IP6, 59, "")),
          Map.entry("other link-local", MAC + ipv6("fe80::ff:fe00:7709", 59, "")),
          Map.entry("ARP for other IP", MAC + arp(MAC, OTHER_IP)),
          Map.entry("ARP with other MAC", MAC + arp(OTHER_MAC, IP)),
          Map.entry("VLAN 0", MAC + "81000000" + ipv4(OTHER_IP)),
          Map.entry("other target", MAC + ipv6(IP6, 58, nd(136, OTHER_IP6) + "0201" + MAC)),
          Map.entry("other option", MAC + ipv6(IP6, 58, nd(135, IP6) + "0101" + OTHER_MAC)),
          Map.entry(
              "second option",
              MAC + ipv6(IP6, 58, nd(136, IP6) + "0e01" + MAC + "0201" + OTHER_MAC)),
          Map.entry(
              "extension header", MAC + ipv6(IP6, 60, "3a00010400000000" + nd(136, OTHER_IP6))),
          Map.entry("duplicate detection", MAC + ipv6("::", 58, nd(135, OTHER_IP6))),
          Map.entry("router advertisement", MAC + ipv6(IP6, 58, nd(134, IP6))),
          Map.entry("redirect", MAC + ipv6(IP6, 58, nd(137, IP6))));

  abstract DriverChoice driver();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyFramesInScopeArriveDirectlyOrThroughARelay(boolean ipv6) throws Exception {
    try (RelayHosts hosts = new RelayHosts(driver(), ipv6)) {
      // The unfiltered run would poison this entry.
      Namespaces.ip(
          hosts.two.endpoint, "neigh replace 10.77.0.1 lladdr 02:00:00:00:77:01 dev eth7");
      Namespaces.ip(hosts.one.endpoint, "neigh replace fd77::2 lladdr 02:00:00:00:77:02 dev eth7");
      hosts.relay(hosts.three, RelayHosts.udp(hosts.one), RelayHosts.udp(hosts.two));
      for (TunnelPath path : List.of(TunnelPath.HOME, RelayHosts.udp(hosts.three))) {
        hosts.paths(path, path);
        flood(hosts.one, hosts.state(hosts.one, hosts.tunnel(hosts.one, path)));
        assertThat(arriving(hosts.ends)).as("from an admin").containsAll(DENIED.keySet());
        assertThat(Namespaces.sh(hosts.two.namespace, "nft list tables")).doesNotContain("scopes");

        DesiredTunnel tunnel = hosts.tunnel(hosts.two, path);
        KernelHosts.apply(
            hosts.two,
            hosts.state(hosts.two, tunnel.withScope(scope(TwoHosts.VNI, hosts.one.mac()))));
        assertEnforced(hosts.ends);
        KernelHosts.echoes(hosts.ends, hosts.mtu);
        assertThat(hosts.two.plane().drops().get("out_of_scope"))
            .isGreaterThanOrEqualTo(DENIED.size());

        KernelHosts.apply(
            hosts.two,
            hosts.state(hosts.two, tunnel.withScope(scope(TwoHosts.VNI + 1, hosts.one.mac()))));
        assertThat(hosts.ends.echo(false, new byte[8], 1)).as("another VNI").isFalse();
        hosts.one.plane().probeLink().send(hosts.two.vtep(), new byte[64]);
        assertThat(hosts.two.plane().probeLink().receive(20_000)).isNotNull();
      }
    }
  }

  @Test
  void theScopeHoldsThroughARestart(@TempDir Path directory) throws Exception {
    try (TwoHosts hosts = new TwoHosts(false)) {
      hosts.two.encryptorFolder = directory.resolve("encryptor");
      int mtu = hosts.up(driver());
      DesiredTunnel tunnel = restrict(hosts, mtu);
      hosts.two.plane().close();
      assertEnforced(hosts);

      // Other tuning makes the encryptor hand over to a new process.
      hosts.two.tuning = new Tuning(Tuning.FASTEST, Offloads.NONE, 1);
      hosts.two.open(driver());
      assertEnforced(hosts);
      DesiredTunnel withoutRecords =
          tunnel.withKeys(List.of(), null).withScope(scope(TwoHosts.VNI));
      for (List<DesiredTunnel> known : List.of(List.<DesiredTunnel>of(), List.of(withoutRecords))) {
        KernelHosts.apply(
            hosts.two, hosts.desired(hosts.two, mtu, known).withSettled(Settled.only(List.of())));
        assertEnforced(hosts);
      }
      KernelHosts.apply(hosts.two, hosts.desired(hosts.two, mtu, withoutRecords));
      assertThat(hosts.echo(false, new byte[8], 1)).as("the endpoint is gone").isFalse();
    }
  }

  /** Makes the VXLAN device send ARP and solicitations instead of answering them. */
  private static void flood(TwoHosts.Host host, DesiredState state) throws Exception {
    Namespaces.sh(host.endpoint, "ip neigh replace 10.77.0.2 lladdr 02:00:00:00:77:02 dev eth7");
    DesiredNetwork n = state.networks().getFirst();
    KernelHosts.apply(
        host,
        state.withNetworks(
            List.of(
                new DesiredNetwork(
                    n.vni(),
                    n.mtu(),
                    n.portsByDevice(),
                    n.fdb(),
                    n.neighbours(),
                    n.floodTo(),
                    true,
                    n.routing()))));
  }

  static DesiredTunnel restrict(TwoHosts hosts, int mtu) throws Exception {
    flood(hosts.one, hosts.desired(hosts.one, mtu));
    DesiredTunnel tunnel =
        hosts
            .desired(hosts.two, mtu)
            .tunnels()
            .getFirst()
            .withScope(scope(TwoHosts.VNI, hosts.one.mac()));
    KernelHosts.apply(hosts.two, hosts.desired(hosts.two, mtu, tunnel));
    return tunnel;
  }

  private static FrameScope scope(int vni, MacAddress... macs) {
    return new FrameScope(
        new TreeMap<>(Map.of(vni, new FrameScope.Sources(List.of(macs), PREFIXES))));
  }

  static void assertEnforced(TwoHosts hosts) throws Exception {
    assertThat(arriving(hosts)).isEqualTo(ALLOWED.keySet());
  }

  /** Sends every frame from the worker's VXLAN device. Its name follows it as padding. */
  private static Set<String> arriving(TwoHosts hosts) throws Exception {
    assertThat(hosts.echo(false, new byte[8], 50)).isTrue();
    Map<String, String> frames = new LinkedHashMap<>(DENIED);
    frames.putAll(ALLOWED);
    // An endpoint's datagram takes a TAP port, and could overtake these frames.
    String last = "end marker";
    frames.put(last, MAC + ipv4(IP));
    Set<String> arrived = new HashSet<>();
    String device = DeviceNames.vxlan(TwoHosts.VNI);
    List<RawLink> ports =
        hosts.two.kernel.links().stream()
            .filter(link -> DeviceNames.tunnelOf(link.name()).equals(device))
            .map(link -> RawLink.open(hosts.two.namespace, link.name()))
            .toList();
    try (RawLink from = RawLink.open(hosts.one.namespace, device)) {
      frames.forEach((name, frame) -> from.send(padded(frame, name)));
      for (int polls = 0; !arrived.remove(last); polls++) {
        assertThat(polls).as("polls for the end marker, after %s", arrived).isLessThan(2_000);
        Thread.sleep(10);
        arrived.addAll(received(ports, frames.keySet()));
      }
      assertThat(hosts.echo(false, new byte[8], 50)).as("a later datagram").isTrue();
      arrived.addAll(received(ports, frames.keySet()));
    } finally {
      ports.forEach(RawLink::close);
    }
    return arrived;
  }

  private static byte[] padded(String frame, String name) {
    byte[] padding = ("<" + name + ">").getBytes(StandardCharsets.US_ASCII);
    return HexFormat.of().parseHex("020000007702" + frame + HexFormat.of().formatHex(padding));
  }

  private static List<String> received(List<RawLink> ports, Set<String> names) {
    return ports.stream()
        .flatMap(port -> port.drain().stream())
        .flatMap(frame ->
            names.stream().filter(name -> UserDriverTest.contains(frame, "<" + name + ">")))
        .toList();
  }

  private static String ipv4(String source) {
    return "0800450000140000000040fd0000" + hex(source) + hex("10.77.0.200");
  }

  private static String arp(String mac, String sender) {
    return "08060001080006040002" + mac + hex(sender) + "000000000000" + hex("10.77.0.200");
  }

  private static String ipv6(String source, int next, String payload) {
    return "86dd60000000%04x%02xff".formatted(payload.length() / 2, next)
        + hex(source)
        + hex("fd77::200")
        + payload;
  }

  private static String nd(int type, String target) {
    return "%02x00000000000000".formatted(type) + hex(target);
  }

  private static String hex(String address) {
    return HexFormat.of().formatHex(InetAddress.ofLiteral(address).getAddress());
  }
}
