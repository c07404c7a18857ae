package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LabCluster;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Disturbance;
import io.weft.chaos.nemesis.Nemeses;
import io.weft.chaos.nemesis.Retry;
import io.weft.chaos.nemesis.TargetedNemesis;
import io.weft.chaos.run.ChaosRun;
import io.weft.chaos.run.Hold;
import io.weft.chaos.run.RoundResult;
import io.weft.chaos.run.RunDirectory;
import io.weft.chaos.run.RunPlan;
import io.weft.lab.Lab;
import io.weft.simulator.checker.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Some rounds of each workload against real agents: INV-RAFT-1, INV-IPAM-1 and -2, INV-SYN-1. */
@Tag("chaos")
@Tag("smoke")
@Tag("netns")
@Tag("slow")
final class LabChaosTest {
  private static final int HOSTS = 3;
  private static final String NAME =
      "smoke-" + Integer.toString(ThreadLocalRandom.current().nextInt(1 << 24), 36);

  private static LiveCluster cluster;

  @BeforeAll
  static void build() {
    Needs.netns();
    ClusterSpec clocks =
        Lab.canHaveClocks() ? ClusterSpec.of(ClusterSpec.Part.CLOCKS) : ClusterSpec.PLAIN;
    ClusterSpec disks =
        Needs.hasDisks() ? ClusterSpec.of(ClusterSpec.Part.DISKS) : ClusterSpec.PLAIN;
    cluster = LabCluster.up(NAME, HOSTS, clocks.and(disks));
  }

  @AfterAll
  static void remove() throws IOException {
    if (cluster != null) {
      cluster.close();
      assertThat(Path.of("/run/weft-lab", NAME)).doesNotExist();
      try (Stream<Path> bound = Files.list(Path.of("/run/netns"))) {
        assertThat(bound).noneMatch(file -> file.toString().contains(NAME));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "rotation, none, 1",
    "names, starve:leader, 1",
    "names, kill, 1",
    "names, partition, 1",
    "addresses, pause+kill, 1",
    "members, rotate+full, 1",
    "watch, roll, 1",
    "addresses, replace, 1",
    "watch, wipe, 1",
    "traffic, firewall, 1",
    "names, slow:one+powercut:one, 1",
    "names, enospc:one, 1",
    "traffic, delay:one+reorder:one+duplicate:one+replay:one+fdb+neighbours, 1",
    "addresses, clock, 1",
    "traffic, replay:one+wreck:one, 1",
    "traffic, 'sabotage,renumber,loss,bitrot,stop', 2"
  })
  void clientHistoriesStayValidUnderFaults(String workload, String nemesis, int rounds)
      throws IOException {
    if (nemesis.equals("clock")) {
      Needs.clocks();
    }
    if (nemesis.equals("firewall")) {
      Needs.bridgeFirewall();
    }
    if (nemesis.contains("powercut") || nemesis.contains("enospc")) {
      Needs.disks();
    }
    Rounds.hold(cluster, "lab", NAME, workload, nemesis, rounds);
  }

  @Test
  void aLossOutlastsAPartitionThatIsLiftedBeforeIt() {
    SplittableRandom random = new SplittableRandom(1);
    List<TargetedNemesis> aims = Nemeses.named("loss:one+partition:one").getFirst();
    Disturbance loss = aims.getFirst().draw(cluster, random);
    Disturbance cut = aims.getLast().draw(cluster, random);
    loss.strike();
    try {
      cut.strike();
      cut.lift();
      assertThatCode(loss::prove).doesNotThrowAnyException();
    } finally {
      loss.lift();
    }
    loss.awaitRecovery();
  }

  /**
   * The end of 'roll' starts all agents again. The last host's dies when the first's has ended,
   * while the fault holds (beside a second one no write is owed); or when the second's has, while
   * it is lifted.
   */
  @ParameterizedTest
  @CsvSource({"roll+none, host1, 5000", "roll, host2, 0"})
  void anAgentThatEndsUnstruckIsAViolationThoughItIsStartedAgain(
      String nemesis, String before, long holdMillis, @TempDir Path dir) throws IOException {
    Path program = cluster.process(before).resolve("exe");
    Path bystander = cluster.process("host3");
    CompletableFuture<Void> crash =
        CompletableFuture.runAsync(() -> {
          Retry.until(before + " has ended", () -> !Files.exists(program));
          cluster.kill("host3", bystander);
        });
    RunPlan plan =
        new RunPlan("lab", "names", nemesis, HOSTS, 1, 5, 1, new Hold(holdMillis, holdMillis), 0);
    List<RoundResult> results = new ArrayList<>();

    new ChaosRun(cluster, RunDirectory.create(dir.resolve("run"), plan))
        .run(System.nanoTime() + Long.MAX_VALUE / 2, results::add);

    crash.join();
    assertThat(cluster.alive(cluster.hosts())).isEqualTo(cluster.hosts());
    assertThat(results.getFirst().violations())
        .extracting(Verdict.Violation::detail)
        .containsExactly("the agent of host3 stopped without an injected fault");
  }
}
