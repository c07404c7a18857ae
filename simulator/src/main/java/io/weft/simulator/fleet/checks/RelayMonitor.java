package io.weft.simulator.fleet.checks;

import io.weft.simulator.checker.Exemption;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.PacketWalk;
import io.weft.simulator.fleet.model.RelayGraph;
import io.weft.simulator.fleet.model.UnderlayWalk;
import io.weft.simulator.network.Addressing;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.vxlan.desired.RelayEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * INV-NET-6: while the topology stays the same, hosts connected through willing relays exchange
 * frames. Also follows each relay entry to find loops (INV-NET-7).
 */
final class RelayMonitor {
  /** Checks begin this long after the last fault began or ended. */
  private static final long SETTLE_MILLIS = 20_000;

  private static final long INTERVAL_MILLIS = 1_000;

  /** A new endpoint or an on-demand tunnel may fail a few checks in a row. */
  private static final int MAX_FAILURES = 10;

  private static final int MAX_PAIRS = 128;

  private record Pair(FleetHost from, FleetHost to) {}

  private final Fleet fleet;
  private final FrameWays ways;
  private final RelayGraph graph;
  private final PacketWalk frames;
  private final UnderlayWalk packets;
  private Map<Pair, Integer> failures = Map.of();
  private final Map<Pair, FrameWatch> watches = new LinkedHashMap<>();
  private final RandomGenerator random;
  private List<FleetHost> sampledMembers = List.of();
  private List<Pair> sample = List.of();
  private long dueMillis = SETTLE_MILLIS;

  RelayMonitor(Fleet fleet, FrameWays ways) {
    this.fleet = fleet;
    this.ways = ways;
    random = fleet.world().random().stream("relay-pairs", 0);
    graph = new RelayGraph(fleet);
    frames = new PacketWalk(fleet);
    packets = new UnderlayWalk(fleet, false);
  }

  void checkLoops(FleetHost relay) {
    for (RelayEntry entry : relay.kernel().paths().relays()) {
      fleet.findings().exercised("INV-NET-7");
      packets.follow(relay, entry.to(), entry.spi(), 0);
    }
  }

  void look() {
    long nowMillis = fleet.world().nowNanos() / 1_000_000;
    if (nowMillis < dueMillis) {
      return;
    }
    dueMillis = nowMillis + INTERVAL_MILLIS;
    fleet.hosts().forEach(this::checkLoops);
    Map<Pair, Integer> before = failures;
    failures = new LinkedHashMap<>();
    if (fleet.disruptions().planned().stream().allMatch(fault -> isSettled(fault, nowMillis))) {
      connectedPairs().forEach(pair -> check(pair, before.getOrDefault(pair, 0)));
    } else {
      sampledMembers = List.of();
      sample = List.of();
      watches.clear();
    }
  }

  private boolean isSettled(FaultSpec fault, long nowMillis) {
    long endMillis = fleet.scenario().endMillis(fault);
    long settleMillis = SETTLE_MILLIS + fleet.bounds().relayMillis();
    boolean steady =
        switch (fault.kind()) {
          case PARTITION, ISOLATE, RING, BLOCK, CRASH -> true;
          default -> false;
        };
    return nowMillis < fault.atMillis()
        || nowMillis >= endMillis + settleMillis
        || (steady && nowMillis >= fault.atMillis() + settleMillis && nowMillis < endMillis);
  }

  private List<Pair> connectedPairs() {
    List<FleetHost> members = fleet.running().stream().filter(ways::isMember).toList();

    if (!members.equals(sampledMembers)) {
      sampledMembers = members;
      watches.clear();
      sample = sample(members);
    }
    return sample;
  }

  private List<Pair> sample(List<FleetHost> members) {
    List<Pair> pairs = new ArrayList<>();
    for (FleetHost from : members) {
      members.stream()
          .filter(to -> graph.obstructed(from, to))
          .forEach(to -> pairs.add(new Pair(from, to)));
    }
    Collections.shuffle(pairs, random);
    Map<FleetHost, Set<FleetHost>> reachable = new LinkedHashMap<>();
    Map<FleetHost, FleetHost> components = graph.components(members);
    return pairs.stream()
        .filter(pair -> components.get(pair.from()) == components.get(pair.to()))
        .filter(pair ->
            reachable
                .computeIfAbsent(pair.from(), from -> graph.reachable(from, members))
                .contains(pair.to()))
        .limit(MAX_PAIRS)
        .toList();
  }

  private void check(Pair pair, int failed) {
    FrameWays.Way way = ways.between(pair.from(), pair.to()).filter(ways::hasEnds).orElse(null);
    watches.computeIfPresent(pair, (_, known) -> known.way().equals(way) ? known : null);
    if (way == null) {
      return;
    }
    FrameWatch watch =
        watches.computeIfAbsent(pair, _ -> FrameWatch.open(fleet, ways, way, false).orElse(null));
    if (watch != null) {
      watch.check("INV-NET-6", "although a route exists");
    }
    switch (frames.walk(way.from(), way.sender(), way.receiver())) {
      case PacketWalk.Delivered delivered -> mark(pair, delivered.packet().route());
      case PacketWalk.InClear clear ->
          fleet.findings().violated("INV-SEC-1", pair.from(), clear.where());
      case PacketWalk.Lost _ when failed < MAX_FAILURES -> {
        failures.put(pair, failed + 1);
        if (watch == null) {
          fleet.findings().exempt(Exemption.ROUTE_SETUP, "INV-NET-6");
        }
      }
      case PacketWalk.Lost lost ->
          fleet
              .findings()
              .violated(
                  "INV-NET-6",
                  pair.from(),
                  "no frame reaches host %d, although a route exists: %s"
                      .formatted(pair.to().number, lost.where()));
    }
  }

  private void mark(Pair pair, UnderlayWalk.Arrived route) {
    fleet.observer().routed(fleet.world().nowNanos(), pair.from().number, pair.to().number);
    Addressing addressing = fleet.fabric().addressing();
    if (route.overLink()) {
      fleet.findings().mark("frame-over-link");
    }
    if (!route.relays().isEmpty()) {
      fleet.findings().mark(route.relays().size() == 1 ? "frame-relayed" : "frame-multi-hop");
    } else if (!addressing.canDial(pair.from().number, pair.to().number)
        && !addressing.canDial(pair.to().number, pair.from().number)) {
      fleet.findings().mark("hole-punched");
    }
  }
}
