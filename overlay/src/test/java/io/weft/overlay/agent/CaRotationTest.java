package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.agent.keys.CaController;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.hosts.HostCommands.FenceHost;
import io.weft.overlay.registry.hosts.HostCommands.RegisterHost;
import io.weft.overlay.registry.keys.CaCommands.RotateCa;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.Pem;
import io.weft.security.token.JoinToken;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The CA is replaced, and at no time two hosts refuse each other. */
@Tag("ci")
class CaRotationTest {
  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(59, directory).grown(4);
    world.run(5_000);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private static ClusterCa fresh() {
    return ClusterCa.create(Keys.CLUSTER, Instant.ofEpochMilli(VirtualClock.EPOCH_MILLIS));
  }

  private Answer<CommandResult.Answer> rotate(int number, ClusterCa next) {
    Answer<CommandResult.Answer> answer = new Answer<>();
    world.get(number).put(new HostInput.RotateCa(next, answer));
    return world.await(answer);
  }

  private void untilAllBelieveOnly(ClusterCa ca) {
    world.until(
        "the rotation is over",
        () -> {
          for (SimHost one : world.live()) {
            assertThat(world.live())
                .allMatch(h -> h.identity.believed().contains(one.identity.caCertificate()));
          }
          return world.live().stream()
              .allMatch(h -> h.identity.believed().equals(List.of(ca.certificate())));
        });
  }

  @Test
  void oneFollowsAnotherAndHostsJoinByNewTokensOnly() {
    JoinToken before = world.token(1, 1);
    for (int voter = 1; voter <= 2; voter++) {
      ClusterCa next = fresh();
      rotate(voter, next).granted();
      untilAllBelieveOnly(next);
    }
    assertThat(world.ask(5, 3, before).getError()).contains("no such token");
    assertThat(world.joined(5, 3).identity.believed()).isEqualTo(world.get(1).identity.believed());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 8, 16, 24, 32, 48})
  @Tag("slow")
  void allMayCrashInItsMidstAndForgetThatItBegan(int afterMillis) {
    var copy = world.get(4).savedRegistry;
    ClusterCa next = fresh();
    rotate(1, next).granted();
    world.run(afterMillis);
    world.hosts.values().forEach(SimHost::crash);
    world.get(4).savedRegistry = copy;
    world.hosts.values().forEach(SimHost::restart);
    untilAllBelieveOnly(next);
  }

  @Test
  void rotationBlocksJoinsAndWaitsUntilAStuckHostIsRemoved() {
    SimHost behind = world.get(4);
    behind.diskFull = true;
    ClusterCa next = fresh();
    rotate(1, next).granted();
    world.run(10_000);
    assertThat(world.get(1).registry().caRotation().waitsFor()).containsExactly(behind.id);
    assertThat(world.get(1).identity.caCertificate()).isEqualTo(Keys.CA.certificate());
    assertThat(rotate(2, fresh()).refusal().message()).contains("is being replaced");
    var stranger = new RegisterHost(Keys.identity(9).id(), "stranger");
    assertThat(world.await(world.begin(1, stranger)).refusal().message())
        .contains("is being replaced");

    assertThat(world.await(world.leaving(2)).refusal().message()).contains("is being replaced");

    behind.crash();
    world.submit(1, new FenceHost(behind.id));
    untilAllBelieveOnly(next);
  }

  @Test
  void rotationNeedsAllHostsPresent() {
    world.get(4).crash();
    world.run(15_000);
    assertThat(rotate(1, fresh()).refusal().message()).contains("host-4 cannot be reached");
  }

  @Test
  void noCaIsBelievedThatTheFormerHasNotSignedFor_INV_SEC_4() {
    ClusterCa forged = fresh();
    Blob signature = Blob.of(forged.vouch(CaController.endorsement(forged.certificate())));
    TreeMap<NodeId, Blob> keys = new TreeMap<>();
    world.get(1).registry().wantedVoters().forEach(voter -> keys.put(voter, signature));
    world.submit(1, new RotateCa(1, Blob.of(Pem.der(forged.certificate())), signature, keys));
    world.run(5_000);
    assertThat(world.live()).allMatch(h -> h.identity.otherCa() == null && h.saw("ca-refused"));
  }

  @Test
  void certificateForgedWithTheOldCaKeyIsRejectedAfterRotation_INV_SEC_3() {
    SimHost stranger = world.add(9, Keys.identity(9));
    stranger.peers.add(new KnownPeer(world.get(1).address, world.get(1).id));
    stranger.start();
    world.until("it is in", () -> stranger.registry().created());
    assertThat(world.await(world.begin(9, new RegisterHost(stranger.id, "x"))).refusal().message())
        .contains("is not authorized to request");
    assertThat(stranger.core().links()).anyMatch(link -> link.up());

    rotate(1, fresh()).granted();
    world.run(30_000);
    assertThat(stranger.identity.caCertificate()).isEqualTo(Keys.CA.certificate());
    assertThat(stranger.core().links()).noneMatch(link -> link.up());
  }
}
