package io.weft.vxlan.desired;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.linux.ip.IpPrefix;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DomainPeerTest {
  private static DomainPeer peer(String pattern) {
    return new DomainPeer(pattern, List.of());
  }

  private static void assertRefused(String cause, String... patterns) {
    for (String pattern : patterns) {
      assertThatThrownBy(() -> peer(pattern), "%s", pattern).hasMessageContaining(cause);
    }
  }

  private static Stream<InetAddress> addresses(String text) {
    return Stream.of(text.strip().split("\\s+", -1)).map(InetAddress::ofLiteral);
  }

  @Test
  void aWildcardMatchesWholeLabelsButNotTheApex() {
    List<String> names =
        List.of(
            "example.com",
            "Example.COM.",
            "a.example.com",
            "_b.A.example.com.",
            "badexample.com",
            "example.com.example.net",
            ".example.com",
            "a\\.example.com",
            "");
    assertThat(names).filteredOn(peer("example.com")::matches).isEqualTo(names.subList(0, 2));
    assertThat(names).filteredOn(peer("*.example.com")::matches).isEqualTo(names.subList(2, 4));
  }

  @Test
  void anInnerWildcardStaysWithinItsLabel() {
    List<String> names =
        List.of(
            "S3.eu.x.com.",
            "a.s3.eu.x.com",
            "a.b.s3.eu.x.com",
            "s3.a.b.x.com",
            "s3..x.com",
            "s3.*.x.com",
            "s3.eu.x.com.net",
            "s3.x.com",
            "s3-eu-3.x.com");
    assertThat(names).filteredOn(peer("s3.*.x.com")::matches).isEqualTo(names.subList(0, 1));
    assertThat(names).filteredOn(peer("*.s3.*.x.com")::matches).isEqualTo(names.subList(1, 2));
    assertThat(names).filteredOn(peer("**.s3.*.x.com")::matches).isEqualTo(names.subList(1, 3));
    assertThat(names).filteredOn(peer("*3.x.com")::matches).isEqualTo(names.subList(7, 9));
    assertThat(names).filteredOn(peer("s*3*3.x.com")::matches).isEqualTo(names.subList(8, 9));
  }

  @Test
  void patternsAreNormalized() {
    assertThat(peer("Example.COM.").pattern()).isEqualTo("example.com");
    assertThat(peer("*.Bücher.example").pattern()).isEqualTo("*.xn--bcher-kva.example");
    assertThat(peer("163.example").pattern()).isEqualTo("163.example");
  }

  @Test
  void aMistakeIsNamed() {
    assertRefused("is a URL", "https://example.com", "example.com/a", "git@example.com:a");
    assertRefused("has a port", "example.com:443");
    assertRefused("under 'cidr'", "192.0.2.1", "192.0.2.0/24", "192.0.2.*", "::1", "[fd00::1]:80");
    assertRefused("misplaced wildcard", "a.*.com", "*example.com", "a.**.example.com", "*.*.com");
    assertRefused("every name", "*", "*.");
    assertRefused("write \"*.example.com\"", ".example.com");
    assertRefused("list several", "a.example b.example", "a.example,b.example");
    assertRefused("each label", "", "a..com", "a.com..", "a".repeat(64) + ".com");
    assertRefused("longer than 253", "a.".repeat(126) + "com");
    assertRefused("xn-- form", "straße.example");
    assertRefused("typographic", "“example.com”", "my–site.example");
  }

  @Test
  void onlyPublicAddressesAndListedRangesArePermitted() {
    DomainPeer peer = new DomainPeer("a.example", List.of(IpPrefix.parse("10.1.0.0/16")));
    assertThat(
            addresses(
                """
                192.0.2.1 198.18.0.1 172.32.0.1 100.128.0.1 2001:db8::1 64:ff9b::192.0.2.1
                2002:c000:201::1 10.1.2.3
                """))
        .allMatch(peer::permits);
    assertThat(
            addresses(
                """
                0.1.2.3 10.2.0.1 100.64.0.1 127.0.0.1 169.254.1.1 172.31.0.1 192.0.0.8 192.168.0.1
                224.0.0.1 255.255.255.255 :: ::1 fe80::1 fd00::1 fec0::1 ff02::1 ::ffff:10.2.0.1
                ::10.2.0.1 64:ff9b::10.2.0.1 64:ff9b:1::1 2002:a02:1::1 2001::1
                """))
        .noneMatch(peer::permits);
  }
}
