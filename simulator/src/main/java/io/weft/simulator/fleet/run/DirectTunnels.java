package io.weft.simulator.fleet.run;

import io.weft.simulator.fleet.checks.FrameWays;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.PacketWalk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends frames both ways between pairs of hosts that no fault of a {@link ScaleRun} separates.
 * Their tunnels are direct, so no loss is exempt, however busy the agents are.
 */
final class DirectTunnels {
  private final Fleet fleet;
  private final PacketWalk walk;
  private final List<FrameWays.Way> ways = new ArrayList<>();
  private long sent;
  private long lost;
  private @Nullable String firstLoss;

  /** Pairs each odd host with the next, if they share a network and will stay connected. */
  DirectTunnels(Fleet fleet, FrameWays finder, BiPredicate<Integer, Integer> stayConnected) {
    this.fleet = fleet;
    walk = new PacketWalk(fleet);
    for (int number = 1; number < fleet.hosts().size(); number += 2) {
      if (stayConnected.test(number, number + 1)) {
        FleetHost one = fleet.host(number);
        FleetHost other = fleet.host(number + 1);
        finder.between(one, other).ifPresent(ways::add);
        finder.between(other, one).ifPresent(ways::add);
      }
    }
  }

  /** Sends a frame each way, which opens the tunnels, and returns whether all arrived. */
  boolean open() {
    return ways.stream().filter(way -> !(send(way) instanceof PacketWalk.Delivered)).count() == 0;
  }

  /** Sends a frame each way, and counts those that are lost. */
  void check() {
    for (FrameWays.Way way : ways) {
      sent++;
      PacketWalk.End end = send(way);
      if (!(end instanceof PacketWalk.Delivered) && lost++ == 0) {
        firstLoss =
            "from host %d to host %d at %d ms: %s"
                .formatted(
                    way.from().number, way.to().number, fleet.world().nowNanos() / 1_000_000, end);
      }
    }
  }

  private PacketWalk.End send(FrameWays.Way way) {
    return walk.walk(way.from(), way.sender(), way.receiver());
  }

  long sent() {
    return sent;
  }

  long lost() {
    return lost;
  }

  @Nullable String firstLoss() {
    return firstLoss;
  }
}
