package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real nftables NATs without forwarded ports. Every site uses the same private addresses. */
@Tag("netns")
@Tag("ci")
final class NatTraversalTest {
  @Test
  void portPreservingNatsArePunchedAndNeighboursUseTheirLan() throws Exception {
    try (var mesh = new MeshLab(4, List.of("2,3", "4:double,timeout=8s"), List.of())) {
      mesh.attachAll();
      mesh.untilPath(1, 4, "direct");
      mesh.untilPath(2, 3, "direct");
      mesh.untilPath(2, 4, "direct");
      assertThat(mesh.tunnel(2, 3).roamedTo()).isNull();
      assertThat(mesh.tunnel(1, 2).address()).isEqualTo(mesh.tunnel(1, 4).address());
      String mapping = mesh.tunnel(2, 4).roamedTo();
      assertThat(mapping).startsWith("10.98.");

      try (var connection = mesh.connect(2, 4)) {
        Thread.sleep(12_000); // idle for longer than the NAT keeps a mapping
        connection.transfer();
        assertThat(mesh.tunnel(2, 4).roamedTo()).isEqualTo(mapping);

        mesh.lab.lab().rebind(4);
        connection.transfer();
        AcceptanceLab.until(
            "the new mapping is punched",
            () -> {
              String now = mesh.tunnel(2, 4).roamedTo();
              return now != null && !now.equals(mapping);
            });
        mesh.untilAllPing();
      }
    }
  }

  @Test
  @Tag("slow")
  void aRandomizingNatNeedsARelayAndBlockedUdpNeedsTls() throws Exception {
    try (var mesh = new MeshLab(4, List.of("2", "3:random,timeout=2s", "4:no-udp"), List.of())) {
      mesh.attachAll();
      mesh.untilPath(1, 3, "direct");
      mesh.untilPath(2, 3, "relay");
      mesh.untilPath(1, 4, "tls");
      mesh.untilPath(2, 4, "relay");
      assertThat(mesh.tunnel(2, 4).overTls()).isTrue();
      for (int host : List.of(3, 4)) {
        try (var connection = mesh.connect(2, host)) {
          connection.transfer();
        }
      }
    }
  }
}
