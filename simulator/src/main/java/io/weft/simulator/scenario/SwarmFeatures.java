package io.weft.simulator.scenario;

import io.weft.simulator.world.RandomStreams;
import io.weft.vxlan.desired.Frontend;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Adds services, policies, resolvers and subnet routes to one network of half the random scenarios.
 */
final class SwarmFeatures {
  private static final long SECOND = 1_000;
  private static final List<String> APPS = List.of("web", "db", "job");
  private static final List<String> PORTS = List.of("tcp/80", "tcp/5000-6000", "udp/53", "icmp");
  private static final String LAN = "192.0.2.0/24";

  /**
   * No long fault is added if the time bound exceeds this, since it would cost more than the rest
   * of the run.
   */
  private static final long MAX_BOUND_MILLIS = 60 * SECOND;

  private final Draw draw;
  private final Scenario base;
  private final List<Integer> hosts;
  private final Work.CreateNetwork network;
  private final List<Work> work;

  private SwarmFeatures(Scenario base, Draw draw) {
    this.base = base;
    this.draw = draw;
    hosts = base.hosts().stream().map(ScenarioHost::number).toList();
    work = new ArrayList<>(base.workload());
    List<Work.CreateNetwork> networks = base.steps(Work.CreateNetwork.class);
    // Only reserved addresses are reused within a run.
    network =
        networks.stream().filter(n -> n.reserve() != null).findFirst().orElse(networks.getFirst());
  }

  static Scenario addTo(Scenario base) {
    Draw draw = new Draw(new RandomStreams(base.seed()).stream("swarm-features", -1));
    return draw.chance(0.5) ? new SwarmFeatures(base, draw).scenario() : base;
  }

  private Scenario scenario() {
    endpoints();
    if (draw.chance(0.6)) {
      draw.some(APPS, draw.whole(1, 2)).forEach(this::service);
    }
    if (draw.chance(0.7)) {
      draw.some(APPS, draw.whole(1, 2)).forEach(this::policy);
    }
    if (draw.chance(0.5)) {
      routes();
    }
    work.sort(Comparator.comparingLong(Work::atMillis));
    Scenario scenario = base.withWorkload(work);
    return draw.chance(0.3) ? withLongFault(scenario) : scenario;
  }

  private void endpoints() {
    work.removeIf(w ->
        w instanceof Work.Attach a && a.network().equals(network.name()) && a.hosts().isEmpty());
    for (String app : APPS) {
      work.add(
          new Work.Attach(
              network.atMillis() + SECOND,
              network.name(),
              1,
              app.equals("job") ? List.of() : someHosts(),
              labels(app),
              draw.chance(0.5)));
    }
  }

  private void service(String app) {
    long at = early();
    work.add(createService(at, app, app));
    if (draw.chance(0.7)) {
      long from = after(at);
      work.add(new FeatureWork.FailBackends(from, after(from), network.name(), someHosts()));
    }
    if (draw.chance(0.2)) {
      long removed = after(at);
      work.add(new FeatureWork.RemoveService(removed, app, network.name()));
      work.add(createService(after(removed), app, draw.one(APPS)));
    }
  }

  private Work createService(long at, String name, String app) {
    return new Work.CreateService(
        at,
        name,
        network.name(),
        labels(app),
        new Work.Balancing(
            draw.one(List.of(Frontend.Algorithm.values())).label(),
            draw.one(List.of(500L, 2 * SECOND, 5 * SECOND)),
            draw.whole(1, 3),
            draw.one(List.of(0L, 10 * SECOND, 600 * SECOND))));
  }

  private void policy(String name) {
    long at = early();
    for (int versions = draw.whole(1, 3); versions > 0; versions--) {
      boolean egress = draw.chance(0.4);
      work.add(
          new FeatureWork.ApplyPolicy(
              at,
              name,
              network.name(),
              selector(),
              egress && draw.chance(0.5) ? null : rules(),
              egress ? rules() : null));
      at = after(at);
    }
    if (draw.chance(0.2)) {
      work.add(new FeatureWork.RemovePolicy(at, name, network.name()));
    }
  }

  private List<FeatureWork.Rule> rules() {
    return IntStream.range(0, draw.whole(0, 3)).mapToObj(_ -> rule()).toList();
  }

  private FeatureWork.Rule rule() {
    List<String> ports = draw.some(PORTS, draw.whole(0, 2));
    if (draw.chance(0.75)) {
      return new FeatureWork.Rule(selector(), null, ports);
    }
    return new FeatureWork.Rule(
        null, draw.chance(0.7) ? network.subnet().replaceFirst("/.*", "/24") : null, ports);
  }

  private void routes() {
    long at = early();
    for (int host : someHosts()) {
      work.add(
          new FeatureWork.AdvertiseRoute(
              at, network.name(), LAN, List.of(host), draw.one(List.of(10, 100))));
      if (draw.chance(0.2)) {
        work.add(new FeatureWork.WithdrawRoute(after(at), network.name(), LAN, List.of(host)));
      }
    }
  }

  /**
   * Adds a fault that outlasts the features' time bound. Other random faults end sooner, so only
   * this one requires a failover.
   */
  private Scenario withLongFault(Scenario scenario) {
    long bound = Invariants.featureBoundMillis(scenario.expect());
    if (bound > MAX_BOUND_MILLIS) {
      return scenario;
    }
    long at = Math.max(scenario.endMillis(), scenario.lastFaultEndMillis() + bound);
    long length = bound + 6 * SECOND;
    List<Integer> order = draw.shuffled(hosts);
    int split = draw.whole(1, order.size() - 1);
    List<FaultSpec> faults = new ArrayList<>(scenario.faults());
    faults.add(
        draw.chance(0.4)
            ? new FaultSpec(
                at, length, order.subList(0, 1), new Effect.Crash(draw.chance(0.5), false))
            : new FaultSpec(
                at,
                length,
                new Effect.Partition(
                    List.of(
                        order.subList(0, split),
                        order.subList(split - draw.whole(0, 1), order.size())),
                    false)));
    return scenario.lasting(at + length).withFaults(faults);
  }

  private List<Integer> someHosts() {
    return draw.some(hosts, draw.whole(1, Math.min(3, hosts.size())));
  }

  private SortedMap<String, String> selector() {
    return draw.chance(0.2) ? new TreeMap<>() : labels(draw.one(APPS));
  }

  private static SortedMap<String, String> labels(String app) {
    return new TreeMap<>(Map.of("app", app));
  }

  private long early() {
    return network.atMillis() + draw.stepped(500, 8 * SECOND, 100);
  }

  private long after(long millis) {
    return draw.stepped(millis, base.durationMillis(), 100);
  }
}
