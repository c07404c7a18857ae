package io.weft.node.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.registry.otlp.OtlpConfig;
import io.micrometer.registry.otlp.OtlpMeterRegistry;
import io.weft.overlay.agent.control.Problem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs Micrometer's OTLP registry. A failed request is dropped, so nothing queues up. */
final class OtlpExporter {
  private static final Duration FLUSH_LIMIT = Duration.ofSeconds(1);

  /** How long Prometheus reports a series' last sample. */
  private static final Duration LOOKBACK = Duration.ofMinutes(5);

  private final OtlpSettings settings;
  private final CompositeMeterRegistry meters;
  private final OtlpClient client;
  private final OtlpMeterRegistry registry;
  private final Map<String, StateGauge> states = new ConcurrentHashMap<>();

  /** Counts the exports after which the receiver no longer reports earlier values. */
  private final AtomicLong superseding = new AtomicLong();

  private volatile Optional<String> failure = Optional.empty();
  private volatile Runnable refresh = () -> {};
  private volatile Runnable beforeRequest = () -> {};
  private volatile long deliveredNanos = System.nanoTime();

  OtlpExporter(OtlpSettings settings, CompositeMeterRegistry meters) {
    this.settings = settings;
    this.meters = meters;
    client = new OtlpClient(settings);
    registry =
        OtlpMeterRegistry.builder(new Config())
            .metricsSender(request -> send(request.getMetricsData()))
            .build();
    registry.stop(); // it starts by itself, but must only record until the agent is assembled
    meters.add(registry);
  }

  private void send(byte[] metrics) {
    beforeRequest.run();
    failure = client.send(states.isEmpty() ? metrics : StaleMarkers.add(metrics, states.keySet()));
    if (failure.isEmpty()) {
      deliveredNanos = System.nanoTime();
    }
    if (failure.isEmpty() || System.nanoTime() - deliveredNanos > LOOKBACK.toNanos()) {
      superseding.incrementAndGet();
    }
  }

  /** See {@link StateGauge}. */
  void state(String name, String help, Map<Tags, Number> rows) {
    states
        .computeIfAbsent(name, _ -> new StateGauge(registry, name, help, superseding::get))
        .update(rows);
  }

  /** See {@link LastingCounters}. Call this before {@link #start}. */
  OtlpExporter continuing(Path readings, MeterRegistry source) {
    if (settings.temporality.equals("delta")) {
      beforeRequest = new LastingCounters(readings, meters, source, registry)::save;
    }
    return this;
  }

  OtlpExporter start(Runnable refresh) {
    this.refresh = refresh;
    registry.start(Thread.ofPlatform().name("otlp-export").daemon().factory());
    return this;
  }

  void problems(Consumer<Problem> report) {
    String message = "metrics are not exported to " + settings.destination() + ": ";
    failure.ifPresent(
        cause -> report.accept(Problem.warn("otlp-failed", message + cause, settings.remedy())));
  }

  /** Sends the last counts, unless the collector would delay the shutdown. */
  void close() throws InterruptedException {
    close(FLUSH_LIMIT);
  }

  void close(Duration flushLimit) throws InterruptedException {
    refresh = () -> {};
    registry.stop();
    states.values().forEach(gauge -> gauge.update(Map.of())); // the next agent cannot end them
    if (failure.isEmpty()) {
      Thread flush = Thread.ofPlatform().name("otlp-flush").daemon().start(registry::close);
      flush.join(flushLimit);
      flush.interrupt();
    }
  }

  /** Sets all that Micrometer would read from the environment, where a bad value makes it throw. */
  private final class Config implements OtlpConfig {
    @Override
    public @Nullable String get(String key) {
      return switch (key) {
        case "otlp.url" -> settings.url.resolve("/").toString(); // only for Micrometer's log
        case "otlp.step" -> settings.intervalMillis + "ms";
        case "otlp.aggregationTemporality" -> settings.temporality;
        case "otlp.baseTimeUnit" -> "seconds";
        case "otlp.histogramFlavor" -> "explicit_bucket_histogram";
        case "otlp.publishMaxGaugeForHistograms" -> "true";
        case "otlp.compressionMode", "otlp.headers" -> "none"; // left to OtlpClient
        default -> null;
      };
    }

    @Override
    public Map<String, String> resourceAttributes() {
      return settings.attributes;
    }

    /**
     * Micrometer has no hook before an export, but calls this just before it lists the meters. If
     * the refresh throws, it skips the export and so sends no stale values.
     */
    @Override
    public int batchSize() {
      try {
        refresh.run();
      } catch (RuntimeException e) {
        failure = Optional.of("the agent cannot sample them; see its log");
        throw e;
      }
      return 1_000_000; // one request, and so one result, for each export
    }
  }
}
