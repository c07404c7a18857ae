package io.weft.testing;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Records what each test class costs, for {@code .ci/run}. A line has the CPU seconds, the elapsed
 * seconds and the class, separated by tabs.
 *
 * <p>The JVM moves to a cgroup of its own below its stage's, so the time includes the agents that a
 * test starts. Outside a stage, the listener does nothing.
 */
public final class CpuTimeListener implements TestExecutionListener {
  private static final Path FILE = Path.of("target", "cpu-tests.txt");

  private Optional<Path> cgroup = Optional.empty();
  private long startedNanos;
  private long startedCpuMicros;

  /** Maven's own JVM creates listeners too, but only to discover tests. */
  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    cgroup = enterCgroup();
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (cgroup.isPresent() && topLevelClass(test).isPresent()) {
      startedNanos = System.nanoTime();
      startedCpuMicros = cpuMicros();
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (cgroup.isPresent()) {
      topLevelClass(test).ifPresent(this::record);
    }
  }

  private void record(String className) {
    String line =
        String.format(
            Locale.ROOT,
            "%.2f\t%.2f\t%s",
            (cpuMicros() - startedCpuMicros) / 1e6,
            (System.nanoTime() - startedNanos) / 1e9,
            className);
    try {
      Files.write(FILE, List.of(line), CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Optional<String> topLevelClass(TestIdentifier test) {
    return test.getSource().orElse(null) instanceof ClassSource type
            && !type.getClassName().contains("$")
        ? Optional.of(type.getClassName())
        : Optional.empty();
  }

  private long cpuMicros() {
    return Long.parseLong(
        line(cgroup.orElseThrow().resolve("cpu.stat"), "usage_usec .*")
            .orElseThrow()
            .split(" ", -1)[1]);
  }

  /** A JVM that a test starts stays in the cgroup of that test's JVM. */
  private static Optional<Path> enterCgroup() {
    String pid = Long.toString(ProcessHandle.current().pid());
    Optional<String> current =
        line(Path.of("/proc/self/cgroup"), "0::/weft-ci-[^/]*(/" + pid + ")?");
    if (current.isEmpty()) {
      return Optional.empty();
    }
    String mount = line(Path.of("/proc/mounts"), "\\S+ \\S+ cgroup2 .*").orElseThrow();
    Path own = Path.of(mount.split(" ", -1)[1], current.get().split("/", -1)[1], pid);
    try {
      Files.writeString(Files.createDirectories(own).resolve("cgroup.procs"), pid);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Optional.of(own);
  }

  private static Optional<String> line(Path file, String pattern) {
    try {
      return Files.readAllLines(file).stream().filter(line -> line.matches(pattern)).findFirst();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
