package io.weft.simulator.junit;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.weft.gossip.MemberState;
import io.weft.gossip.embed.Membership;
import io.weft.simulator.fleet.RunResult;
import io.weft.testing.Tries;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SwarmFaultsTest {
  private static final Pattern FAULT = Pattern.compile("([\\d.]+) s to ([\\d.]+) s: ([\\w-]+).*");

  @TempDir Path reports;

  /** Sends "steady" to its peers every 200 ms, and "rare" every 7 s. */
  private static Membership chatter(Host host, Runnable onRare) throws IOException {
    Membership members = host.membership().start();
    members.handle("steady", _ -> completedFuture(new byte[0]));
    members.handle(
        "rare",
        _ -> {
          onRare.run();
          return completedFuture(new byte[0]);
        });
    repeat(host, members, "steady", 200);
    repeat(host, members, "rare", 7_000);
    return members;
  }

  private static void repeat(Host host, Membership members, String name, long millis) {
    Runnable send =
        () ->
            members.members().stream()
                .filter(member -> !member.id().equals(members.self().id()))
                .forEach(member -> {
                  var _ = members.request(member.id(), name, new byte[1], ofSeconds(1));
                });
    var _ = host.scheduler().scheduleAtFixedRate(send, millis, millis, TimeUnit.MILLISECONDS);
  }

  private static Matcher parse(String note) {
    Matcher matcher = FAULT.matcher(note);
    assertThat(matcher.matches()).as(note).isTrue();
    return matcher;
  }

  private static Set<String> kinds(RunResult run) {
    return run.notes().stream().map(note -> parse(note).group(3)).collect(Collectors.toSet());
  }

  @Test
  void eachSeedUsesAFewKindsAndEndsThemInTime() {
    List<RunResult> runs =
        Simulation.members(3)
            .seeds(20)
            .run(cluster -> {
              cluster.deploy(host -> chatter(host, () -> {}));
              cluster.swarmFaults(ofSeconds(20));
              cluster.advance(ofSeconds(20));
              assertThat(cluster.running()).hasSize(3);
              cluster.await("all are alive", ofMinutes(2), () -> allAlive(cluster));
            });

    assertThat(runs).allSatisfy(run -> assertThat(kinds(run)).hasSizeLessThanOrEqualTo(5));
    assertThat(runs.stream().flatMap(run -> kinds(run).stream()).distinct()).hasSizeGreaterThan(5);
    assertThat(runs.stream().flatMap(run -> run.notes().stream()))
        .allMatch(note -> Double.parseDouble(parse(note).group(2)) <= 20);
  }

  private static boolean allAlive(Cluster cluster) {
    return cluster.hosts().stream()
        .map(cluster::view)
        .allMatch(v -> v.values().stream().filter(MemberState.ALIVE::equals).count() == 3);
  }

  /** Fails if a host starts again within 60 ms of handling a rare request. */
  private static void restartAfterRareRequest(MemberCluster cluster) {
    Duration[] handled = new Duration[4];
    for (int number : cluster.hosts()) {
      cluster.deploy(
          host -> {
            if (handled[number] != null
                && cluster.elapsed().minus(handled[number]).compareTo(ofMillis(60)) < 0) {
              throw new AssertionError("forgot the request");
            }
            return chatter(host, () -> handled[number] = cluster.elapsed());
          },
          number);
    }
    cluster.swarmFaults(ofSeconds(30));
  }

  @Test
  @Tag("ci")
  void aQuickRestartAfterARareMessageIsFoundShrunkAndReplayed() {
    Simulation<MemberCluster> simulation = Simulation.members(3).reports(reports);
    Simulation.Script<MemberCluster> script = SwarmFaultsTest::restartAfterRareRequest;

    Throwable failure = catchThrowable(() -> simulation.seeds(100).run(script));

    assertThat(failure)
        .hasMessageContaining("forgot the request")
        .hasMessageFindingMatch("Shrunk from \\d+ random faults to [12],")
        .hasMessageFindingMatch("crash \\{hosts: \\[\\d]}, after h\\d's request");
    long seed = Long.parseLong(failure.getMessage().split(" ", 3)[1]);
    assertThat(catchThrowable(() -> simulation.seed(seed).run(script)).getMessage().lines())
        .containsAll(failure.getMessage().lines().filter(l -> !l.startsWith("Report")).toList());
  }

  @Test
  void onlyTheGivenKindsOccurAndHealDropsTheRest() {
    List<RunResult> runs =
        Simulation.members(3)
            .seeds(Tries.of(5))
            .run(cluster -> {
              cluster.deploy(host -> chatter(host, () -> {}));
              cluster.swarmFaults(ofMinutes(10), SwarmFault.CRASH);
              cluster.advance(ofSeconds(10));
              cluster.heal();
              assertThat(cluster.running()).hasSize(3);
              cluster.advance(ofSeconds(30));
            });

    for (RunResult run : runs) {
      assertThat(kinds(run)).containsExactly("crash");
      assertThat(run.notes()).allMatch(note -> Double.parseDouble(parse(note).group(2)) <= 10);
      assertThat(run.virtualNanos()).isEqualTo(ofSeconds(40).toNanos());
    }
  }

  @Test
  void swarmFaultsLeaveTheScheduleOfRandomFaultsAlone() {
    List<List<String>> schedules = new ArrayList<>();
    for (boolean swarm : List.of(false, true)) {
      RunResult run =
          Simulation.members(3)
              .run(cluster -> {
                cluster.deploy(host -> chatter(host, () -> {}));
                if (swarm) {
                  cluster.swarmFaults(ofSeconds(30), SwarmFault.HOLD);
                }
                cluster.randomFaults(ofSeconds(30), Fault.PARTITION, Fault.LOSS, Fault.CRASH);
              })
              .getFirst();
      assertThat(kinds(run).contains("hold")).isEqualTo(swarm);
      schedules.add(run.notes().stream().filter(note -> !note.contains("hold")).toList());
    }
    assertThat(schedules.getLast()).isNotEmpty().isEqualTo(schedules.getFirst());
  }

  @Test
  void faultsThatCouldNeverOccurAreRefused() {
    Simulation<MemberCluster> two = Simulation.members(2).reports(reports);
    assertThatThrownBy(() -> two.run(c -> c.swarmFaults(ofSeconds(5), SwarmFault.BRIDGE)))
        .hasMessageContaining("need more than 2 hosts");
    assertThatThrownBy(() ->
            two.run(cluster -> {
              cluster.swarmFaults(ofSeconds(5));
              cluster.heal();
            }))
        .hasMessageContaining("call advance() first");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> SwarmFault.allExcept(SwarmFault.values()));
  }
}
