package io.weft.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.TreeMap;

/** Exports the kernel's drop counters. A policy's series ends with the policy. */
public final class PolicyMetrics {
  /**
   * The most policies that get a series before any denial. With more, a series starts with its
   * first denial.
   */
  private static final int MAX_IDLE_SERIES = 1_024;

  private final CounterFamily denied;
  private volatile long spoofed;

  PolicyMetrics(MeterRegistry registry) {
    denied =
        new CounterFamily(
            registry,
            "weft.policy.denied.packets",
            "Packets denied to or from the endpoints that a policy isolates",
            "policy");
    FunctionCounter.builder("weft.policy.spoofed.packets", this, m -> (double) m.spoofed)
        .description("Frames that failed a source check")
        .register(registry);
  }

  /** Sets the values for the next scrape. */
  public void update(Map<String, Long> deniedByPolicy, long spoofedFrames) {
    Map<String, Long> series = new TreeMap<>(deniedByPolicy);
    if (series.size() > MAX_IDLE_SERIES) {
      series.values().removeIf(packets -> packets == 0);
    }
    denied.update(series);
    spoofed = spoofedFrames;
  }
}
