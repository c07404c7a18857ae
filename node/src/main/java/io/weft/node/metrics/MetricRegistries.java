package io.weft.node.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.weft.node.health.HealthMonitor;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.config.WeftConfig;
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

  String scrape() {
    return page.scrape();
  }

  /** Starts the export, if it is on. {@code refresh} samples the meters before each request. */
  public AutoCloseable export(Runnable refresh, HealthMonitor health) {
    health.add(problems::forEach);
    if (exporter == null) {
      return () -> {};
    }
    health.add(exporter::problems);
    return exporter.start(refresh)::close;
  }
}
