package io.weft.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.Map;

/**
 * Counters that the kernel keeps, one for each value of a label. A series ends with its counter.
 */
final class CounterFamily {
  private final MeterRegistry registry;
  private final String name;
  private final String help;
  private final String label;
  private final Map<String, Meter> meters = new HashMap<>();
  private volatile Map<String, Long> counts = Map.of();

  CounterFamily(MeterRegistry registry, String name, String help, String label) {
    this.registry = registry;
    this.name = name;
    this.help = help;
    this.label = label;
  }

  /** Sets the values for the next scrape. */
  synchronized void update(Map<String, Long> current) {
    counts = current;
    meters.forEach((key, meter) -> {
      if (!current.containsKey(key)) {
        registry.remove(meter);
      }
    });
    meters.keySet().retainAll(current.keySet());
    current.keySet().forEach(key -> meters.computeIfAbsent(key, this::register));
  }

  private Meter register(String key) {
    return FunctionCounter.builder(
            name, this, family -> family.counts.getOrDefault(key, 0L).doubleValue())
        .description(help)
        .tag(label, key)
        .register(registry);
  }
}
