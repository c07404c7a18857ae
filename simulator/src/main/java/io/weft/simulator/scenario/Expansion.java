package io.weft.simulator.scenario;

import io.weft.simulator.world.RandomStreams;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Expands a scenario's random fault entries. */
final class Expansion {
  /** The most faults that one random entry generates. */
  private static final int MAX_DRAWN = 10_000;

  private static final long SECOND = 1_000;
  private static final long SHORTEST_MILLIS = 500;
  private static final long LONGEST_MILLIS = 30 * SECOND;

  /** A host that left rejoins within this time. */
  private static final long LONGEST_AWAY_MILLIS = 20 * SECOND;

  private static final long STEP_MILLIS = 100;
  private static final int PERCENT = 100;

  /** Disjoint from the initial addresses. */
  private static final String ADDRESS_PREFIX = "10.0.200.";

  private static final int MAX_ADDRESSES = 250;

  private final Draw draw;
  private final Effect.Random entry;
  private final long untilMillis;
  private final List<Integer> hosts;

  /**
   * The hosts that may leave or lose their disk, while a majority of three voters keeps its log.
   */
  private final List<Integer> expendable;

  private final List<FaultSpec> drawn = new ArrayList<>();

  /** The hosts whose address or identity may have changed. */
  private final SortedSet<Integer> moved;

  private int addresses;

  private Expansion(Draw draw, Effect.Random entry, long untilMillis, List<Integer> hosts) {
    this.draw = draw;
    this.entry = entry;
    this.untilMillis = untilMillis;
    this.hosts = hosts;
    this.expendable = hosts.size() < 3 ? List.of() : List.of(draw.one(hosts));
    this.moved = new TreeSet<>(expendable);
  }

  /** Expands a scenario to concrete faults only; a pure function of scenario and seed. */
  static Scenario of(Scenario scenario, long seed) {
    List<FaultSpec> faults = new ArrayList<>();
    List<Integer> hosts = scenario.hosts().stream().map(ScenarioHost::number).toList();
    RandomStreams streams = new RandomStreams(seed);
    int index = 0;
    boolean any = false;
    for (FaultSpec fault : scenario.faults()) {
      if (fault.effect() instanceof Effect.Random entry) {
        any = true;
        // A separate stream keeps each entry independent of the others.
        Draw draw = new Draw(streams.stream("scenario-faults", index++));
        faults.addAll(new Expansion(draw, entry, fault.endMillis(), hosts).draw(fault.atMillis()));
      } else {
        faults.add(fault);
      }
    }
    if (!any) {
      return scenario;
    }
    faults.sort(Comparator.comparingLong(FaultSpec::atMillis));
    return scenario.withFaults(faults);
  }

  private List<FaultSpec> draw(long fromMillis) {
    long at = fromMillis;
    List<RandomKind> kinds = possible();
    while (!kinds.isEmpty() && drawn.size() < MAX_DRAWN) {
      fault(draw.one(kinds), at, duration(at, LONGEST_MILLIS));
      // 0.5 to 1.5 times the interval.
      at += Math.max(1, entry.everyMillis() / 2 + draw.stepped(0, entry.everyMillis(), 1));
      if (at + SHORTEST_MILLIS > untilMillis) {
        break;
      }
    }
    return drawn;
  }

  private List<RandomKind> possible() {
    return entry.kinds().stream()
        .filter(kind ->
            switch (kind) {
              case LEAVE, WIPE, CORRUPT_FILE -> !expendable.isEmpty();
              case PARTITION, ONE_WAY, FLAP, BLOCK, SWIZZLE, ISOLATE -> hosts.size() >= 2;
              case BRIDGE, RING -> hosts.size() >= 3;
              case LOSS, DUPLICATE, REORDER, DELAY, CRASH, PAUSE, CLOCK_JUMP -> true;
              case CLOCK_DRIFT, SLOW_DISK, FULL_DISK, UPGRADE, ADDRESS -> true;
            })
        .toList();
  }

  /** Draws a duration that ends within the entry's window. */
  private long duration(long at, long longest) {
    long most = Math.min(longest, untilMillis - at);
    return most <= SHORTEST_MILLIS
        ? Math.max(1, most)
        : draw.stepped(SHORTEST_MILLIS, most, STEP_MILLIS);
  }

  private void fault(RandomKind kind, long at, long duration) {
    switch (kind) {
      case PARTITION -> add(at, duration, List.of(), new Effect.Partition(halves(0), false));
      case BRIDGE -> add(at, duration, List.of(), new Effect.Partition(halves(1), false));
      case ONE_WAY -> add(at, duration, List.of(), new Effect.Partition(halves(0), true));
      case RING -> add(at, duration, List.of(), new Effect.Ring());
      case ISOLATE -> add(at, duration, few(), new Effect.Isolate());
      case SWIZZLE -> swizzle(at, duration);
      case FLAP -> {
        List<List<Integer>> groups = halves(0);
        long period = draw.stepped(SHORTEST_MILLIS, 8 * SECOND, STEP_MILLIS);
        add(at, duration, List.of(), new Effect.Flap(groups, period));
      }
      case LOSS -> add(at, duration, few(), new Effect.Loss(rate(5, 80)));
      case DUPLICATE -> add(at, duration, few(), new Effect.Duplicate(rate(5, 60)));
      case REORDER -> add(at, duration, few(), new Effect.Reorder(rate(5, 60)));
      case DELAY -> add(at, duration, few(), new Effect.Delay(draw.stepped(20, 2 * SECOND, 10)));
      case BLOCK -> {
        Effect block = new Effect.Block(halves(0), draw.chance(0.5) ? Protocol.UDP : Protocol.TCP);
        add(at, duration, List.of(), block);
      }
      case CRASH -> {
        boolean lose = draw.chance(0.5);
        boolean torn = lose && draw.chance(0.5);
        boolean permanent = !expendable.isEmpty() && draw.chance(0.1);
        Effect crash = new Effect.Crash(lose, torn);
        add(at, permanent ? 0 : duration, permanent ? expendable : few(), crash);
      }
      case PAUSE -> add(at, duration, few(), new Effect.Pause());
      case CLOCK_JUMP -> {
        long by = draw.stepped(-120 * SECOND, 120 * SECOND, SECOND);
        add(at, 0, few(), new Effect.ClockJump(by));
      }
      case CLOCK_DRIFT -> {
        double rate = draw.whole(95, 105) / (double) PERCENT;
        add(at, duration, few(), new Effect.ClockDrift(rate));
      }
      case SLOW_DISK -> add(at, duration, few(), new Effect.SlowDisk(draw.whole(2, 100)));
      case FULL_DISK -> add(at, duration, few(), new Effect.FullDisk());
      case CORRUPT_FILE -> {
        String file = draw.one(FaultParser.FILES);
        add(at, 0, expendable, new Effect.CorruptFile(file, draw.whole(1, 16)));
      }
      case LEAVE -> {
        add(at, 0, expendable, new Effect.Leave());
        add(at + duration(at, LONGEST_AWAY_MILLIS), 0, expendable, new Effect.Join());
      }
      case WIPE -> add(at, 0, expendable, new Effect.Wipe());
      case UPGRADE -> add(at, 0, upgraded(), new Effect.Upgrade(otherConfig()));
      case ADDRESS -> address(at);
    }
  }

  private void add(long at, long duration, List<Integer> targets, Effect effect) {
    drawn.add(new FaultSpec(at, duration, targets, effect));
  }

  /** Two groups with {@code shared} hosts in common. */
  private List<List<Integer>> halves(int shared) {
    List<Integer> order = draw.shuffled(hosts);
    int cut = draw.whole(1, hosts.size() - 1 - shared);
    List<Integer> first = new ArrayList<>(order.subList(0, cut + shared));
    List<Integer> second = new ArrayList<>(order.subList(cut, order.size()));
    Collections.sort(first);
    Collections.sort(second);
    return List.of(first, second);
  }

  /** At least one host, usually few. */
  private List<Integer> few() {
    int count = 1;
    while (count < hosts.size() && draw.chance(0.3)) {
      count++;
    }
    return draw.some(hosts, count);
  }

  private double rate(int leastPercent, int mostPercent) {
    return draw.whole(leastPercent, mostPercent) / (double) PERCENT;
  }

  private void swizzle(long at, long duration) {
    List<Integer> order = draw.shuffled(draw.some(hosts, draw.whole(1, hosts.size())));
    List<Integer> back = draw.shuffled(order);
    long step = Math.max(1, duration / (2L * order.size()));
    for (int i = 0; i < order.size(); i++) {
      long begin = at + i * step;
      long end = at + (order.size() + back.indexOf(order.get(i))) * step;
      add(begin, Math.max(1, end - begin), List.of(order.get(i)), new Effect.Isolate());
    }
  }

  private List<Integer> upgraded() {
    return draw.chance(0.5) ? hosts : few();
  }

  private SortedMap<String, String> otherConfig() {
    SortedMap<String, String> config = new TreeMap<>();
    config.put("gossip.gossipInterval", draw.one(List.of("100ms", "200ms", "300ms")));
    config.put("gossip.syncInterval", draw.one(List.of("5s", "10s", "15s")));
    return config;
  }

  private void address(long at) {
    int host = draw.one(hosts);
    // One host keeps its address, or partitioned hosts could never find each other again.
    boolean lastThatStayed = moved.size() >= hosts.size() - 1 && !moved.contains(host);
    if (addresses < MAX_ADDRESSES && !lastThatStayed) {
      // Addresses are not reused.
      addresses++;
      moved.add(host);
      add(at, 0, List.of(host), new Effect.Address(ADDRESS_PREFIX + addresses));
    }
  }
}
