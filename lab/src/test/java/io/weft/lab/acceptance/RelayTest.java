package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Partition;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real agents route frames around broken paths. */
@Tag("netns")
final class RelayTest {
  @Test
  @Tag("ci")
  void aConnectionSurvivesARelayTheTlsLinkAndTheReturnToDirect() throws Exception {
    try (var mesh = new MeshLab(3, List.of(), List.of())) {
      AcceptanceLab lab = mesh.lab;
      mesh.attachAll();
      try (var connection = mesh.connect(1, 3)) {
        lab.lab().partition(Partition.parse("1,2/2,3", false, 3));
        connection.transfer();
        mesh.untilPath(1, 3, "relay");
        assertThat(lab.weft(1, "tunnels").out()).containsPattern("host3 .* relay:host2");
        AcceptanceLab.until(
            "the link is relayed", () -> lab.eventsAbout(1, 3).contains("link-relayed"));
        assertThat(lab.weft(1, "explain", "e1", "e3").out())
            .containsPattern("host3 responds .* via host2")
            .containsPattern("host1 .* -> relayed +via host2 +the previous path does not respond")
            .contains("no problem found");

        mesh.useTlsThenHeal(1, 3, connection);
      }
    }
  }

  @Test
  @Tag("slow")
  void framesTakeTwoRelaysAroundAHostThatDeclines() throws Exception {
    try (var mesh = new MeshLab(5, List.of(), List.of("5:relay.enabled=false"))) {
      AcceptanceLab lab = mesh.lab;
      mesh.attachAll();
      try (var connection = mesh.connect(1, 4)) {
        lab.lab().partition(Partition.parse("1,2/2,3/3,4/4,5/5,1", false, 5));
        connection.transfer();
        mesh.untilPath(1, 4, "relay");
        assertThat(mesh.tunnel(1, 4).via()).containsExactly("host2", "host3");

        long spi = mesh.tunnel(1, 4).spiOut();
        lab.lab().kill(4);
        connection.transfer();
        lab.lab().start(4);
        AcceptanceLab.until("the tunnel has new keys", () -> mesh.tunnel(1, 4).spiOut() != spi);
        connection.transfer();
        mesh.untilAllPing();
      }
    }
  }
}
