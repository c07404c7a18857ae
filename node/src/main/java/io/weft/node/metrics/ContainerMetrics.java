package io.weft.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.weft.node.api.view.ContainerStatsView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;

/**
 * Exports each container's TCP and drop counters. If there are more than {@link #MAX_CONTAINERS},
 * the series go to those that recently lost the most packets. Call it from one thread at a time.
 */
final class ContainerMetrics {
  /** Limits these metrics to about a thousand lines. */
  static final int MAX_CONTAINERS = 256;

  /** The age at which a loss counts half in the ranking. */
  private static final Duration HALF_LIFE = Duration.ofMinutes(5);

  /**
   * How many times more a container must lose to take over another's series. Without this margin,
   * series would be replaced too often for an alert to fire.
   */
  private static final int TAKEOVER_FACTOR = 2;

  private static final String DROPPED = "weft.container.dropped.packets";
  private static final String DROPPED_HELP = "Packets that a container's interfaces dropped";

  private static final class Container {
    private volatile ContainerStatsView last;
    private final AtomicLong rxDropped;
    private final AtomicLong txDropped;
    private double recentLosses;
    private List<Meter> meters = List.of();

    Container(ContainerStatsView first) {
      last = first;
      rxDropped = new AtomicLong(first.rxDropped());
      txDropped = new AtomicLong(first.txDropped());
    }

    void advance(ContainerStatsView now, double decay) {
      ContainerStatsView before = last;
      // The sums fall when an interface is removed, which Prometheus would take for a reset.
      long rx = Math.max(0, now.rxDropped() - before.rxDropped());
      long tx = Math.max(0, now.txDropped() - before.txDropped());
      long resent = Math.max(0, now.retransmittedSegments() - before.retransmittedSegments());
      rxDropped.addAndGet(rx);
      txDropped.addAndGet(tx);
      recentLosses = recentLosses * decay + rx + tx + resent;
      last = now;
    }

    boolean exported() {
      return !meters.isEmpty();
    }

    double rank() {
      return exported() ? TAKEOVER_FACTOR * recentLosses : recentLosses;
    }
  }

  private final MeterRegistry registry;
  private Map<Tags, Container> containers = Map.of();
  private long updatedNanos;

  ContainerMetrics(MeterRegistry registry) {
    this.registry = registry;
  }

  /** Sets the values for the next scrape. The series of a container that is not listed end. */
  void update(List<ContainerStatsView> current, long nowNanos) {
    double decay =
        Math.pow(0.5, (double) Math.max(0, nowNanos - updatedNanos) / HALF_LIFE.toNanos());
    updatedNanos = nowNanos;
    Map<Tags, Container> next = new HashMap<>();
    List<Container> ranked = new ArrayList<>();
    for (ContainerStatsView stats : current) {
      Container container = containers.get(tags(stats));
      if (container == null) {
        container = new Container(stats);
      }
      container.advance(stats, decay);
      next.put(tags(stats), container);
      ranked.add(container);
    }
    containers.forEach((tags, container) -> {
      if (!next.containsKey(tags)) {
        end(container);
      }
    });
    containers = next;
    ranked.sort(
        Comparator.comparingDouble(Container::rank).thenComparing(Container::exported).reversed());
    ranked.stream().skip(MAX_CONTAINERS).forEach(this::end);
    ranked.stream().limit(MAX_CONTAINERS).filter(c -> !c.exported()).forEach(this::export);
  }

  private static Tags tags(ContainerStatsView stats) {
    return Tags.of("name", stats.name(), "id", stats.id());
  }

  private void export(Container container) {
    container.meters =
        List.of(
            counter(
                container,
                "weft.container.tcp.sent.segments",
                "TCP segments that a container sent, without retransmissions",
                c -> (double) c.last.sentSegments()),
            counter(
                container,
                "weft.container.tcp.retransmitted.segments",
                "TCP segments that a container retransmitted",
                c -> (double) c.last.retransmittedSegments()),
            counter(
                container,
                DROPPED,
                DROPPED_HELP,
                c -> c.rxDropped.doubleValue(),
                "direction",
                "rx"),
            counter(
                container,
                DROPPED,
                DROPPED_HELP,
                c -> c.txDropped.doubleValue(),
                "direction",
                "tx"));
  }

  private Meter counter(
      Container container,
      String name,
      String help,
      ToDoubleFunction<Container> value,
      String... moreTags) {
    return FunctionCounter.builder(name, container, value)
        .description(help)
        .tags(tags(container.last).and(moreTags))
        .register(registry);
  }

  private void end(Container container) {
    container.meters.forEach(registry::remove);
    container.meters = List.of();
  }
}
