package io.weft.node.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * A gauge for OTLP whose series are exported with {@link StaleMarkers} before they end. A receiver
 * would otherwise report their last value for minutes.
 */
final class StateGauge {
  /** One export may already be in flight with the old value. */
  private static final int EXPORTS_OF_ZERO = 2;

  private final MultiGauge gauge;
  private final LongSupplier exports;

  /** The count of exports at which each series may end; the maximum while it has a value. */
  private final Map<Tags, Long> ends = new HashMap<>();

  StateGauge(MeterRegistry registry, String name, String help, LongSupplier exports) {
    gauge = MultiGauge.builder(name).description(help).register(registry);
    this.exports = exports;
  }

  synchronized void update(Map<Tags, Number> current) {
    long now = exports.getAsLong();
    ends.replaceAll((_, end) -> Math.min(end, now + EXPORTS_OF_ZERO));
    current.keySet().forEach(tags -> ends.put(tags, Long.MAX_VALUE));
    ends.values().removeIf(end -> end <= now);
    gauge.register(
        ends.keySet().stream()
            .<MultiGauge.Row<?>>map(
                tags -> MultiGauge.Row.of(tags, current.getOrDefault(tags, StaleMarkers.ENDED)))
            .toList(),
        true);
  }
}
