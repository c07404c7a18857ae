package io.weft.node.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.weft.node.health.HealthMonitor;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.config.WeftConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The Prometheus registry, and the OTLP one if it is on. Otherwise no OTLP class is loaded. */
public final class MetricRegistries {
  private final PrometheusMeterRegistry page =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final Map<String, String> environment;
  private final MeterRegistry all;
  private List<Problem> problems = List.of();
  private @Nullable OtlpExporter exporter;

  public MetricRegistries(
      WeftConfig.Export file,
      Map<String, String> environment,
      String cluster,
      String host,
      String id) {
    this.environment = environment;
    boolean exports =
        !(file.endpoint().isEmpty()
                && is("OTEL_EXPORTER_OTLP_ENDPOINT", "")
                && is("OTEL_EXPORTER_OTLP_METRICS_ENDPOINT", ""))
            && !is("OTEL_SDK_DISABLED", "true")
            && !is("OTEL_METRICS_EXPORTER", "none");
    all = exports ? new CompositeMeterRegistry().add(page) : page;
    if (all instanceof CompositeMeterRegistry meters) {
      OtlpSettings settings = new OtlpSettings(file, environment, cluster, host, id);
      problems = settings.problems;
      exporter = settings.usable ? new OtlpExporter(settings, meters) : null;
    }
  }

  private boolean is(String variable, String value) {
    return environment.getOrDefault(variable, "").strip().equalsIgnoreCase(value);
  }

  /** The registry in which to register meters. */
  public MeterRegistry all() {
    return all;
  }

  /** The registry of {@code /metrics} alone. */
  MeterRegistry page() {
    return page;
  }

  /** Sets a gauge for the export alone. Its series are marked as stale before they end. */
  void exportState(String name, String help, Map<Tags, Number> rows) {
    if (exporter != null) {
      exporter.state(name, help, rows);
    }
  }

  String scrape() {
    return page.scrape();
  }

  /**
   * Starts the export, if it is on.
   *
   * @param refresh samples the meters before each request
   * @param readings a file in the runtime directory, for {@link LastingCounters}
   */
  public AutoCloseable export(Runnable refresh, HealthMonitor health, Path readings) {
    health.add(problems::forEach);
    if (exporter == null) {
      return () -> {};
    }
    health.add(exporter::problems);
    return exporter.continuing(readings, page).start(refresh)::close;
  }
}
