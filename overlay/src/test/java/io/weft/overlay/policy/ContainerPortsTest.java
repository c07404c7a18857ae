package io.weft.overlay.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.format.PolicyFile;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.PublishedPort;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ContainerPortsTest {
  private static final Network BLUE =
      new Network(
          "blue",
          "id",
          1,
          IpPrefix.parseSubnet("10.1.0.0/16"),
          null,
          1400,
          24,
          0,
          null,
          NetworkKind.OVERLAY);

  private static String warning(String label, String keys) {
    var db =
        new EndpointRecord(
            "0".repeat(32),
            "db",
            "id",
            1,
            List.of(BLUE.subnet().base().plus(2).toInetAddress()),
            MacAddress.parse("02:00:00:00:00:01"),
            new TreeMap<>(Map.of(label, "53:53/udp,8080:80/tcp")),
            0);
    var root =
        PolicyFile.documents("{name: p, network: blue, select: {}, " + keys + "}").getFirst();
    PolicyIndex policies =
        PolicyIndex.EMPTY.with(EncodedPolicy.of(PolicyFile.read(root, null, _ -> {}).getFirst()));
    return new ContainerPorts(db, List.of(db), List.of(BLUE), policies)
        .exposure()
        .map(Object::toString)
        .orElse("");
  }

  @Test
  void warnsOnlyOfPortsThatThePolicyWouldClose() {
    assertThat(warning(WeftLabels.PUBLISHED_PORTS, "allow: []")).as("they are filtered").isEmpty();
    String label = WeftLabels.FOREIGN_PORTS;
    assertThat(warning(label, "allow: [{from: {}}, {cidr: 192.0.2.0/24}]"))
        .contains("53:53/udp, 8080:80/tcp", "another driver's network");
    assertThat(warning(label, "allow: [{ports: [udp/53, tcp/8080]}]"))
        .contains("8080:80/tcp")
        .doesNotContain("udp");
    for (String keys :
        List.of("allow: [{}]", "allow: [{cidr: 0.0.0.0/0}]", "egress: []", "audit: true")) {
      assertThat(warning(label, keys)).as(keys).isEmpty();
    }
  }

  @Test
  void aLongListKeepsItsLowestPortsWhole() {
    List<PublishedPort> ports =
        IntStream.range(8000, 9000)
            .mapToObj(n -> new PublishedPort(n, PortRange.parse("tcp/" + n)))
            .toList();
    String value = PublishedPort.label(ports.reversed());
    assertThat(value).hasSizeLessThanOrEqualTo(RecordLimits.MAX_TEXT);
    assertThat(PublishedPort.of(Map.of(WeftLabels.PUBLISHED_PORTS, value + ",x,1:99999/tcp")))
        .isEqualTo(ports.subList(0, value.split(",", -1).length));
  }
}
