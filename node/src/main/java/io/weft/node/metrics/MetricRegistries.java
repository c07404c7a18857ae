package io.weft.node.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.weft.node.health.HealthMonitor;
import io.weft.overlay.config.WeftConfig;
import io.weft.security.identity.NodeIdentity;
import java.util.Map;

/** The Prometheus registry, and the OTLP one if it is on. Otherwise no OTLP class is loaded. */
public final class MetricRegistries {
  private final PrometheusMeterRegistry page =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final WeftConfig.Export file;
  private final Map<String, String> environment;
  private final MeterRegistry all;

  public MetricRegistries(WeftConfig.Export file, Map<String, String> environment) {
    this.file = file;
    this.environment = environment;
    boolean exports =
        !(file.endpoint().isEmpty()
                && is("OTEL_EXPORTER_OTLP_ENDPOINT", "")
                && is("OTEL_EXPORTER_OTLP_METRICS_ENDPOINT", ""))
            && !is("OTEL_SDK_DISABLED", "true")
            && !is("OTEL_METRICS_EXPORTER", "none");
    all = exports ? new CompositeMeterRegistry().add(page) : page;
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
  public AutoCloseable export(NodeIdentity host, Runnable refresh, HealthMonitor health) {
    if (all instanceof CompositeMeterRegistry meters) {
      OtlpSettings settings =
          new OtlpSettings(file, environment, host.cluster(), host.name(), host.id().shortForm());
      health.add(settings.problems::forEach);
      if (settings.usable) {
        OtlpExporter exporter = new OtlpExporter(settings, meters, refresh);
        health.add(exporter::problems);
        return exporter::close;
      }
    }
    return () -> {};
  }
}
