package io.weft.simulator.fleet;

import io.weft.simulator.fleet.FrameWays.Way;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * INV-SEC-3: no frame is lost when tunnel keys are replaced. From the moment that a host is told to
 * do it, a frame is sent along some of its ways after every plan that a kernel on the route has
 * taken in, so that a way is not shut between one and the next.
 */
final class RotationMonitor {
  /** New keys are agreed on, and the old ones drained, within this time. */
  private static final long ROTATING_NANOS = 20_000_000_000L;

  /** So many ways a host: all keys are replaced alike. */
  private static final int MOST_WAYS = 4;

  /** A way between two processes: what happens when one ends is another judge's. */
  private record Watched(FrameWatch frames, long fromLife, long toLife, long untilNanos) {
    boolean isOfOurs(long now) {
      Way way = frames.way();
      return now < untilNanos && way.from().life() == fromLife && way.to().life() == toLife;
    }
  }

  private final Fleet fleet;
  private final FrameWays ways;
  private final List<Watched> watched = new ArrayList<>();

  RotationMonitor(Fleet fleet, FrameWays ways) {
    this.fleet = fleet;
    this.ways = ways;
  }

  /** A host is about to replace the keys of all its tunnels. */
  void rotating(FleetHost host) {
    int found = 0;
    for (FleetHost other : fleet.hosts()) {
      if (other != host && other.running() && found < MOST_WAYS) {
        found += remember(host, other) + remember(other, host);
      }
    }
  }

  /** A host was taken out by its operator, and may come back at once: its ways end. */
  void removed(String shortId) {
    watched.removeIf(w -> w.frames().way().touches(shortId));
  }

  private int remember(FleetHost from, FleetHost to) {
    var open = ways.inUse(from, to).flatMap(way -> FrameWatch.open(fleet, ways, way, true));
    long until = fleet.world().nowNanos() + ROTATING_NANOS;
    open.ifPresent(frames -> watched.add(new Watched(frames, from.life(), to.life(), until)));
    return open.isPresent() ? 1 : 0;
  }

  /** A host's kernel has changed. */
  void changed(FleetHost host) {
    check(frames -> frames.passesThrough(host));
  }

  void look() {
    check(_ -> true);
  }

  private void check(Predicate<FrameWatch> which) {
    if (watched.isEmpty()) {
      return;
    }
    long now = fleet.world().nowNanos();
    watched.removeIf(w -> !w.isOfOurs(now) || ways.hasEnded(w.frames().way(), "INV-SEC-3"));
    watched.stream()
        .map(Watched::frames)
        .filter(which)
        .forEach(frames -> frames.check("INV-SEC-3", "during tunnel key rotation"));
  }
}
