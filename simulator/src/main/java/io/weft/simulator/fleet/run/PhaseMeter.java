package io.weft.simulator.fleet.run;

import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.ToDoubleFunction;

/** Measures one phase of a {@link ScaleRun}: the hosts' busiest second, and failure detection. */
final class PhaseMeter {
  private static final long SECOND = 1_000_000_000L;

  private final Fleet fleet;
  private final long beganNanos;
  private final long[] bytes;
  private final long[] workNanos;
  private final SortedMap<String, Double> peaks = new TreeMap<>();

  /** The pairs of an observer and a peer that it should declare failed, but has not yet. */
  private final BitSet undetected = new BitSet();

  private final WorkAttribution attribution;
  private final int outages;
  private long detectedNanos;
  private long sampledNanos;

  /** {@code lost} tests whether the phase's fault takes the second host away from the first. */
  PhaseMeter(Fleet fleet, BiPredicate<Integer, Integer> lost) {
    this.fleet = fleet;
    beganNanos = fleet.world().nowNanos();
    sampledNanos = beganNanos;
    bytes = new long[fleet.hosts().size() + 1];
    workNanos = new long[bytes.length];
    List<FleetHost> running = fleet.running();
    for (FleetHost host : running) {
      workNanos[host.number] = host.cpu().workNanos();
      running.stream()
          .filter(peer -> lost.test(host.number, peer.number))
          .forEach(peer -> undetected.set(pair(host.number, peer)));
    }
    outages = undetected.cardinality();
    attribution = new WorkAttribution(fleet);
  }

  private int pair(int observer, FleetHost peer) {
    return observer * bytes.length + peer.number;
  }

  void sent(int host, int size) {
    bytes[host] += size;
  }

  void declaredFailed(int observer, String name) {
    FleetHost peer = fleet.byName(name);
    if (peer != null && undetected.get(pair(observer, peer))) {
      undetected.clear(pair(observer, peer));
      detectedNanos = fleet.world().nowNanos();
    }
  }

  void tick(long nowNanos) {
    if (nowNanos - sampledNanos < SECOND) {
      return;
    }
    double seconds = (double) (nowNanos - sampledNanos) / SECOND;
    sampledNanos = nowNanos;
    peak("bytes", host -> bytes[host.number] / seconds);
    peak("millicores", host -> (host.cpu().workNanos() - workNanos[host.number]) / 1e6 / seconds);
    attribution.sample(seconds);
    Arrays.fill(bytes, 0);
    fleet.hosts().forEach(host -> workNanos[host.number] = host.cpu().workNanos());
  }

  private void peak(String unit, ToDoubleFunction<FleetHost> rate) {
    var rates = fleet.running().stream().mapToDouble(rate).summaryStatistics();
    peaks.merge("peak-" + unit + "-mean", rates.getAverage(), Math::max);
    peaks.merge("peak-" + unit + "-max", rates.getMax(), Math::max);
  }

  List<String> attribution() {
    return attribution.lines();
  }

  SortedMap<String, Double> figures() {
    SortedMap<String, Double> figures = new TreeMap<>(peaks);
    figures.put("work-millis-mean", attribution.totals().getAverage() / 1e6);
    figures.put("work-millis-max", attribution.totals().getMax() / 1e6);
    if (outages > 0) {
      figures.put("detected-percent", 100.0 * (outages - undetected.cardinality()) / outages);
      if (undetected.isEmpty()) {
        figures.put("detection-seconds", (double) (detectedNanos - beganNanos) / SECOND);
      }
    }
    return figures;
  }
}
