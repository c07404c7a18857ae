package io.weft.chaos.run;

import io.weft.chaos.cluster.LiveCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The time that runnable threads waited for a CPU: the second field of {@code schedstat}. It helps
 * to explain a missed bound, but never excuses one.
 *
 * @param nanos since each thread started, by its directory in /proc
 */
record CpuWait(Map<Path, Long> nanos) {
  /** Measures all running agents. */
  static CpuWait of(LiveCluster cluster) {
    return of(cluster.processes());
  }

  /** Samples the CPU wait times of the processes with these /proc directories. */
  static CpuWait of(List<Path> processes) {
    Map<Path, Long> nanos = new TreeMap<>();
    for (Path process : processes) {
      try (Stream<Path> threads = Files.list(process.resolve("task"))) {
        threads.forEach(thread -> waited(thread).ifPresent(waited -> nanos.put(thread, waited)));
      } catch (IOException | UncheckedIOException e) {
        // It has ended meanwhile.
      }
    }
    return new CpuWait(nanos);
  }

  private static OptionalLong waited(Path thread) {
    try {
      return OptionalLong.of(
          Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[1]));
    } catch (IOException e) {
      return OptionalLong.empty(); // It has ended, or the kernel keeps no such figure.
    }
  }

  /** The longest CPU wait of any thread since an earlier sample, ignoring exited threads. */
  OptionalLong longestMillisSince(CpuWait before) {
    return nanos.entrySet().stream()
        .mapToLong(each -> each.getValue() - before.nanos.getOrDefault(each.getKey(), 0L))
        .map(TimeUnit.NANOSECONDS::toMillis)
        .max();
  }
}
