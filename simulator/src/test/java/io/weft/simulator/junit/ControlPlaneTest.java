package io.weft.simulator.junit;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class ControlPlaneTest {
  private static final Duration TIMEOUT = ofSeconds(5);

  private static void awaitWrite(ControlPlane cluster, int host) {
    cluster.await("host " + host + " writes", ofMinutes(1), () -> cluster.write(host, TIMEOUT));
  }

  @Test
  void theMajorityReplacesAnIsolatedOrCrashedLeader() {
    Simulation.controlPlane(3)
        .run(cluster -> {
          assertThat(cluster.voters()).containsExactly(1, 2, 3);
          int old = cluster.leader().orElseThrow();
          int other = old % 3 + 1;
          assertThat(cluster.write(old, TIMEOUT)).isTrue();
          cluster.partition(old);
          assertThat(cluster.reaches(old, other)).isFalse();
          assertThat(cluster.write(old, TIMEOUT)).isFalse();
          awaitWrite(cluster, other);
          assertThat(cluster.leader().orElseThrow()).isNotEqualTo(old);
          cluster.heal();
          awaitWrite(cluster, old);
          cluster.await("frames pass", ofMinutes(1), () -> cluster.reaches(old, other));

          int leader = cluster.leader().orElseThrow();
          cluster.crash(leader);
          assertThat(cluster.leader()).isEmpty();
          assertThat(cluster.write(leader, TIMEOUT)).isFalse();
          assertThat(cluster.reaches(leader, leader % 3 + 1)).isTrue(); // INV-NET-4
          cluster.restart(leader);
          awaitWrite(cluster, leader);
        });
  }

  @Test
  void onlyARelayBridgesACutPath(@TempDir Path reports) {
    Simulation.Script<ControlPlane> script =
        cluster -> {
          cluster.disconnect(1, 2);
          cluster.await("relayed", ofSeconds(20), () -> cluster.reaches(1, 2));
        };
    Simulation.controlPlane(3).run(script);
    assertThatThrownBy(() ->
            Simulation.controlPlane(3, Map.of("relay.enabled", "false"))
                .reports(reports)
                .run(script))
        .hasMessageContainingAll("relayed: still false", "Report: file:");
  }

  @Test
  void writesResumeAfterRandomFaults() {
    Simulation.controlPlane(3)
        .seeds(Integer.getInteger("weft.seeds", 1))
        .run(cluster -> {
          cluster.randomFaults(ofSeconds(40));
          cluster.advance(ofSeconds(40));
          cluster.hosts().forEach(host -> awaitWrite(cluster, host));
        });
  }
}
