package io.weft.simulator.fleet;

import io.weft.simulator.fleet.FrameWays.Broken;
import io.weft.simulator.fleet.FrameWays.Way;
import java.util.ArrayList;
import java.util.List;

/**
 * INV-SEC-3: no frame is lost when tunnel keys are replaced. From the moment that a host is told to
 * do it, a frame is sent along some of its ways after every plan that a kernel at either end has
 * taken in, so that a way is not shut between one and the next.
 */
final class RotationMonitor {
  /** New keys are agreed on, and the old ones drained, within this time. */
  private static final long ROTATING_NANOS = 20_000_000_000L;

  /** So many ways a host: all keys are replaced alike. */
  private static final int MOST_WAYS = 4;

  /** A way between two processes: what happens when one ends is another judge's. */
  private record Watched(Way way, long fromLife, long toLife, long untilNanos) {
    boolean isOfOurs(long now) {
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
    if (!isSettled(host)) {
      return;
    }
    int found = 0;
    for (FleetHost other : fleet.hosts()) {
      if (other != host && other.running() && isSettled(other) && found < MOST_WAYS) {
        found += remember(host, other) + remember(other, host);
      }
    }
  }

  /** Who has started again lets go in time of what its former self had told the kernel. */
  private boolean isSettled(FleetHost host) {
    long restarted = ways.restartedNanos(host);
    return restarted < 0 || fleet.world().nowNanos() - restarted > FrameMonitor.SETTLED_NANOS;
  }

  /** A host was taken out by its operator, and may come back at once: its ways end. */
  void removed(String shortId) {
    watched.removeIf(w -> w.way().touches(shortId));
  }

  private int remember(FleetHost from, FleetHost to) {
    var open = ways.open(from, to);
    long until = fleet.world().nowNanos() + ROTATING_NANOS;
    open.ifPresent(way -> watched.add(new Watched(way, from.life(), to.life(), until)));
    return open.isPresent() ? 1 : 0;
  }

  /** A host's kernel has changed. */
  void changed(FleetHost host) {
    if (watched.isEmpty()) {
      return;
    }
    long now = fleet.world().nowNanos();
    watched.removeIf(w -> !w.isOfOurs(now) || !ways.stands(w.way()));
    for (Watched each : List.copyOf(watched)) {
      Way way = each.way();
      Broken broken = way.touches(host) ? ways.broken(way, "INV-SEC-3") : null;
      if (broken != null) {
        watched.remove(each);
        fleet
            .findings()
            .violated(
                broken.invariant(),
                way.from(),
                "a frame to host %d was lost during tunnel key rotation: %s"
                    .formatted(way.to().number, broken.where()));
      }
    }
  }
}
