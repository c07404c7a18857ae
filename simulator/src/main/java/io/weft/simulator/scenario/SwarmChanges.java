package io.weft.simulator.scenario;

import io.weft.overlay.records.WeftLabels;
import io.weft.simulator.world.RandomStreams;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Adds an operator's changes to a random scenario: traffic splits, drains, custom DNS records,
 * bandwidth limits and declared routes. It has its own random stream, so a seed keeps its faults.
 */
final class SwarmChanges {
  private static final long SECOND = 1_000;
  private static final List<String> VERSIONS = List.of("stable", "canary");
  private static final List<String> NAMES = List.of("db.corp.example", "mail.corp.example");
  private static final List<String> ADDRESSES =
      List.of("203.0.113.1", "203.0.113.2", "203.0.113.3");
  private static final List<Long> RATES = List.of(0L, 500_000L, 10_000_000L, 1_000_000_000L);
  private static final String DECLARED_LAN = "198.51.100.0/24";

  private final Draw draw;
  private final Scenario base;
  private final long endMillis;
  private final Work.CreateNetwork network;
  private final List<Work> work;

  private SwarmChanges(Scenario base, long endMillis) {
    this.base = base;
    this.endMillis = endMillis;
    draw = new Draw(new RandomStreams(base.seed()).stream("swarm-changes", -1));
    work = new ArrayList<>(base.workload());
    network = draw.one(base.steps(Work.CreateNetwork.class));
  }

  /** Adds changes up to {@code endMillis}, so that they overlap the random faults. */
  static Scenario addTo(Scenario base, long endMillis) {
    return new SwarmChanges(base, endMillis).scenario();
  }

  private Scenario scenario() {
    for (Work.CreateService service : base.steps(Work.CreateService.class)) {
      if (service.atMillis() < endMillis && draw.chance(0.5)) {
        split(service);
      }
      if (service.atMillis() < endMillis && draw.chance(0.3)) {
        long at = draw.stepped(service.atMillis(), endMillis, 100);
        work.add(
            new FeatureWork.DrainBackends(
                at, service.name(), service.network(), hosts(service.network())));
      }
    }
    if (draw.chance(0.25)) {
      records();
    }
    if (draw.chance(0.25)) {
      limits();
    }
    if (draw.chance(0.15)) {
      routes();
    }
    work.sort(Comparator.comparingLong(Work::atMillis));
    return base.withWorkload(work);
  }

  /** The service's other backends lack the label, and a group may have no backend. */
  private void split(Work.CreateService service) {
    for (String version : draw.some(VERSIONS, draw.whole(1, 2))) {
      SortedMap<String, String> labels = new TreeMap<>(service.select());
      labels.put("version", version);
      attach(service.atMillis(), service.network(), labels, false);
    }
    for (long at : times(service.atMillis(), 3)) {
      int canary = draw.one(List.of(0, 10, 25, 50, 100));
      String split = "version=stable:%d,canary:%d".formatted(100 - canary, canary);
      work.add(new FeatureWork.SplitService(at, service.name(), service.network(), split));
    }
  }

  private void records() {
    attach(network.atMillis() + SECOND, network.name(), Map.of(), true);
    for (String name : draw.some(NAMES, draw.whole(1, 2))) {
      List<String> actions = List.of("add", "set", "apply");
      for (long at : times(network.atMillis(), 4)) {
        String action = draw.one(actions);
        int count = draw.whole(action.equals("remove") ? 0 : 1, 2);
        work.add(
            new FeatureWork.DnsRecord(
                at, network.name(), name, action, draw.some(ADDRESSES, count)));
        actions = FeatureWork.DnsRecord.ACTIONS;
      }
    }
  }

  private void limits() {
    Map<String, String> own =
        Map.of(draw.one(WeftLabels.BANDWIDTH), draw.one(List.of("2mbit", "unlimited")));
    attach(network.atMillis() + SECOND, network.name(), own, false);
    for (long at : times(network.atMillis(), 3)) {
      work.add(
          new FeatureWork.LimitBandwidth(at, network.name(), draw.one(RATES), draw.one(RATES)));
    }
  }

  /** Declares a route and prunes it in turns. A worker's route would need an approval. */
  private void routes() {
    List<Integer> admins =
        base.hosts().stream().filter(ScenarioHost::isAdmin).map(ScenarioHost::number).toList();
    List<Integer> routers = draw.some(admins, draw.whole(1, 2));
    boolean prune = false;
    for (long at : times(network.atMillis(), 3)) {
      work.add(new FeatureWork.DeclareRoute(at, network.name(), DECLARED_LAN, routers, prune));
      prune = !prune;
    }
  }

  private void attach(long at, String name, Map<String, String> labels, boolean dns) {
    work.add(new Work.Attach(at, name, 1, hosts(name), new TreeMap<>(labels), dns));
  }

  private List<Integer> hosts(String name) {
    List<Integer> allowed =
        base.hosts().stream().filter(host -> host.mayUse(name)).map(ScenarioHost::number).toList();
    return draw.some(allowed, draw.whole(1, 2));
  }

  /** One or more times in order. The first is early, so that later faults meet its effect. */
  private List<Long> times(long from, int most) {
    long first = Math.min(endMillis, from + draw.stepped(SECOND, 6 * SECOND, 100));
    return LongStream.range(0, draw.whole(1, most))
        .map(i -> i == 0 ? first : draw.stepped(first, endMillis, 100))
        .sorted()
        .boxed()
        .toList();
  }
}
