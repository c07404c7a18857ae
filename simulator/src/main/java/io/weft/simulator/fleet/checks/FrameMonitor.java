package io.weft.simulator.fleet.checks;

import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * INV-NET-4: frames keep flowing while an agent is down or restarting. Samples paths to and from a
 * stopped host, and checks them until shortly after its restart.
 */
final class FrameMonitor {
  /** Time for a restarted agent to reconnect. */
  private static final long STARTING_NANOS = 10_000_000_000L;

  /** Checks end if the agent stays down this long. */
  private static final long MAX_DOWNTIME_NANOS = 60_000_000_000L;

  /** A sample suffices, since a host's paths all have similar kernel state. */
  private static final int MAX_PATHS = 6;

  private record Watched(FrameWatch frames, FleetHost stopped) {}

  private final Fleet fleet;
  private final FrameWays ways;
  private final List<Watched> watched = new ArrayList<>();

  /** The end of the checks, by stopped host. */
  private final Map<Integer, Long> untilNanos = new TreeMap<>();

  FrameMonitor(Fleet fleet, FrameWays ways) {
    this.fleet = fleet;
    this.ways = ways;
  }

  /** The agent exited, leaving the kernel intact. */
  void stopped(FleetHost host) {
    watched.removeIf(way -> way.stopped() == host);
    untilNanos.put(host.number, fleet.world().nowNanos() + MAX_DOWNTIME_NANOS);
    int found = 0;
    for (FleetHost other : fleet.hosts()) {
      if (other != host && found < MAX_PATHS && watch(host, other, host)) {
        found += watch(other, host, host) ? 2 : 1;
      }
    }
  }

  private boolean watch(FleetHost from, FleetHost to, FleetHost stopped) {
    var open = ways.inUse(from, to).flatMap(way -> FrameWatch.open(fleet, ways, way, true));
    open.ifPresent(frames -> watched.add(new Watched(frames, stopped)));
    return open.isPresent();
  }

  void started(FleetHost host) {
    untilNanos.put(host.number, fleet.world().nowNanos() + STARTING_NANOS);
  }

  /** Stops checking a removed host, even if it rejoins immediately. */
  void removed(String shortId) {
    watched.removeIf(w -> w.frames().way().touches(shortId));
  }

  /** Sends a frame along each watched path. */
  void look() {
    long now = fleet.world().nowNanos();
    watched.removeIf(w ->
        untilNanos.getOrDefault(w.stopped().number, 0L) < now
            || ways.hasEnded(w.frames().way(), "INV-NET-4"));
    watched.forEach(w ->
        w.frames().check("INV-NET-4", "since the agent of host " + w.stopped().number + " exited"));
  }
}
