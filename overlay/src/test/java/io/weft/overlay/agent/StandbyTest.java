package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.health.ClusterProblems;
import io.weft.overlay.health.Quorum;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.voters.VoterCommands;
import io.weft.security.custody.CaCustody;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeId;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with one voter keeps a second copy of the CA key. */
class StandbyTest {
  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(67, directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private List<String> holders() {
    world.run(5_000);
    return Quorum.of(world.get(1).core()).caKeyHolders();
  }

  private List<String> problems() {
    HostCore core = world.get(1).core();
    List<String> codes = new ArrayList<>();
    ClusterProblems.find(
        core, Quorum.of(core), world.clock.wallMillis(), problem -> codes.add(problem.code()));
    return codes;
  }

  private void oneVoter(List<NodeId> pinned) {
    world.submit(
        1,
        new VoterCommands.SetVoterPolicy(
            new VoterPolicy(pinned.isEmpty() ? 1 : 0, 600_000, pinned)));
  }

  @Test
  void aJoinerIsMissedOnlyIfItsAgentNeverStarts() {
    world.founded();
    assertThat(world.ask(2, 1, world.token(1, 1)).getError()).isEmpty();
    world.run(20_000);
    assertThat(problems()).isEmpty();
    world.run(11_000);
    assertThat(problems()).containsExactly("ca-key-single-copy", "isolated");
  }

  @Test
  void aHealthyJoinNeverReportsASingleCopy() {
    world.founded();
    world.admit(2, world.ask(2, 1, world.token(1, 1)));
    for (int millis = 0; millis < 5_000; millis++) {
      world.run(1);
      assertThat(problems()).doesNotContain("ca-key-single-copy");
    }
    assertThat(holders()).hasSize(2);
  }

  @Test
  void aJoinerThatFailsGetsNoGrace() {
    world.founded();
    world.joined(2, 1).crash();
    world.run(20_000);
    assertThat(problems()).contains("isolated");
  }

  @Test
  void revokingTheStandbyRotatesTheCaAndAppointsAnother() {
    world.grown(2);
    oneVoter(List.of());
    world.joined(3, 2);
    assertThat(holders()).containsExactly("host-1", "host-2");

    world.get(2).crash();
    world.submit(1, new HostCommands.RevokeHost(world.get(2).id));
    world.until(
        "the CA is replaced",
        () -> world.live().stream().noneMatch(h -> h.identity.believes(Keys.CA.fingerprint())));
    assertThat(holders()).containsExactly("host-1", "host-3");
  }

  @Test
  void aRotationNeverLeavesASingleCopy() throws Exception {
    SimHost standby = world.grown(2).get(2);
    assertThat(holders()).hasSize(2);
    ClusterCa next = ClusterCa.successor(Keys.CA.certificate(), Instant.EPOCH);
    world.get(1).put(new HostInput.RotateCa(next, new Answer<>()));
    world.until(
        "the CA is replaced",
        () -> {
          assertThat(standby.registry().caKeyHolders()).hasSize(2);
          return !standby.identity.believes(Keys.CA.fingerprint());
        });
    byte[] wrapped = standby.registry().wrappedCaKey(standby.id).orElseThrow().toByteArray();
    assertThat(CaCustody.unwrap(wrapped, standby.identity).fingerprint())
        .isEqualTo(next.fingerprint());
  }

  @Test
  void pinningWithdrawsTheKeyButARevocationStillRotatesIt() {
    world.grown(2);
    assertThat(holders()).hasSize(2);
    oneVoter(List.of(world.get(1).id));
    assertThat(holders()).containsExactly("host-1");
    assertThat(problems()).containsExactly("ca-key-single-copy");

    world.get(2).crash();
    world.submit(1, new HostCommands.RevokeHost(world.get(2).id));
    world.until("the CA is replaced", () -> !world.get(1).identity.believes(Keys.CA.fingerprint()));
  }

  /** Back and forth, so that the order of the IDs cannot decide. */
  @Test
  void aDeadStandbyIsReplacedAfterTheSameDelayAsAVoter() {
    world.grown(2);
    world.submit(1, new VoterCommands.SetVoterPolicy(new VoterPolicy(1, 30_000, List.of())));
    world.joined(3, 1);
    for (int number : List.of(2, 3)) {
      SimHost dead = world.get(number);
      SimHost spare = world.get(5 - number);
      assertThat(holders()).containsExactly("host-1", "host-" + number);
      dead.crash();
      world.run(25_000);
      assertThat(spare.registry().standby()).contains(dead.id);
      world.until("the standby is replaced", () -> spare.registry().isStandby(spare.id));
      assertThat(spare.registry().wrappedCaKey(dead.id)).isEmpty();
      dead.restart();
    }
    world.get(3).crash();
    world.submit(1, new HostCommands.RevokeHost(world.get(3).id));
    world.until("the CA is replaced", () -> !world.get(1).identity.believes(Keys.CA.fingerprint()));
  }

  @Test
  void aStandbyThatLeavesIsReplaced() {
    world.grown(2);
    assertThat(holders()).hasSize(2);
    world.await(world.leaving(2)).granted();
    world.get(2).crash();
    assertThat(world.get(1).registry().wrappedCaKey(world.get(2).id)).isEmpty();
    world.joined(3, 1);
    assertThat(holders()).containsExactly("host-1", "host-3");
  }

  @Test
  void toleranceCountsTheLiveVotersBeyondAQuorum() {
    HostCore core = world.grown(2).get(1).core();
    assertThat(Quorum.of(core).toleratedFailures()).isZero();
    world.joined(3, 1);
    world.until("one may fail", () -> Quorum.of(core).toleratedFailures() == 1);
    world.joined(4, 1);
    assertThat(holders()).containsExactly("host-1", "host-2", "host-3");
    world.get(3).crash();
    world.until("none may fail", () -> Quorum.of(core).toleratedFailures() == 0);
  }
}
