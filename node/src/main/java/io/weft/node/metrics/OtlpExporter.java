package io.weft.node.metrics;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.registry.otlp.OtlpConfig;
import io.micrometer.registry.otlp.OtlpMeterRegistry;
import io.weft.overlay.agent.control.Problem;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs Micrometer's OTLP registry. A failed request is dropped, so nothing queues up. */
final class OtlpExporter {
  private static final Duration FLUSH_LIMIT = Duration.ofSeconds(1);

  private final OtlpSettings settings;
  private final OtlpMeterRegistry registry;
  private volatile Optional<String> failure = Optional.empty();
  private volatile Runnable refresh = () -> {};

  OtlpExporter(OtlpSettings settings, CompositeMeterRegistry meters) {
    this.settings = settings;
    OtlpClient client = new OtlpClient(settings);
    registry =
        OtlpMeterRegistry.builder(new Config())
            .metricsSender(request -> failure = client.send(request.getMetricsData()))
            .build();
    registry.stop(); // it starts by itself, but must only record until the agent is assembled
    meters.add(registry);
  }

  OtlpExporter start(Runnable refresh) {
    this.refresh = refresh;
    registry.start(Thread.ofPlatform().name("otlp-export").daemon().factory());
    return this;
  }

  void problems(Consumer<Problem> report) {
    String message = "metrics are not exported to " + settings.url.getAuthority() + ": ";
    String remedy = "check the collector, and the otlp settings or OTEL_* variables";
    failure.ifPresent(cause -> report.accept(Problem.warn("otlp-failed", message + cause, remedy)));
  }

  /** Sends the last counts, unless the collector would delay the shutdown. */
  void close() throws InterruptedException {
    refresh = () -> {};
    registry.stop();
    if (failure.isEmpty()) {
      Thread flush = Thread.ofPlatform().name("otlp-flush").daemon().start(registry::close);
      flush.join(FLUSH_LIMIT);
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
