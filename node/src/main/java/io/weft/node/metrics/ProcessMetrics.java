package io.weft.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The standard Prometheus process metrics, from procfs. Micrometer's binders use other names, some
 * of which promtool rejects.
 */
final class ProcessMetrics {
  private static final Path SELF = Path.of("/proc/self");
  private static final ProcessHandle PROCESS = ProcessHandle.current();

  private ProcessMetrics() {}

  static void bind(MeterRegistry registry) {
    new JvmMemoryMetrics().bindTo(registry);
    FunctionCounter.builder(
            "process.cpu.seconds",
            PROCESS,
            p -> p.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3)
        .description("User and system CPU time of the agent")
        .register(registry);
    long started = PROCESS.info().startInstant().orElseGet(Instant::now).getEpochSecond();
    Gauge.builder("process.start.time.seconds", () -> started)
        .description("Unix time at which the agent started")
        .register(registry);
    Gauge.builder("process.resident.memory.bytes", () -> 1024 * field("status", "VmRSS:"))
        .description("Resident memory of the agent")
        .register(registry);
    Gauge.builder("process.threads", () -> field("status", "Threads:"))
        .description("Operating system threads")
        .register(registry);
    Gauge.builder("process.max.fds", () -> field("limits", "Max open files"))
        .description("Limit on open file descriptors")
        .register(registry);
    Gauge.builder("process.open.fds", ProcessMetrics::openFiles)
        .description("Open file descriptors")
        .register(registry);
  }

  private static double openFiles() {
    String[] descriptors = SELF.resolve("fd").toFile().list();
    return descriptors == null ? Double.NaN : descriptors.length;
  }

  private static double field(String file, String label) {
    try {
      Matcher value =
          Pattern.compile(label + "\\s+(\\d+)").matcher(Files.readString(SELF.resolve(file)));
      return value.find() ? Double.parseDouble(value.group(1)) : Double.NaN;
    } catch (IOException _) {
      return Double.NaN;
    }
  }
}
