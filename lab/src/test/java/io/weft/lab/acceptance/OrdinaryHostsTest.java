package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.testing.Netns;
import io.weft.node.testing.Requests;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.MulticastSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real agents on hosts whose links, routes and firewalls change. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OrdinaryHostsTest {

  private static final int FULL_MTU = 1408;
  private static final int MDNS_PORT = 5353;

  private AcceptanceLab lab;
  private Attached first;
  private Attached second;

  @BeforeAll
  void start() throws Exception {
    lab = AcceptanceLab.up(2);
    lab.client(1).createNetwork(NetworkCreation.overlay("blue", "10.50.0.0/16", "fd50::/64"));
    first = lab.attach(1, "blue", "first");
    second = lab.attach(2, "blue", "second");
    lab.untilAllPing(List.of(first, second));
  }

  @AfterAll
  void stop() throws IOException {
    if (lab != null) {
      lab.close();
    }
  }

  @Test
  void endpointsAndOpenConnectionsFollowTheLinkMtu() throws Exception {
    try (Bulk stream = new Bulk(first, second)) {
      lab.sh(2, "ip link set eth0 mtu 1450");
      untilMtu(1356);
      assertFlows(stream);
      assertThat(lab.attach(1, "blue", "late").mtu()).isEqualTo(1356);
      assertThat(lab.client(1).networks().networks().getFirst().mtu()).isEqualTo(1356);
      assertThat(lab.client(2).status().mtu()).isEqualTo(1356);
    } finally {
      lab.sh(2, "ip link set eth0 mtu 1500");
    }
    untilMtu(FULL_MTU);
  }

  @Test
  @Tag("slow")
  void aSilentlyNarrowPathIsFollowedAndRememberedAcrossARestart() throws Exception {
    lab.nftOnWire(
        "table ip silent { chain c { type filter hook output priority 0; icmp type destination-unreachable drop; }; }");
    setRouterMtu(1420);
    try {
      until("the MTU drops", () -> first.mtu() < FULL_MTU && second.mtu() == first.mtu());
      int narrow = first.mtu();
      assertThat(narrow).isBetween(1328, 1336);
      until(
          "the tunnel is up",
          () -> lab.client(1).tunnels().tunnels().getFirst().state().equals("up"));
      until("it is saved", () -> Files.exists(Path.of(lab.lab().socket(1) + ".mtu")));
      lab.lab().kill(1);
      lab.lab().start(1);
      assertThat(lab.client(1).status().mtu()).isEqualTo(narrow);
      lab.sh(
          1,
          "nsenter --net=%s ping -c1 -w20 -s 4000 %s".formatted(first.netns(), second.view().ip()));
    } finally {
      setRouterMtu(AcceptanceLab.MTU);
    }
    untilMtu(FULL_MTU);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"255.255.255.255", "10.50.255.255", "224.0.0.251", "239.255.255.250", "ff02::fb"})
  void aDiscoveryQueryGetsAUnicastResponse(String destination) throws Exception {
    InetAddress group = InetAddress.ofLiteral(destination);
    try (NetworkNamespace here = NetworkNamespace.open(first.netns());
        NetworkNamespace there = NetworkNamespace.open(second.netns());
        MulticastSocket responder = there.call(() -> new MulticastSocket(MDNS_PORT));
        DatagramSocket querier = here.call(DatagramSocket::new)) {
      assertThat(Netns.sh(here, "ip -4 address show weft0")).contains("brd 10.50.255.255");
      if (group.isMulticastAddress()) {
        there.call(() -> {
          responder.joinGroup(new InetSocketAddress(group, 0), null);
          return true;
        });
      }
      responder.setSoTimeout(20_000);
      querier.setSoTimeout(20_000);
      querier.send(new DatagramPacket(new byte[] {7}, 1, group, MDNS_PORT));
      DatagramPacket query = new DatagramPacket(new byte[1], 1);
      responder.receive(query);
      responder.send(query);
      DatagramPacket response = new DatagramPacket(new byte[1], 1);
      querier.receive(response);
      assertThat(response.getData()).containsExactly(7);
    }
  }

  @Test
  void automaticSubnetsAvoidTheHostsRoutes() throws Exception {
    lab.sh(1, "ip route add 10.32.7.0/24 dev eth0; ip route add 10.33.0.0/16 dev eth0 table 52");
    assertThat(automaticSubnet("office")).isEqualTo("10.34.0.0/16");
    lab.sh(
        1,
        "for to in 35.0.0/16 36.0.0/14 40.0.0/13 50.9.0/24; do ip route add 10.$to dev eth0; done");
    assertThat(automaticSubnet("site")).isEqualTo("100.96.0.0/16");
    until(
        "status warns", () -> lab.client(1).status().toString().contains("network blue overlaps"));
  }

  @Test
  void aNamespaceOnARealLanKeepsItsMulticast() throws Exception {
    Path netns = lab.lab().newEndpointNamespace();
    try (NetworkNamespace inside = NetworkNamespace.open(netns)) {
      Netns.sh(
          inside,
          "ip link add name parent0 type veth; ip link add name lan0 link parent0 type macvlan");
      lab.client(1).attach(Requests.attach("blue", netns.toString(), null, "lan", null));
      assertThat(Netns.sh(inside, "ip route")).contains("10.50.0.0/16").doesNotContain("224.0.0.0");
    }
  }

  @Test
  void isolationReturnsAfterAFirewallFlush() throws Exception {
    lab.sh(2, "nft list table bridge weft-host; nft flush ruleset");
    until("the tables are back", () -> lab.sh(2, "nft list tables").contains("bridge weft-host"));
  }

  @Test
  void udevFindsNoGeneratedMacToReplace() {
    String assigned =
        lab.sh(
            1,
            "unshare -m sh -c 'mount -t sysfs sys /sys; cat /sys/class/net/wf*/addr_assign_type'");
    assertThat(assigned.lines()).as("NET_ADDR_SET").hasSizeGreaterThan(2).containsOnly("3");
  }

  private @Nullable String automaticSubnet(String name) {
    return lab.client(1).createNetwork(NetworkCreation.overlay(name, null, null)).subnet();
  }

  private void setRouterMtu(int mtu) throws IOException {
    try (NetworkNamespace wire = lab.wire()) {
      Netns.sh(wire, "ip link set h2 mtu " + mtu);
    }
  }

  private void untilMtu(int mtu) throws Exception {
    until("both endpoints have MTU " + mtu, () -> first.mtu() == mtu && second.mtu() == mtu);
  }

  private static void assertFlows(Bulk stream) throws Exception {
    long beyondBuffers = stream.received() + 20_000_000;
    until("the stream continues", () -> stream.received() > beyondBuffers);
    assertThat(stream.fault()).isNull();
  }
}
