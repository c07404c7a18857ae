package io.weft.simulator.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code randomFaults(duration)} finds, and what a passing test says that it left out. */
class DefaultFaultsTest {
  @TempDir Path reports;

  private interface Task {
    void run() throws IOException;
  }

  private static Host every(Host host, long millis, Task task) {
    Runnable unchecked =
        () -> {
          try {
            task.run();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    var _ = host.scheduler().scheduleWithFixedDelay(unchecked, millis, millis, MILLISECONDS);
    return host;
  }

  private void assertFoundIn(MemberCluster.Application<?> service, String... message) {
    assertFound(cluster -> cluster.deploy(service), String.join(".*", message));
  }

  private void assertFound(Simulation.Script<MemberCluster> deploy, String pattern) {
    Simulation.Script<MemberCluster> script =
        cluster -> {
          deploy.run(cluster);
          cluster.randomFaults(ofMinutes(1));
        };
    assertThatThrownBy(() -> Simulation.members(2).seeds(200).reports(reports).run(script))
        .hasMessageFindingMatch("(?s)" + pattern);
  }

  private static Host trustsItsClock(Host host) {
    long[] last = {0};
    return every(
        host,
        500,
        () -> {
          assertThat(host.clock().millis()).as("a timestamp").isGreaterThan(last[0]);
          last[0] = host.clock().millis();
        });
  }

  @Test
  void aClockThatGoesBackIsFound() {
    assertFoundIn(DefaultFaultsTest::trustsItsClock, "a timestamp", "clockJump");
  }

  @Test
  void aPauseBetweenACheckAndItsActionIsFound() {
    assertFoundIn(
        host -> {
          long checked = System.nanoTime();
          Runnable act =
              () ->
                  assertThat(System.nanoTime() - checked)
                      .as("the lease")
                      .isLessThan(6_000_000_000L);
          var _ = host.scheduler().schedule(act, 5_000, MILLISECONDS);
          return host;
        },
        "the lease",
        "pause");
  }

  @Test
  void aCrashBetweenTwoAtomicFilesIsFound() {
    assertFoundIn(
        host -> {
          Path debit = host.disk().resolve("debit");
          Path credit = host.disk().resolve("credit");
          assertThat(read(debit)).as("the books").isEqualTo(read(credit));
          return every(
              host,
              500,
              () -> {
                int next = read(debit) + 1;
                replace(debit, next);
                replace(credit, next);
              });
        },
        "the books",
        "during a sync");
  }

  @Test
  @Tag("ci")
  void aCrashAtASyncThatFollowsNoWriteIsFound() {
    assertFoundIn(
        host -> {
          Path state = host.disk().resolve("state");
          Path created = host.disk().resolve("created");
          assertThat(read(state)).as("the state").isGreaterThanOrEqualTo(read(created));
          return every(
              host,
              500,
              () -> {
                Path next = Files.writeString(host.disk().resolve("next"), "1");
                sync(next);
                Files.deleteIfExists(state);
                sync(Files.move(next, state).getParent());
                if (read(created) == 0) {
                  replace(created, 1);
                }
              });
        },
        "the state",
        "during a sync");
  }

  private static int read(Path file) throws IOException {
    return Files.exists(file) ? Integer.parseInt(Files.readString(file)) : 0;
  }

  private static void replace(Path file, int value) throws IOException {
    Path next = Files.writeString(file.resolveSibling("next"), Integer.toString(value));
    sync(next);
    sync(Files.move(next, file, ATOMIC_MOVE).getParent());
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  @Test
  void aRestartJustAfterAWriteIsFound() {
    assertFound(
        cluster -> {
          Map<Integer, Duration> written = new HashMap<>();
          cluster.deploy(host -> {
            Duration last = written.getOrDefault(host.number(), ofSeconds(-1));
            assertThat(cluster.elapsed().minus(last).toMillis()).as("the gap").isGreaterThan(60);
            return every(
                host,
                4_000,
                () -> {
                  Files.writeString(host.disk().resolve("vote"), "yes");
                  written.put(host.number(), cluster.elapsed());
                });
          });
        },
        "the gap.*crash \\{hosts: \\[\\d]}, after h\\d's disk write");
  }

  private static String printedBy(int seeds, Simulation.Script<MemberCluster> faults) {
    PrintStream out = System.out;
    var printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, UTF_8));
    try {
      Simulation.members(3).seeds(seeds).run(faults);
    } finally {
      System.setOut(out);
    }
    return printed.toString(UTF_8).strip();
  }

  @Test
  void anExcludedKindNeverOccursAndIsNamed() {
    Simulation.Script<MemberCluster> script =
        cluster -> {
          cluster.deploy(DefaultFaultsTest::trustsItsClock);
          cluster.randomFaultsExcept(ofMinutes(1), Fault.CLOCK_JUMP);
        };
    assertThat(printedBy(30, script))
        .isEqualTo(
            "DefaultFaultsTest.printedBy passed 30 seeds without: CLOCK_JUMP (excluded by the test)");
  }

  @Test
  void aPassNamesWhatItDidNotTry() {
    assertThat(
            printedBy(3, cluster -> cluster.randomFaults(ofMinutes(1), Fault.BRIDGE, Fault.HOLD)))
        .contains("without: PARTITION, ONE_WAY, DELAY, LOSS, CRASH, CRASH_AT_SYNC, PAUSE, CLOCK_")
        .contains("swarm faults");
    assertThat(printedBy(1, cluster -> cluster.randomFaults(ofSeconds(1))))
        .contains(
            "passed 1 seed without",
            "swarm faults (in no seed",
            "thread switches at locks (in no seed")
        .doesNotContain("excluded");
    assertThat(printedBy(30, cluster -> cluster.randomFaults(ofMinutes(1)))).isEmpty();
    assertThat(printedBy(1, cluster -> cluster.partition(1))).isEmpty();
  }

  @Test
  void excludingEveryKindIsRefused() {
    Simulation<MemberCluster> simulation = Simulation.members(1).reports(reports);
    assertThatThrownBy(
            () -> simulation.run(c -> c.randomFaultsExcept(ofSeconds(1), Fault.values())))
        .hasMessageContaining("exclude fewer");
  }
}
