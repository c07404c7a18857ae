package io.weft.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes delta exports continue from the previous agent's readings, for the counters that the kernel
 * or the encryptor keeps. Micrometer would count each from zero, and report a reset as a negative
 * delta. The file belongs in the runtime directory: like those counters, it ends at a reboot.
 */
final class LastingCounters {
  private static final Logger LOG = LoggerFactory.getLogger(LastingCounters.class);
  private static final Pattern NAMES =
      Pattern.compile(
          "weft\\.(tunnel\\.(tx|rx|drops)|policy\\.|container\\.|service\\.connections).*");

  /** For how many exports the readings of a series that has not reappeared are carried over. */
  private static final int CARRIED_EXPORTS = 100;

  private final Path file;
  private final MeterRegistry source;
  private final MeterRegistry target;
  private final Map<String, Double> inherited = new ConcurrentHashMap<>();
  private final Map<String, Series> series = new ConcurrentHashMap<>();
  private int saves;

  /** Counts the increases of a counter in {@code source}. */
  private final class Series {
    private final Meter.Id id;
    private volatile double last;
    private double total;
    private boolean seen;

    /** The sum over peers without a series starts again from the tunnels that are left. */
    private final boolean rebased;

    Series(Meter.Id id) {
      this.id = id;
      Double saved = inherited.remove(key(id));
      last = saved == null ? 0 : saved;
      rebased = saved != null && "others".equals(id.getTag("peer"));
    }

    double total() {
      FunctionCounter counter = source.find(id.getName()).tags(id.getTags()).functionCounter();
      return add(counter == null ? last : counter.count());
    }

    private synchronized double add(double reading) {
      if (reading > 0 || seen) { // a new agent reads zero until it has adopted the counter
        if (seen || !rebased) {
          total += reading < last ? reading : reading - last;
        }
        last = reading;
        seen = true;
      }
      return total;
    }
  }

  /** Takes over these counters' series in {@code target}, as {@code meters} registers them. */
  LastingCounters(Path file, MeterRegistry meters, MeterRegistry source, MeterRegistry target) {
    this.file = file;
    this.source = source;
    this.target = target;
    load();
    meters.config().onMeterAdded(this::replace).onMeterRemoved(m -> series.remove(key(m.getId())));
    meters.forEachMeter(this::replace);
  }

  private void replace(Meter meter) {
    Meter.Id id = meter.getId();
    if (meter instanceof FunctionCounter && NAMES.matcher(id.getName()).matches()) {
      target.remove(id);
      Series counted = series.computeIfAbsent(key(id), _ -> new Series(id));
      FunctionCounter.builder(id.getName(), counted, Series::total)
          .description(id.getDescription())
          .baseUnit(id.getBaseUnit())
          .tags(id.getTags())
          .register(target);
    }
  }

  private static String key(Meter.Id id) {
    return id.getName() + id.getTags();
  }

  private void load() {
    if (!Files.exists(file)) {
      return;
    }
    try (var in = Files.newBufferedReader(file)) {
      Properties saved = new Properties();
      saved.load(in);
      saved.forEach((key, value) -> inherited.put((String) key, Double.valueOf((String) value)));
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("event=otlp-counters-unreadable file={} cause={}", file, e.toString());
    }
  }

  /** Call this before each request, so that a crash may lose counts but never repeats them. */
  synchronized void save() {
    if (++saves == CARRIED_EXPORTS) {
      inherited.clear();
    }
    Properties readings = new Properties();
    inherited.forEach((key, value) -> readings.put(key, value.toString()));
    series.forEach((key, counted) -> readings.put(key, Double.toString(counted.last)));
    try {
      StringWriter text = new StringWriter();
      readings.store(text, null);
      SecretFiles.write(file, text.toString().getBytes(UTF_8));
    } catch (IOException e) {
      LOG.warn("event=otlp-counters-unsaved file={} cause={}", file, e.toString());
    }
  }
}
