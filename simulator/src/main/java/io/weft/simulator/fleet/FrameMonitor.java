package io.weft.simulator.fleet;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * INV-NET-4: frames go on while a host's agent is away, and while it starts again. Whenever a
 * process ends, some of the ways that lead to and from its host are remembered, and frames are sent
 * along them until some time after its next start.
 */
final class FrameMonitor {
  /** An agent that has started has met its peers within this time. */
  private static final long STARTING_NANOS = 10_000_000_000L;

  /** Nobody looks on for longer than this while it is away. */
  private static final long AWAY_NANOS = 60_000_000_000L;

  /** So many ways a host that stops: one has the same kernel state as the next. */
  private static final int MOST_WAYS = 6;

  /** A way to or from a host whose process has ended. */
  private record Watched(FrameWatch frames, FleetHost stopped) {}

  private final Fleet fleet;
  private final FrameWays ways;
  private final List<Watched> watched = new ArrayList<>();

  /** By the host that stopped: until when its ways are looked at. */
  private final Map<Integer, Long> untilNanos = new TreeMap<>();

  FrameMonitor(Fleet fleet, FrameWays ways) {
    this.fleet = fleet;
    this.ways = ways;
  }

  /** The process is gone, and its kernel is as it was. */
  void stopped(FleetHost host) {
    watched.removeIf(way -> way.stopped() == host);
    untilNanos.put(host.number, fleet.world().nowNanos() + AWAY_NANOS);
    int found = 0;
    for (FleetHost other : fleet.hosts()) {
      if (other != host && found < MOST_WAYS && remember(host, other, host)) {
        found += remember(other, host, host) ? 2 : 1;
      }
    }
  }

  private boolean remember(FleetHost from, FleetHost to, FleetHost stopped) {
    var open = ways.inUse(from, to).flatMap(way -> FrameWatch.open(fleet, ways, way, true));
    open.ifPresent(frames -> watched.add(new Watched(frames, stopped)));
    return open.isPresent();
  }

  /** Its next process begins. */
  void started(FleetHost host) {
    untilNanos.put(host.number, fleet.world().nowNanos() + STARTING_NANOS);
  }

  /** A host was taken out by its operator, and may come back at once: its ways end. */
  void removed(String shortId) {
    watched.removeIf(w -> w.frames().way().touches(shortId));
  }

  /** Sends a frame along each way. */
  void look() {
    long now = fleet.world().nowNanos();
    watched.removeIf(
        w ->
            untilNanos.getOrDefault(w.stopped().number, 0L) < now
                || ways.hasEnded(w.frames().way(), "INV-NET-4"));
    watched.forEach(
        w ->
            w.frames()
                .check("INV-NET-4", "since the agent of host " + w.stopped().number + " exited"));
  }
}
