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
 * For how long threads could have run and had no processor, also for want of a quota: the second
 * field of {@code schedstat} (Linux, Documentation/scheduler/sched-stats.rst). It excuses nothing;
 * it tells who reads of a missed bound where the time went.
 *
 * @param nanos since each thread began, by its directory in /proc
 */
record ProcessorWait(Map<Path, Long> nanos) {
  /** Of all agents that run now. */
  static ProcessorWait of(LiveCluster cluster) {
    return of(cluster.processes());
  }

  /** Of these processes, each given by its directory in a /proc. */
  static ProcessorWait of(List<Path> processes) {
    Map<Path, Long> nanos = new TreeMap<>();
    for (Path process : processes) {
      try (Stream<Path> threads = Files.list(process.resolve("task"))) {
        threads.forEach(thread -> waited(thread).ifPresent(waited -> nanos.put(thread, waited)));
      } catch (IOException | UncheckedIOException e) {
        // It has ended meanwhile.
      }
    }
    return new ProcessorWait(nanos);
  }

  private static OptionalLong waited(Path thread) {
    try {
      return OptionalLong.of(
          Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[1]));
    } catch (IOException e) {
      return OptionalLong.empty(); // It has ended, or the kernel keeps no such figure.
    }
  }

  /** The most that one thread has waited since then; those that have ended are not seen. */
  OptionalLong longestMillisSince(ProcessorWait before) {
    return nanos.entrySet().stream()
        .mapToLong(each -> each.getValue() - before.nanos.getOrDefault(each.getKey(), 0L))
        .map(TimeUnit.NANOSECONDS::toMillis)
        .max();
  }
}
