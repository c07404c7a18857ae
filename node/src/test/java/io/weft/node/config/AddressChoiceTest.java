package io.weft.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.gossip.PeerAddress;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.testing.Netns;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
final class AddressChoiceTest {

  private static final String LAN = nic("eth1", "192.168.56.11/24");
  private static final String NAT = nic("eth0", "10.0.2.15/24");
  private static final String DEFAULT_ROUTE = "ip route add default via 10.0.2.2";

  // Not inside a test, where an expected exception would swallow the skip.
  @BeforeAll
  static void requireNamespaces() {
    try {
      NetworkNamespace.createPrivate().close();
    } catch (MissingCapabilityException e) {
      throw Netns.skipOrFail(e);
    }
  }

  @Test
  void theOnlyAddressNeedsNoDefaultRoute() {
    String docker = "ip link add docker0 up type bridge; ip address add 172.17.0.1/16 dev docker0";
    assertThat(detect(LAN + docker).explanation())
        .isEqualTo("advertising 192.168.56.11 (eth1), which is this host's only address");
    assertThat(detect(nic("eth0", "fd00::5/64")).address())
        .isEqualTo(InetAddress.ofLiteral("fd00::5"));
  }

  @Test
  void theDefaultRouteDecidesAndAlternativesAreNamed() {
    assertThat(detect(LAN + NAT + DEFAULT_ROUTE).explanation())
        .startsWith("advertising 10.0.2.15 (eth0)")
        .contains("192.168.56.11 (eth1)", "set 'advertise'");
  }

  @Test
  void theRouteToAPeerComesFirst() {
    assertThat(
            detect(LAN + NAT + DEFAULT_ROUTE, PeerAddress.parse("192.168.56.12:7940"))
                .explanation())
        .startsWith("advertising 192.168.56.11 (eth1)");
  }

  @Test
  void twoAddressesWithoutARouteAreNotGuessedBetween() {
    assertThatThrownBy(() -> detect(LAN + NAT))
        .hasMessageContainingAll("advertise", "10.0.2.15 (eth0)", "192.168.56.11 (eth1)");
  }

  private static String nic(String name, String address) {
    return "ip link add %1$s up type veth peer name %1$sp; ip link set %1$sp up; ip address add %2$s dev %1$s; "
        .formatted(name, address);
  }

  private static AddressChoice detect(String setup, PeerAddress... peers) {
    try (NetworkNamespace host = NetworkNamespace.createPrivate()) {
      Netns.sh(host, setup);
      return host.call(() -> AddressChoice.detect(List.of(peers)));
    }
  }
}
