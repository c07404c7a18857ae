package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Families;
import io.weft.lab.Partition;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.TokenRequest;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole agents where hosts have IPv6 only, and a host with both families among them. */
@Tag("netns")
@Tag("ci")
final class Ipv6UnderlayTest {
  private static final String TUNED = "driver: user\nesp: {queues: 3, crypto: jdk, offloads: none}";
  private static final int TRANSFER_BYTES = 2 << 20;

  @Test
  void clusterRunsOnAnIpv6OnlyUnderlay() throws Exception {
    try (AcceptanceLab lab = AcceptanceLab.up(2, Families.IPV6)) {
      lab.createNetwork(1, "blue", "10.32.0.0/16");
      Attached first = lab.attach(1, "blue", "first");
      Attached second = lab.attach(2, "blue", "second");
      lab.untilAllPing(List.of(first, second));
      aStreamArrivesWholeAndNotInClear(lab, first, second);
      untilTunnelIsUp(lab, "fd99::2");

      lab.lab().partition(Partition.parse("1/2", false, 2));
      assertThat(lab.pings(first, second)).isFalse();
      lab.lab().heal();
      lab.untilAllPing(List.of(first, second));

      aHostWithBothFamiliesTakesTheClusters(lab);
    }
  }

  private static void aStreamArrivesWholeAndNotInClear(
      AcceptanceLab lab, Attached from, Attached to) throws Exception { // INV-SEC-1
    try (NetworkNamespace wire = lab.wire();
        NetworkNamespace endpoint = NetworkNamespace.open(to.netns());
        WireTap onWire = new WireTap(wire);
        WireTap inside = new WireTap(endpoint)) {
      byte[] content;
      try (Bulk bulk = new Bulk(from, to)) {
        AcceptanceLab.until("bytes flow", () -> bulk.received() >= TRANSFER_BYTES);
        assertThat(bulk.fault()).isNull();
        content = bulk.sample();
      }
      AcceptanceLab.until("the content is seen inside", () -> inside.received(content) > 0);
      AcceptanceLab.until(
          "the stream is seen on the wire",
          () -> onWire.frames().stream().mapToLong(f -> f.bytes().length).sum() >= TRANSFER_BYTES);
      assertThat(onWire.frames())
          .allMatch(frame -> Packet.etherType(frame.bytes()) == Packet.IPV6)
          .noneMatch(frame -> frame.contains(content));
    }
  }

  /** As with a seed's name that has addresses of both, of which IPv4's comes first. */
  private static void aHostWithBothFamiliesTakesTheClusters(AcceptanceLab lab) throws Exception {
    String token = lab.client(1).createToken(new TokenRequest(600_000L, 1, null, null)).token();
    String cluster = "lab-" + lab.name();
    try (BareHost dual = new BareHost(lab, 3)) {
      dual.configure("dual", cluster, "10.99.0.3", "");
      Outcome refused = dual.weft("join", "fd99::1", "--token", token);
      assertThat(refused.code()).isEqualTo(2);
      assertThat(refused.err()).contains("all IPv4 or all IPv6");

      dual.configure("dual", cluster, "''", "seeds: [10.99.0.1, '[fd99::1]']\n" + TUNED);
      Outcome joined = dual.weft("join", "10.99.0.1", "fd99::1", "--token", token);
      assertThat(joined.code()).as(joined.err()).isZero();
      dual.startAgent();
      untilTunnelIsUp(lab, "fd99::3");
      assertThat(dual.client().status().driverWhy()).contains("3 queues", "JDK", "as configured");
    }
  }

  /** Up means that probes of full size pass. */
  private static void untilTunnelIsUp(AcceptanceLab lab, String address) throws Exception {
    AcceptanceLab.until(
        "the tunnel to " + address + " is up",
        () ->
            lab.client(1).tunnels().tunnels().stream()
                .anyMatch(t -> t.address().equals(address) && t.state().equals("up")));
  }
}
