package io.weft.simulator.fleet;

import io.weft.gossip.MemberState;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.simulator.fleet.FrameWays.Broken;
import io.weft.simulator.fleet.FrameWays.Way;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * INV-NET-4: frames go on while a host's agent is away, and while it starts again. Whenever a
 * process ends, some of the ways that lead to and from its host are remembered, and frames are sent
 * along them until some time after its next start. A way ends with what it leads to, and with the
 * path below it.
 */
final class FrameMonitor {
  /** An agent that has started has met its peers within this time. */
  private static final long STARTING_NANOS = 10_000_000_000L;

  /**
   * An agent that has started again takes over what its former self had told the kernel, and gives
   * up a little later than this what leads to hosts of which neither gossip nor its disk tells it
   * (docs/internals/data-plane.md).
   */
  private static final long PATIENCE_NANOS = 40_000_000_000L;

  /** By then it has. */
  static final long SETTLED_NANOS = 50_000_000_000L;

  /** Nobody looks on for longer than this while it is away. */
  private static final long AWAY_NANOS = 60_000_000_000L;

  /** So many ways a host that stops: one has the same kernel state as the next. */
  private static final int MOST_WAYS = 6;

  /** A way to or from a host whose process has ended. */
  private record Watched(Way way, FleetHost stopped, long stoppedNanos) {}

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
    var open = ways.open(from, to);
    open.ifPresent(way -> watched.add(new Watched(way, stopped, fleet.world().nowNanos())));
    return open.isPresent();
  }

  /** Its next process begins. */
  void started(FleetHost host) {
    untilNanos.put(host.number, fleet.world().nowNanos() + STARTING_NANOS);
  }

  /** A host was taken out by its operator, and may come back at once: its ways end. */
  void removed(String shortId) {
    watched.removeIf(w -> w.way().touches(shortId));
  }

  /** Sends a frame along each way. */
  void look() {
    long now = fleet.world().nowNanos();
    watched.removeIf(
        w ->
            untilNanos.getOrDefault(w.stopped().number, 0L) < now
                || isGivenUp(w, now)
                || !ways.stands(w.way()));
    for (Watched each : List.copyOf(watched)) {
      Broken broken = ways.broken(each.way(), "INV-NET-4");
      if (broken != null) {
        watched.remove(each);
        fleet
            .findings()
            .violated(
                broken.invariant(),
                each.way().from(),
                "frames to host %d are lost since the agent of host %d exited: %s"
                    .formatted(each.way().to().number, each.stopped().number, broken.where()));
      }
    }
  }

  /** Whether the other end has started since, or just before, and does not know where it is. */
  private boolean isGivenUp(Watched watched, long now) {
    Way way = watched.way();
    FleetHost other = watched.stopped() == way.from() ? way.to() : way.from();
    long restarted = ways.restartedNanos(other);
    return restarted >= 0
        && now - restarted > PATIENCE_NANOS
        && watched.stoppedNanos() - restarted < SETTLED_NANOS
        && !knows(other, watched.stopped());
  }

  /** Of one that was installed anew it may know the former self too, and that this is gone. */
  private static boolean knows(FleetHost host, FleetHost other) {
    HostCore core = host.core();
    return core != null
        && !other.wasInstalledAnew()
        && host.holdsActive(other.identity())
        && Stream.concat(
                host.untoldPeers().stream(),
                core.members().stream()
                    .filter(member -> member.state() != MemberState.LEFT)
                    .map(member -> new KnownPeer(member.address(), member.id())))
            .anyMatch(new KnownPeer(other.address(), other.identity())::equals);
  }
}
