package io.weft.chaos.sim.snapshot;

import io.weft.node.api.view.TopologyHostView;
import io.weft.simulator.scenario.LinkSpec;
import io.weft.simulator.scenario.NetworkSpec;
import io.weft.simulator.whatif.Summaries;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** Condenses round-trip times into a default, medians between regions, and outlying pairs. */
record SnapshotLatency(NetworkSpec network, List<LinkSpec> links) {
  /** Up to this many hosts, every pair is read. */
  private static final int MAX_UNSAMPLED = 32;

  private static final int SAMPLES = 24;
  private static final double DEFAULT_MILLIS = 1;

  /** Smaller differences are measurement noise. */
  private static final double NOISE_MILLIS = 5;

  private record Pair(TopologyHostView a, TopologyHostView b) {}

  static SnapshotLatency of(LiveCluster live, SnapshotHosts hosts, List<String> warnings) {
    boolean small = hosts.views().size() <= MAX_UNSAMPLED;
    Map<List<String>, Map<Pair, Double>> measured = new LinkedHashMap<>();
    pairsByRegions(hosts)
        .forEach((regions, pairs) -> {
          Map<Pair, Double> known = new LinkedHashMap<>();
          for (int i = 0; i < pairs.size(); i += small ? 1 : Math.ceilDiv(pairs.size(), SAMPLES)) {
            Pair pair = pairs.get(i);
            live.rttMillis()
                .apply(pair.a.id(), pair.b.id())
                .ifPresent(millis -> known.put(pair, millis));
          }
          measured.put(regions, known);
        });
    // Links cannot name the hosts without a region, so the default covers them.
    double base =
        median(
            measured.entrySet().stream()
                .filter(entry -> entry.getKey().getFirst().isEmpty() || entry.getKey().size() == 1)
                .flatMap(entry -> entry.getValue().values().stream()),
            DEFAULT_MILLIS);
    List<LinkSpec> links = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    measured.forEach((regions, known) -> {
      boolean named = !regions.getFirst().isEmpty();
      double typical = named ? median(known.values().stream(), base) : base;
      if (known.isEmpty()) {
        unknown.add(named ? String.join(" to ", regions) : "hosts without a region");
      } else if (typical != base) {
        links.add(new LinkSpec(regions.getFirst(), regions.getLast(), false, path(typical)));
      }
      known.forEach((pair, millis) -> {
        if (small && Math.abs(millis - typical) > Math.max(NOISE_MILLIS, typical / 4)) {
          links.add(
              new LinkSpec(hosts.of(pair.a).name(), hosts.of(pair.b).name(), false, path(millis)));
        }
      });
    });
    if (!unknown.isEmpty()) {
      warnings.add(
          "no round-trip time is known for "
              + Summaries.names(unknown.stream().distinct().toList())
              + "; add it to the snapshot's 'links'");
    }
    return new SnapshotLatency(path(base), links);
  }

  private static Map<List<String>, List<Pair>> pairsByRegions(SnapshotHosts hosts) {
    List<TopologyHostView> present = hosts.present().toList();
    Map<List<String>, List<Pair>> pairs = new LinkedHashMap<>();
    for (int i = 0; i < present.size(); i++) {
      for (TopologyHostView other : present.subList(i + 1, present.size())) {
        List<String> regions =
            Stream.of(present.get(i), other)
                .map(host -> Objects.requireNonNullElse(hosts.of(host).region(), ""))
                .distinct()
                .sorted()
                .toList();
        pairs.computeIfAbsent(regions, _ -> new ArrayList<>()).add(new Pair(present.get(i), other));
      }
    }
    return pairs;
  }

  private static double median(Stream<Double> values, double fallback) {
    List<Double> sorted = values.sorted().toList();
    return sorted.isEmpty() ? fallback : sorted.get((sorted.size() - 1) / 2);
  }

  /** Jitter is not measured; the 99th percentile is taken as twice the median. */
  private static NetworkSpec path(double rttMillis) {
    long oneWayMicros = Math.max(1, Math.round(rttMillis * 1_000 / 2));
    return new NetworkSpec(oneWayMicros, 2 * oneWayMicros, 0, 0, 0, 0, NetworkSpec.site().mtu());
  }
}
