package io.weft.simulator.scenario;

import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;

/** The directed paths that a fault cuts, for the simulator and the lab alike. */
public final class Cuts {
  private Cuts() {}

  /** Tests a sender and a different receiver, by number. */
  public static BiPredicate<Integer, Integer> of(FaultSpec fault, List<ScenarioHost> hosts) {
    List<List<Integer>> groups = fault.effect().groups();
    return switch (fault.effect()) {
      case Effect.Partition partition when partition.oneWay() ->
          (from, to) -> groups.getFirst().contains(from) && !groups.getFirst().contains(to);
      case Effect.Partition _, Effect.Flap _ -> apart(groups);
      case Effect.Isolate _ ->
          (from, to) -> fault.hosts().contains(from) || fault.hosts().contains(to);
      case Effect.Block _ -> between(groups.getFirst(), groups.getLast());
      case Effect.Ring _ -> ring(hosts.stream().map(ScenarioHost::number).toList());
      default -> (_, _) -> false;
    };
  }

  private static BiPredicate<Integer, Integer> apart(List<List<Integer>> groups) {
    List<Set<Integer>> sides = groups.stream().map(Set::copyOf).toList();
    return (from, to) -> sides.stream().noneMatch(g -> g.contains(from) && g.contains(to));
  }

  private static BiPredicate<Integer, Integer> between(List<Integer> a, List<Integer> b) {
    return (from, to) ->
        (a.contains(from) && b.contains(to)) || (b.contains(from) && a.contains(to));
  }

  /**
   * A ring in which each host reaches only its nearest neighbours, with which it forms a bare
   * majority.
   */
  private static BiPredicate<Integer, Integer> ring(List<Integer> places) {
    int count = places.size();
    int reach = Math.max(1, (count / 2 + 1) / 2);
    return (from, to) -> {
      int distance = Math.abs(places.indexOf(from) - places.indexOf(to));
      return Math.min(distance, count - distance) > reach;
    };
  }
}
