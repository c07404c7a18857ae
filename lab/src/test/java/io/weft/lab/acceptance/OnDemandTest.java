package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.LabTopology;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real agents above the full-mesh limit. */
@Tag("netns")
@Tag("ci")
final class OnDemandTest {
  private static final int HOSTS = 4;

  @Test
  void tunnelsOpenForTheFirstPacketOrADiagnosticAndExpireWhenIdle(@TempDir Path directory)
      throws Exception {
    List<String> settings = List.of("1,2,3,4:mesh.fullMeshLimit=1", "1,2,3,4:mesh.tunnelIdle=5s");
    try (AcceptanceLab lab =
        AcceptanceLab.up(HOSTS, LabTopology.parse(HOSTS, List.of(), List.of(), settings))) {
      lab.createNetwork(4, "blue", "10.32.0.0/16");
      // With a policy, the held packet also waits for the peer to confirm its sender.
      Path policy =
          Files.writeString(
              directory.resolve("policy.yaml"),
              "{name: all, network: blue, select: {}, allow: [{from: {}}]}");
      var applied = lab.weft(1, "policy", "apply", policy.toString());
      assertThat(applied.code()).as(applied.toString()).isZero();
      Attached first = lab.attach(1, "blue", "first");
      Attached last = lab.attach(4, "blue", "last");
      lab.untilAllPing(List.of(first, last));
      AcceptanceLab.until(
          "the tunnels expire",
          () ->
              lab.client(1).tunnels().tunnels().isEmpty()
                  && lab.client(4).tunnels().tunnels().isEmpty());
      assertThat(lab.client(4).status().warnings()).noneMatch(w -> w.code().startsWith("tunnel"));

      assertThat(
              lab.sh(
                  1,
                  "nsenter --net=%s ping -c 1 -W 15 %s"
                      .formatted(first.netns(), last.address().getHostAddress())))
          .contains(" 1 received");
      assertThat(lab.client(1).tunnels().tunnels()).hasSize(1);

      assertThat(lab.client(2).tunnels().tunnels()).isEmpty();
      var ping = lab.weft(2, "ping", "-c", "1", "-W", "15", lab.client(3).status().name());
      assertThat(ping.code()).as(ping.toString()).isZero();
      var explain =
          lab.weft(3, "explain", lab.client(2).status().name(), lab.client(4).status().name());
      assertThat(explain.code()).as(explain.toString()).isZero();
    }
  }
}
