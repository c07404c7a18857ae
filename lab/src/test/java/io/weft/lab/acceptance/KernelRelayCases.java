package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Partition;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Both ends and the relay have the {@code kernel} driver: run by {@link KernelAgentTest}. */
final class KernelRelayCases {
  @Test
  void aConnectionSurvivesARelayTheTlsLinkAndTheReturnToDirect() throws Exception {
    try (var mesh = new MeshLab(3, List.of(), List.of())) {
      mesh.attachAll();
      assertThat(mesh.tunnel(1, 3).driver()).isEqualTo("kernel");
      try (var connection = mesh.connect(1, 3)) {
        mesh.lab.lab().partition(Partition.parse("1,2/2,3", false, 3));
        connection.transfer();
        mesh.untilPath(1, 3, "relay");

        mesh.useTlsThenHeal(1, 3, connection);
      }
    }
  }
}
