package io.weft.lab.acceptance.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.policy.PolicyRig.Pod;
import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SourceCheckTest {
  private static final HexFormat HEX = HexFormat.of();

  @AutoClose private final PolicyRig rig = new PolicyRig(UnaryOperator.identity());
  private final Pod plain = rig.attach(rig.one, Map.of());
  private final Pod remote = rig.attach(rig.two, Map.of());
  private final Pod granted = rig.attach(rig.one, Map.of(), "10.32.0.0/27", "fd00::/122");
  @AutoClose private final RawSocket witness = RawSocket.frames(remote);
  @AutoClose private final RawSocket fromPlain = RawSocket.frames(plain);
  @AutoClose private final RawSocket fromGranted = RawSocket.frames(granted);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEndpointUsesOnlyAddressesThatItMay(boolean policy) {
    rig.enforce(
        policy ? new String[] {"{podSelector: {matchLabels: {selects: nothing}}}"} : new String[0]);
    assertClaims(plain, 1, true);
    assertClaims(plain, 2, false);
    assertClaims(plain, 3, false);
    assertClaims(plain, 20, false);
    assertClaims(plain, 99, !policy);
    assertClaims(granted, 20, true);
    assertClaims(granted, 2, false);
    assertClaims(granted, 99, !policy);

    MacAddress own = plain.record().mac();
    MacAddress virtual = MacAddress.parse("00:00:5e:00:01:07");
    assertFrame(granted, remote.record().mac(), ipv4("10.32.0.3"), false);
    assertFrame(granted, virtual, ipv4("10.32.0.20"), true);
    assertFrame(plain, virtual, ipv4("10.32.0.1"), !policy);
    assertFrame(plain, own, "81000000" + ipv4("10.32.0.2"), false);
    assertFrame(plain, own, "8100000081000000" + ipv4("10.32.0.2"), false);
    assertFrame(plain, own, arp("0.0.0.0"), true);
    assertFrame(plain, own, icmpv6("::", 135, "fd00::1"), true);
    assertFrame(plain, own, icmpv6(own.linkLocal().getHostAddress(), 135, "fd00::2"), true);
    assertFrame(
        plain,
        own,
        icmpv6(remote.record().mac().linkLocal().getHostAddress(), 135, "fd00::3"),
        false);
    assertFrame(plain, own, icmpv6("fd00::1", 137, "fd00::2"), false);
  }

  /** Claims address N as an IPv4 source, an IPv6 source, an ARP sender and an ND target. */
  private void assertClaims(Pod pod, int n, boolean passes) {
    for (String packet :
        List.of(
            ipv4("10.32.0." + n),
            arp("10.32.0." + n),
            icmpv6("fd00::" + n, 128, "::"),
            icmpv6(pod.ip(true).getHostAddress(), 136, "fd00::" + n))) {
      assertFrame(pod, pod.record().mac(), packet, passes);
    }
  }

  private void assertFrame(Pod pod, MacAddress source, String packet, boolean passes) {
    (pod.equals(plain) ? fromPlain : fromGranted)
        .send(HEX.parseHex("ffffffffffff" + HEX.formatHex(source.octets()) + packet), null);
    assertThat(witness.received(HEX.parseHex(packet.replaceFirst("^(81000000)*", "")), passes))
        .as("%s sends %s as %s", pod.record().name(), packet, source)
        .isEqualTo(passes);
  }

  private static String ipv4(String source) {
    ByteBuffer header =
        ByteBuffer.wrap(HEX.parseHex("450000140000000040fd0000" + hex(source) + "ffffffff"));
    int sum = header.asCharBuffer().chars().sum();
    return "0800" + HEX.formatHex(header.putShort(10, (short) ~(sum % 0xffff)).array());
  }

  private static String arp(String sender) {
    return "08060001080006040001020000000099" + hex(sender) + "000000000000" + hex("10.32.9.9");
  }

  private static String icmpv6(String source, int type, String target) {
    return "86dd6000000000183aff"
        + hex(source)
        + hex("ff02::1")
        + HEX.toHexDigits((byte) type)
        + "00".repeat(7)
        + hex(target);
  }

  private static String hex(String address) {
    return HEX.formatHex(InetAddress.ofLiteral(address).getAddress());
  }
}
