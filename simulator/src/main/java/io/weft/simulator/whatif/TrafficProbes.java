package io.weft.simulator.whatif;

import io.weft.simulator.fleet.run.Rehearsal;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.scenario.Work;
import io.weft.simulator.world.RandomStreams;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Frames between hosts that share a network, and connections from those hosts to its services. */
final class TrafficProbes {
  /** Above this many hosts in a network, probing all pairs would open a full mesh of tunnels. */
  static final int MAX_UNSAMPLED = 32;

  private static final int SAMPLED_PEERS = 2;
  private static final int SAMPLED_CLIENTS = 8;

  /** A pair of hosts, or a service and one client host. */
  record Probe(List<Integer> hosts, String network, @Nullable String service) {}

  private final Rehearsal cluster;
  private final List<Probe> probes = new ArrayList<>();
  private final Set<Integer> relays = new TreeSet<>();
  private boolean sampled;

  TrafficProbes(SteadyState state, Rehearsal cluster) {
    this.cluster = cluster;
    Map<List<Integer>, Probe> pairs = new LinkedHashMap<>();
    for (Work.CreateNetwork network : state.scenario().steps(Work.CreateNetwork.class)) {
      List<Integer> hosts = new ArrayList<>(cluster.running());
      hosts.removeIf(host -> cluster.endpoints(host, network.name()) == 0);
      boolean large = hosts.size() > MAX_UNSAMPLED;
      if (large) {
        sampled = true;
        Collections.shuffle(hosts, new RandomStreams(state.scenario().seed()).stream("what-if", 0));
      }
      for (int i = 0; i < hosts.size(); i++) {
        for (int step = 1; step <= (large ? SAMPLED_PEERS : hosts.size() - 1); step++) {
          List<Integer> ends =
              Stream.of(hosts.get(i), hosts.get((i + step) % hosts.size())).sorted().toList();
          pairs.putIfAbsent(ends, new Probe(ends, network.name(), null));
        }
      }
      List<Integer> clients = large ? clients(state.scenario(), hosts) : hosts;
      for (Work.CreateService service : state.scenario().steps(Work.CreateService.class)) {
        if (service.network().equals(network.name())) {
          clients.forEach(
              host -> probes.add(new Probe(List.of(host), network.name(), service.name())));
        }
      }
    }
    probes.addAll(pairs.values());
  }

  /** The first few hosts, and one for every combination of labels and NAT. */
  private static List<Integer> clients(Scenario scenario, List<Integer> hosts) {
    Map<Object, Integer> places = new LinkedHashMap<>();
    for (ScenarioHost host : scenario.hosts()) {
      if (hosts.contains(host.number())) {
        places.put(
            List.of(
                host.allLabels(),
                scenario.nats().stream()
                    .filter(nat -> nat.hosts().contains(host.number()))
                    .toList()),
            host.number());
      }
    }
    return Stream.concat(hosts.stream().limit(SAMPLED_CLIENTS), places.values().stream())
        .distinct()
        .toList();
  }

  /** Sends every probe once, and returns those that fail. */
  List<Probe> failing() {
    relays.clear();
    Map<Probe, Boolean> sent = new LinkedHashMap<>();
    return probes.stream().filter(probe -> !works(probe, sent)).toList();
  }

  /** A service works only if every backend in the rotation is reached. */
  private boolean works(Probe probe, Map<Probe, Boolean> sent) {
    int from = probe.hosts().getFirst();
    String service = probe.service();
    List<Integer> targets = service == null ? probe.hosts() : cluster.rotation(from, service);
    boolean works = !targets.isEmpty();
    for (int to : targets) {
      if (to != from) {
        works &=
            sent.computeIfAbsent(
                new Probe(List.of(Math.min(from, to), Math.max(from, to)), probe.network(), null),
                this::exchange);
      }
    }
    return works;
  }

  private boolean exchange(Probe pair) {
    var route = cluster.exchange(pair.hosts().getFirst(), pair.hosts().getLast(), pair.network());
    route.ifPresent(relays::addAll);
    return route.isPresent();
  }

  /** The running backend hosts of each probed service. */
  SortedMap<String, Set<Integer>> backends() {
    SortedMap<String, Set<Integer>> backends = new TreeMap<>();
    for (Probe probe : probes) {
      String service = probe.service();
      if (service != null) {
        backends
            .computeIfAbsent(service, _ -> new TreeSet<>())
            .addAll(cluster.backends(probe.hosts().getFirst(), service));
      }
    }
    backends.values().forEach(hosts -> hosts.retainAll(cluster.running()));
    return backends;
  }

  void drop(Predicate<Probe> which) {
    probes.removeIf(which);
  }

  /** The number of a service's clients, or of host pairs if the service is null. */
  int count(@Nullable String service) {
    return (int) probes.stream().filter(probe -> Objects.equals(probe.service(), service)).count();
  }

  /** The hosts that forwarded the last round's frames. */
  Set<Integer> relays() {
    return relays;
  }

  boolean sampled() {
    return sampled;
  }
}
