package io.weft.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.weft.linux.ip.IpAddress;
import io.weft.node.events.EventLog;
import io.weft.overlay.tunnelhealth.PathState;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.overlay.tunnelhealth.SelectedPath;
import io.weft.overlay.tunnelhealth.WatchedPeer;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.driver.TunnelStats;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Prometheus metrics of the tunnels: per peer up to {@link #MAX_PEERS}, and aggregated for the
 * rest. Safe for use by several threads.
 */
public final class TunnelMetrics {
  /** Limits the per-peer metrics to about a thousand lines. */
  static final int MAX_PEERS = 64;

  private static final String RTT = "weft.tunnel.rtt";
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Duration[] RTT_BOUNDS =
      java.util.stream.LongStream.of(
              250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 1_000_000)
          .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
          .toArray(Duration[]::new);
  private static final List<Traffic> COUNTERS =
      List.of(
          new Traffic(
              "weft.tunnel.tx.packets", "packets sent through the tunnel", TunnelStats::txPackets),
          new Traffic(
              "weft.tunnel.rx.packets",
              "packets received through the tunnel",
              TunnelStats::rxPackets),
          new Traffic(
              "weft.tunnel.tx.bytes", "bytes sent through the tunnel", TunnelStats::txBytes),
          new Traffic(
              "weft.tunnel.rx.bytes", "bytes received through the tunnel", TunnelStats::rxBytes));

  private record Traffic(String name, String help, ToLongFunction<TunnelStats> value) {}

  private record Read(long atNanos, List<TunnelStats> tunnels) {}

  private record Known(Timer rtt, List<Meter> all) {}

  private final MeterRegistry registry;
  private final DataPlane plane;
  private final Map<InetAddress, Known> peers = new HashMap<>();
  private final Timer othersRtt;
  private volatile Read last;

  public TunnelMetrics(MeterRegistry registry, DataPlane plane, EventLog events) {
    this.registry = registry;
    this.plane = plane;
    last = new Read(System.nanoTime() - FRESH_NANOS, List.of());
    Tags others = tags("others", "");
    othersRtt = rtt(others);
    for (Traffic counter : COUNTERS) {
      TrafficTotal total = new TrafficTotal();
      FunctionCounter.builder(counter.name(), this, m -> m.ofOthers(counter.value(), total))
          .description(counter.help())
          .tags(others)
          .register(registry);
    }
    for (String cause : plane.drops().keySet()) {
      FunctionCounter.builder("weft.tunnel.drops", plane, p -> p.drops().getOrDefault(cause, 0L))
          .description("packets dropped by the data plane")
          .tag("cause", cause)
          .register(registry);
    }
    FunctionCounter.builder("weft.tunnel.rekeys", events, log -> log.count("key-rotated"))
        .description("completed tunnel rekeys")
        .register(registry);
  }

  /** Counts the tunnels by state and by path. */
  public void states(Supplier<List<PathStatus>> statuses) {
    for (PathState state : PathState.values()) {
      Gauge.builder(
              "weft.tunnels",
              () -> statuses.get().stream().filter(path -> path.state() == state).count())
          .description("tunnels in each state")
          .tag("state", state.label())
          .register(registry);
    }
    for (String kind : SelectedPath.KINDS) {
      Gauge.builder(
              "weft.tunnel.paths",
              () ->
                  statuses.get().stream().filter(s -> s.peer().path().kind().equals(kind)).count())
          .description("tunnels on each kind of path")
          .tag("path", kind)
          .register(registry);
    }
  }

  private static Tags tags(String peer, String address) {
    return Tags.of("peer", peer, "address", address);
  }

  private Timer rtt(Tags tags) {
    return Timer.builder(RTT)
        .description("round-trip time of tunnel probes")
        .serviceLevelObjectives(RTT_BOUNDS)
        .tags(tags)
        .register(registry);
  }

  /** Sets the peers that currently have tunnels. */
  public synchronized void peers(List<WatchedPeer> all) {
    Set<InetAddress> present = new HashSet<>();
    all.forEach(peer -> present.add(peer.address()));
    peers
        .entrySet()
        .removeIf(known -> {
          boolean gone = !present.contains(known.getKey());
          if (gone) {
            known.getValue().all().forEach(registry::remove);
          }
          return gone;
        });
    for (WatchedPeer peer : all) {
      if (peers.size() >= MAX_PEERS) {
        return;
      }
      peers.computeIfAbsent(peer.address(), address -> meters(peer));
    }
  }

  private Known meters(WatchedPeer peer) {
    InetAddress address = peer.address();
    Tags tags = tags(peer.name(), IpAddress.of(peer.path().home()).toString());
    List<Meter> all = new ArrayList<>();
    Timer rtt = rtt(tags);
    all.add(rtt);
    COUNTERS.forEach(counter ->
        all.add(
            FunctionCounter.builder(counter.name(), this, m -> m.of(address, counter.value()))
                .description(counter.help())
                .tags(tags)
                .register(registry)));
    return new Known(rtt, all);
  }

  public void measured(WatchedPeer peer, long rttNanos) {
    Known known;
    synchronized (this) {
      known = peers.get(peer.address());
    }
    (known == null ? othersRtt : known.rtt()).record(rttNanos, TimeUnit.NANOSECONDS);
  }

  private double of(InetAddress peer, ToLongFunction<TunnelStats> value) {
    return read().stream().filter(t -> t.peer().equals(peer)).mapToLong(value).sum();
  }

  private double ofOthers(ToLongFunction<TunnelStats> value, TrafficTotal total) {
    Set<InetAddress> known;
    synchronized (this) {
      known = Set.copyOf(peers.keySet());
    }
    synchronized (total) { // an older reading after a newer one would look like a reset
      Map<InetAddress, Long> counts = new HashMap<>();
      read().forEach(tunnel -> counts.put(tunnel.peer(), value.applyAsLong(tunnel)));
      return total.update(counts, known);
    }
  }

  /** Reads the tunnels' statistics once for all series of a scrape. */
  private List<TunnelStats> read() {
    Read read = last;
    if (System.nanoTime() - read.atNanos() >= FRESH_NANOS) {
      read = new Read(System.nanoTime(), plane.tunnels());
      last = read;
    }
    return read.tunnels();
  }
}
