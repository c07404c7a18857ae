package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Lab;
import io.weft.lab.demo.DemoResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

@Tag("slow")
final class DemoTest {
  private static final String OF_A_PARTITION =
      "event=(tunnel-down|member-failed|problem code=(isolated|hosts-unreachable|no-quorum|quorum-at-risk|voters-pending|tunnels-(down|lossy))) ";

  /** An agent that has waited less for a CPU cannot have had a stretch of 4 for ten seconds. */
  private static final Duration MIN_STARVED_WAIT = Duration.ofSeconds(1);

  /** Docker leaves root this capability, without which it cannot map itself. */
  private static final List<String> WITHOUT_CAPABILITIES =
      List.of("setpriv", "--bounding-set=-all,+setfcap", "--inh-caps=-all");

  /** The real launcher, beside this test's classes. */
  private static Path install(Path dir) throws Exception {
    Path lib = Files.createDirectory(dir.resolve("lib"));
    List<String> java = WeftProcess.PROGRAM.shortPrefix();
    int order = 1000;
    for (String jar : java.get(java.indexOf("-cp") + 1).split(":", -1)) {
      Files.copy(Path.of(jar), lib.resolve(order++ + ".jar"));
    }
    return Files.copy(Path.of("../weft"), dir.resolve("weft"), StandardCopyOption.COPY_ATTRIBUTES);
  }

  @Test
  void rootWithoutCapabilitiesGetsALabInAUserNamespace(@TempDir Path dir) throws Exception {
    AcceptanceLab.requireNamespaces();
    String name = "caps-" + ProcessHandle.current().pid();

    List<String> command = new ArrayList<>(WITHOUT_CAPABILITIES);
    command.addAll(List.of("env", "JAVA_HOME=" + System.getProperty("java.home")));
    command.addAll(List.of(install(dir).toString(), "lab"));
    try {
      succeed(dir, command, "up", "--name", name, "--hosts", "1");
      assertThat(
              succeed(dir, command, "exec", "--name", name, "1", "--", "cat", "/proc/self/uid_map"))
          .containsPattern(" 0 +0 +1\n");
      assertThat(succeed(dir, command, "down", "--name", name)).contains("is removed");
    } finally {
      new Lab(name, WeftProcess.PROGRAM).down();
    }
  }

  private static String succeed(Path dir, List<String> prefix, String... args) throws Exception {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of(args));
    var outcome = WeftProcess.runCommand(null, dir, command);
    assertThat(outcome.code()).as("%s: %s", args[0], outcome).isZero();
    return outcome.out();
  }

  @Test
  void onlyThePartitionRaisesAlarms(@TempDir Path dir) throws Exception {
    AcceptanceLab.requireNamespaces();
    Path out = dir.resolve("out");
    Path err = dir.resolve("err");
    Process demo =
        WeftProcess.start(
            null, dir, List.of(), List.of("demo", "--real", "--keep", "-o", "json"), out, err);
    Instant started = Instant.now();
    Lab lab =
        new Lab("demo-" + Long.toString(demo.pid(), Character.MAX_RADIX), WeftProcess.PROGRAM);
    try {
      assertThat(demo.waitFor(5, TimeUnit.MINUTES)).isTrue();
      assertThat(Files.readString(err)).isEmpty();
      DemoResult result = new ObjectMapper().readValue(out.toFile(), DemoResult.class);
      assertThat(result.ok()).as("%s", result).isTrue();
      Instant healthyUntil =
          started.plusMillis(
              result.steps().stream()
                  .takeWhile(step -> !step.name().equals("partition"))
                  .mapToLong(DemoResult.Step::millis)
                  .sum());
      for (int host = 1; host <= result.hosts(); host++) {
        Path files = lab.socket(host).getParent();
        assertThat(Warnings.in(Files.readString(files.resolve("setup.log")))).isEmpty();
        List<String> warnings =
            new ArrayList<>(Warnings.in(Files.readString(files.resolve("agent.log"))));
        // On a busy machine this warning is correct, but the scheduler must confirm it.
        if (warnings.removeIf(line -> line.contains("event=problem code=cpu-starved "))) {
          assertThat(controlThreadWait(lab.status().hosts().get(host - 1).pid()))
              .as("CPU wait of host %d, which reported cpu-starved", host)
              .isGreaterThan(MIN_STARVED_WAIT);
        }
        assertThat(warnings)
            .isNotEmpty()
            .allSatisfy(line -> {
              assertThat(line).containsPattern(OF_A_PARTITION);
              assertThat(Instant.parse(line.split(" ", 2)[0])).isAfter(healthyUntil);
            });
      }
    } finally {
      demo.destroyForcibly().waitFor();
      lab.down();
    }
  }

  /** How long an agent's control thread has waited in the kernel's run queue. */
  private static Duration controlThreadWait(long pid) throws IOException {
    try (var threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
      for (Path thread : threads) {
        if (isControlThread(thread)) {
          String[] fields = Files.readString(thread.resolve("schedstat")).split(" ", -1);
          return Duration.ofNanos(Long.parseLong(fields[1]));
        }
      }
    }
    throw new AssertionError("process " + pid + " has no control thread");
  }

  private static boolean isControlThread(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).strip().equals("weft-control");
    } catch (IOException _) {
      return false; // the thread has just exited
    }
  }
}
