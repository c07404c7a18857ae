package io.weft.node.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** The latencies of the registry's log. Only voters record any. */
public final class RaftMetrics {
  private static final Duration[] BUCKETS =
      LongStream.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000)
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  private final Timer commits;
  private final Timer fsyncs;

  public RaftMetrics(MeterRegistry registry) {
    commits =
        histogram(
            registry,
            "weft.raft.commit.duration",
            "Time from submitting a command on this voter to its result");
    fsyncs =
        histogram(registry, "weft.raft.fsync.duration", "Duration of an fsync of the Raft store");
  }

  static Timer histogram(MeterRegistry registry, String name, String help, String... tags) {
    return Timer.builder(name)
        .description(help)
        .tags(tags)
        .serviceLevelObjectives(BUCKETS)
        .register(registry);
  }

  public void committed(long nanos) {
    commits.record(nanos, TimeUnit.NANOSECONDS);
  }

  public void synced(long nanos) {
    fsyncs.record(nanos, TimeUnit.NANOSECONDS);
  }
}
