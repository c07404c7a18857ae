package io.weft.node.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/** How busy the control thread and the kernel worker are. */
public final class WorkMetrics {
  private WorkMetrics() {}

  public static void queues(
      MeterRegistry registry, Supplier<Number> control, Supplier<Number> kernel) {
    Map.of("control", control, "kernel", kernel)
        .forEach((name, depth) ->
            Gauge.builder("weft.queue.depth", depth)
                .description("Work that waits for a thread")
                .tag("queue", name)
                .register(registry));
  }

  public static void domainGrants(MeterRegistry registry, Supplier<Number> count) {
    Gauge.builder("weft.policy.domain.grants", count)
        .description("Addresses that domain rules have opened, per endpoint and name")
        .register(registry);
  }

  /** Records the nanoseconds that each pass took. */
  public static ObjLongConsumer<ReconcileDepth> passes(MeterRegistry registry) {
    return (scope, nanos) ->
        RaftMetrics.histogram(
                registry,
                "weft.reconcile.duration",
                "Duration of a pass over the kernel's state",
                "scope",
                scope.name().toLowerCase(Locale.ROOT))
            .record(nanos, TimeUnit.NANOSECONDS);
  }
}
