package io.weft.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.Map;

/** Exports the kernel's drop counters. A policy's series ends with the policy. */
public final class PolicyMetrics {
  private final MeterRegistry registry;
  private final Map<String, Meter> meters = new HashMap<>();
  private volatile Map<String, Long> denied = Map.of();
  private volatile long spoofed;

  PolicyMetrics(MeterRegistry registry) {
    this.registry = registry;
    FunctionCounter.builder("weft.policy.spoofed.packets", this, m -> (double) m.spoofed)
        .description("Frames that failed a source check")
        .register(registry);
  }

  /** Sets the values for the next scrape. */
  public synchronized void update(Map<String, Long> deniedByPolicy, long spoofedFrames) {
    denied = deniedByPolicy;
    spoofed = spoofedFrames;
    meters.forEach(
        (policy, meter) -> {
          if (!denied.containsKey(policy)) {
            registry.remove(meter);
          }
        });
    meters.keySet().retainAll(denied.keySet());
    denied.keySet().forEach(policy -> meters.computeIfAbsent(policy, this::register));
  }

  private Meter register(String policy) {
    return FunctionCounter.builder(
            "weft.policy.denied.packets",
            this,
            m -> m.denied.getOrDefault(policy, 0L).doubleValue())
        .description("Packets denied to or from the endpoints that a policy isolates")
        .tag("policy", policy)
        .register(registry);
  }
}
