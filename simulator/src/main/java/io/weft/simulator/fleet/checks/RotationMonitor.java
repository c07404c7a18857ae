package io.weft.simulator.fleet.checks;

import io.weft.overlay.agent.HostCore;
import io.weft.simulator.checker.Exemption;
import io.weft.simulator.fleet.checks.FrameWays.Way;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * INV-SEC-3: tunnel key rotation loses no frames. Sampled paths are checked after every plan
 * applied along them, which catches even brief gaps.
 */
final class RotationMonitor {
  /** Time to negotiate new keys and drain the old ones. */
  private static final long ROTATING_NANOS = 20_000_000_000L;

  /** A sample suffices, since all tunnels rotate the same way. */
  private static final int MAX_PATHS = 4;

  /** Valid only while both agents keep running; {@link FrameMonitor} covers restarts. */
  private record Watched(FrameWatch frames, long fromLife, long toLife, long untilNanos) {
    boolean isActive(long now) {
      Way way = frames.way();
      return now < untilNanos && way.from().life() == fromLife && way.to().life() == toLife;
    }
  }

  private final Fleet fleet;
  private final FrameWays ways;
  private final Containers containers;
  private final List<Watched> watched = new ArrayList<>();

  RotationMonitor(Fleet fleet, FrameWays ways, Containers containers) {
    this.fleet = fleet;
    this.containers = containers;
    this.ways = ways;
  }

  /** A host is about to replace the keys of all its tunnels. */
  void rotating(FleetHost host) {
    int found = 0;
    for (FleetHost other : fleet.hosts()) {
      if (other != host && other.running() && found < MAX_PATHS) {
        found += watch(host, other) + watch(other, host);
      }
    }
  }

  /** Stops checking a removed host, even if it rejoins immediately. */
  void removed(String shortId) {
    watched.removeIf(w -> w.frames().way().touches(shortId));
  }

  private int watch(FleetHost from, FleetHost to) {
    Way way = ways.inUse(from, to).orElse(null);
    if (way == null) {
      return 0;
    }
    if (mayUseAFormerEntry(way) && !isReceiverKnown(way)) {
      fleet.findings().exempt(Exemption.RECEIVER_UNKNOWN, "INV-SEC-3");
      return 0;
    }
    var open = FrameWatch.open(fleet, ways, way, true);
    long until = fleet.world().nowNanos() + ROTATING_NANOS;
    open.ifPresent(frames -> watched.add(new Watched(frames, from.life(), to.life(), until)));
    return open.isPresent() ? 1 : 0;
  }

  /**
   * Whether the receiver has reused an address so recently that frames may arrive only by the
   * forwarding entry of the former owner, which the sender's host is about to delete.
   */
  private boolean mayUseAFormerEntry(Way way) {
    return containers
        .byId(way.receiver().endpointId())
        .filter(receiver -> receiver.owners.size() > 1)
        .filter(receiver ->
            ways.exemptions().mayMissUpdate(way.from(), way.to(), receiver.attachedNanos))
        .isPresent();
  }

  /** Whether the sender's host has the receiver's record, which ends that exemption. */
  private static boolean isReceiverKnown(Way way) {
    HostCore core = way.from().core();
    return core != null
        && core.lastKnownEndpoints().getOrDefault(way.to().identity(), List.of()).stream()
            .anyMatch(endpoint -> endpoint.id().equals(way.receiver().endpointId()));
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
    watched.removeIf(w -> !w.isActive(now) || ways.hasEnded(w.frames().way(), "INV-SEC-3"));
    watched.stream()
        .map(Watched::frames)
        .filter(which)
        .forEach(frames -> frames.check("INV-SEC-3", "during tunnel key rotation"));
  }
}
