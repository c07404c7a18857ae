package io.weft.simulator.scenario;

import io.weft.simulator.network.NatProfile;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The description of a run, which with the seed determines it completely.
 *
 * @param seed the default seed
 * @param durationMillis the virtual time of workload and faults; convergence checks may run longer
 * @param hosts sorted by number, possibly with gaps
 * @param network the default for paths not in {@code links}
 * @param links later entries take precedence
 * @param config agent settings for all hosts, by dotted key such as {@code gossip.probeInterval}
 * @param workload sorted by time
 * @param faults sorted by time
 */
public record Scenario(
    String name,
    long seed,
    long durationMillis,
    List<ScenarioHost> hosts,
    NetworkSpec network,
    List<LinkSpec> links,
    List<NatProfile> nats,
    SortedMap<String, String> config,
    List<Work> workload,
    List<FaultSpec> faults,
    Expect expect) {

  /** Copies the collections. */
  public Scenario {
    hosts = List.copyOf(hosts);
    links = List.copyOf(links);
    nats = List.copyOf(nats);
    config = Collections.unmodifiableSortedMap(new TreeMap<>(config));
    workload = List.copyOf(workload);
    faults = List.copyOf(faults);
  }

  /** Returns a copy with this name. */
  public Scenario named(String other) {
    return new Scenario(
        other, seed, durationMillis, hosts, network, links, nats, config, workload, faults, expect);
  }

  /** Returns a copy with this seed. */
  public Scenario seeded(long other) {
    return new Scenario(
        name, other, durationMillis, hosts, network, links, nats, config, workload, faults, expect);
  }

  /** Returns a copy with these faults. */
  public Scenario withFaults(List<FaultSpec> others) {
    return new Scenario(
        name, seed, durationMillis, hosts, network, links, nats, config, workload, others, expect);
  }

  /** Returns a copy with this workload. */
  public Scenario withWorkload(List<Work> others) {
    return new Scenario(
        name, seed, durationMillis, hosts, network, links, nats, config, others, faults, expect);
  }

  /** Returns a copy with this duration. */
  public Scenario lasting(long millis) {
    return new Scenario(
        name, seed, millis, hosts, network, links, nats, config, workload, faults, expect);
  }

  /** Returns a copy with these settings. */
  public Scenario configured(SortedMap<String, String> others) {
    return new Scenario(
        name, seed, durationMillis, hosts, network, links, nats, others, workload, faults, expect);
  }

  /** Returns a copy with these hosts. Workload, faults and links must refer only to them. */
  public Scenario withHosts(List<ScenarioHost> others) {
    List<Integer> numbers = others.stream().map(ScenarioHost::number).toList();
    List<NatProfile> kept =
        nats.stream()
            .map(nat -> nat.retaining(numbers))
            .filter(nat -> !nat.hosts().isEmpty())
            .toList();
    return new Scenario(
        name, seed, durationMillis, others, network, links, kept, config, workload, faults, expect);
  }

  /** Returns a copy with these NATs. */
  public Scenario withNats(List<NatProfile> others) {
    return new Scenario(
        name,
        seed,
        durationMillis,
        hosts,
        network,
        links,
        others,
        config,
        workload,
        faults,
        expect);
  }

  /**
   * The host that founds the cluster: the first admin that runs from the start, outside any NAT.
   */
  public Optional<Integer> founder() {
    Set<Integer> unfit = latecomers();
    nats.forEach(nat -> unfit.addAll(nat.hosts()));
    return hosts.stream()
        .filter(ScenarioHost::isAdmin)
        .map(ScenarioHost::number)
        .filter(host -> !unfit.contains(host))
        .findFirst();
  }

  /** Returns a copy with this network. */
  public Scenario across(NetworkSpec other, List<LinkSpec> otherLinks) {
    return new Scenario(
        name,
        seed,
        durationMillis,
        hosts,
        other,
        otherLinks,
        nats,
        config,
        workload,
        faults,
        expect);
  }

  /** The fault-free characteristics of the path between two hosts. */
  public NetworkSpec path(ScenarioHost from, ScenarioHost to) {
    NetworkSpec path = network;
    for (LinkSpec link : links) {
      if ((at(link.a(), from) && at(link.b(), to))
          || (!link.oneWay() && at(link.a(), to) && at(link.b(), from))) {
        path = link.network();
      }
    }
    return path;
  }

  private static boolean at(String place, ScenarioHost host) {
    return place.equals(host.name()) || place.equals(host.region());
  }

  /** The hosts that are initially down because their first lifecycle event is a join. */
  public SortedSet<Integer> latecomers() {
    SortedSet<Integer> late = new TreeSet<>();
    SortedSet<Integer> stopped = new TreeSet<>();
    for (FaultSpec fault : faults) {
      if (fault.effect() instanceof Effect.Join) {
        late.addAll(fault.hosts().stream().filter(host -> !stopped.contains(host)).toList());
      } else if (List.of(FaultKind.LEAVE, FaultKind.CRASH, FaultKind.WIPE).contains(fault.kind())) {
        stopped.addAll(fault.hosts());
      }
    }
    return late;
  }

  /**
   * The end of the last fault in virtual milliseconds, or 0. A healable fault without a duration
   * ends with the scenario.
   */
  public long lastFaultEndMillis() {
    return faults.stream().mapToLong(this::endMillis).max().orElse(0);
  }

  /** The duration in virtual milliseconds, extended to complete any rolling upgrade. */
  public long endMillis() {
    return faults.stream()
        .filter(fault -> fault.effect() instanceof Effect.Upgrade)
        .mapToLong(FaultSpec::endMillis)
        .reduce(durationMillis, Math::max);
  }

  /** The workload's steps of one kind. */
  public <T extends Work> List<T> steps(Class<T> kind) {
    return workload.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** When the workload ends, in virtual milliseconds. */
  public long workEndMillis() {
    return workload.stream()
        .mapToLong(work ->
            switch (work) {
              case Work.Churn churn -> churn.untilMillis();
              case Work.Contend contend -> contend.untilMillis();
              case Work.Move move -> move.untilMillis();
              case Work.Write write -> write.untilMillis();
              case FeatureWork.FailBackends outage -> outage.untilMillis();
              default -> work.atMillis();
            })
        .max()
        .orElse(0);
  }

  /** When one of its faults ends, in virtual milliseconds. */
  public long endMillis(FaultSpec fault) {
    boolean lasts = !fault.kind().isInstantaneous() && fault.kind() != FaultKind.CRASH;
    return lasts && fault.forMillis() == 0 ? durationMillis : fault.endMillis();
  }
}
