package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.hosts.WorkerCommands;
import io.weft.overlay.registry.networks.NetworkCommands;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An ephemeral host stops using its addresses before it is removed (INV-IPAM-1). */
class EphemeralTest {
  private static final long ABSENCE_MILLIS = 60_000;

  private HostWorld world;
  private SimHost admin;
  private SimHost runner;

  @BeforeEach
  void start(@TempDir Path directory) {
    world = new HostWorld(3, directory).founded();
    admin = world.get(1);
    world.submit(1, NetworkCommands.CreateNetwork.named("blue"));
    runner = world.joined(2, 1, Grant.WORKER.withEphemeralMillis(ABSENCE_MILLIS));
    world.attached(2, "blue");
  }

  @AfterEach
  void stop() {
    world.close();
  }

  private boolean forwards() {
    return runner.applied.expiry().wallMillis()
        > world.clock.wallMillis() + runner.clockAhead.toMillis();
  }

  @ParameterizedTest
  @ValueSource(strings = {"partitioned", "agent down", "clock set back"})
  void trafficStopsAfterTheAbsenceAndBeforeTheRemoval(String fault) {
    world.run(2 * ABSENCE_MILLIS);
    world.network.cut(2);
    if (fault.equals("agent down")) {
      runner.crash();
    } else if (fault.equals("clock set back")) {
      runner.clockAhead = Duration.ofHours(-1);
    }
    world.run(ABSENCE_MILLIS - 1_000);
    assertThat(forwards()).isTrue();
    world.until("it is removed", () -> !admin.registry().active(runner.id));
    assertThat(forwards()).isFalse();

    world.network.heal();
    if (!runner.isRunning()) {
      runner.restart();
    }
    world.until("it returns within the quarantine", this::forwards);
    assertThat(runner.core().localEndpoints()).hasSize(1);
  }

  @Test
  void aReassignedAddressIsDroppedBeforeTrafficResumes() {
    var addresses = runner.core().localEndpoints().getFirst().record().ips();
    runner.crash();
    world.run(2 * ABSENCE_MILLIS + HostWorld.QUARANTINE_MILLIS);
    assertThat(world.attached(1, "blue").record().ips()).isEqualTo(addresses);
    runner.restart();
    world.until("it returns", this::forwards);
    assertThat(runner.interfaces).isEmpty();
  }

  @Test
  void aSuspendCountsThoughTheMonotonicClockStopped() {
    world.network.cut(2);
    runner.clockAhead = Duration.ofHours(1);
    assertThat(world.await(world.attaching(2, world.order("blue"))).refusal().message())
        .contains("has not renewed its membership");
    assertThat(runner.problems()).contains("membership-expired");
  }

  @Test
  void anOutageOfTheVotersRemovesNobody() {
    admin.crash();
    world.run(3 * ABSENCE_MILLIS);
    assertThat(forwards()).isFalse();
    admin.restart();
    world.until("it renews", this::forwards);
    assertThat(admin.saw("host-removed")).isFalse();
  }

  @Test
  void aRemovalThatARenewalOvertookIsRefused() {
    long seen = admin.registry().host(runner.id).orElseThrow().renewal();
    world.run(ABSENCE_MILLIS / 2);
    assertThat(
            world
                .await(world.begin(1, new WorkerCommands.ExpireHost(runner.id, seen)))
                .refusal()
                .message())
        .contains("has renewed");
  }

  @Test
  void promotionEndsTheExpiry() {
    world.submit(1, new HostCommands.SetGrant(runner.id, Grant.ADMIN));
    world.run(1_000);
    runner.crash();
    world.run(2 * ABSENCE_MILLIS);
    assertThat(forwards()).isTrue();
    assertThat(admin.registry().active(runner.id)).isTrue();
  }
}
