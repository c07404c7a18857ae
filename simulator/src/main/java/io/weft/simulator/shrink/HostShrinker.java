package io.weft.simulator.shrink;

import io.weft.simulator.scenario.FaultHosts;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.FeatureReferences;
import io.weft.simulator.scenario.FeatureWork;
import io.weft.simulator.scenario.LinkSpec;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.scenario.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Shrinks scenarios by removing hosts and weakening faults. */
final class HostShrinker {
  private HostShrinker() {}

  /** Keeps only these hosts, and the faults and work that involve them. */
  static Scenario to(Scenario scenario, List<ScenarioHost> kept) {
    List<Integer> numbers = kept.stream().map(ScenarioHost::number).toList();
    List<FaultSpec> faults =
        scenario.faults().stream().flatMap(f -> narrowed(f, numbers).stream()).toList();
    List<Work> work =
        scenario.workload().stream().flatMap(w -> narrowed(w, numbers).stream()).toList();
    List<LinkSpec> links =
        scenario.links().stream().filter(l -> there(l.a(), kept) && there(l.b(), kept)).toList();
    return scenario
        .withHosts(kept)
        .withFaults(faults)
        .withWorkload(FeatureReferences.withoutDefects(work))
        .across(scenario.network(), links);
  }

  private static boolean there(String place, List<ScenarioHost> hosts) {
    return hosts.stream()
        .anyMatch(h -> place.equals(h.name()) || Objects.equals(place, h.region()));
  }

  private static Optional<Work> narrowed(Work work, List<Integer> kept) {
    return switch (work) {
      case Work.Attach w when !w.hosts().isEmpty() ->
          some(w.hosts(), kept).map(hosts -> w.placed(w.perHost(), hosts));
      case FeatureWork.FailBackends w ->
          some(w.hosts(), kept)
              .map(
                  hosts ->
                      new FeatureWork.FailBackends(
                          w.atMillis(), w.untilMillis(), w.network(), hosts));
      case FeatureWork.AdvertiseRoute w ->
          some(w.hosts(), kept)
              .map(
                  hosts ->
                      new FeatureWork.AdvertiseRoute(
                          w.atMillis(), w.network(), w.subnet(), hosts, w.metric()));
      case FeatureWork.WithdrawRoute w ->
          some(w.hosts(), kept)
              .map(
                  hosts ->
                      new FeatureWork.WithdrawRoute(w.atMillis(), w.network(), w.subnet(), hosts));
      case FeatureWork.DrainBackends w ->
          some(w.hosts(), kept)
              .map(
                  hosts ->
                      new FeatureWork.DrainBackends(w.atMillis(), w.name(), w.network(), hosts));
      case FeatureWork.DeclareRoute w ->
          some(w.hosts(), kept)
              .map(
                  hosts ->
                      new FeatureWork.DeclareRoute(
                          w.atMillis(), w.network(), w.subnet(), hosts, w.prune()));
      case FeatureWork.DeclareIdentity w ->
          some(w.hosts(), kept)
              .map(
                  hosts ->
                      new FeatureWork.DeclareIdentity(
                          w.atMillis(),
                          w.name(),
                          w.network(),
                          w.select(),
                          hosts,
                          w.lifetimeMillis()));
      case Work.RemoveHost w when !kept.contains(w.host()) -> Optional.empty();
      case Work.SetVoters w when !kept.containsAll(w.hosts()) -> Optional.empty();
      default -> Optional.of(work);
    };
  }

  private static Optional<List<Integer>> some(List<Integer> hosts, List<Integer> kept) {
    return Optional.of(only(hosts, kept)).filter(left -> !left.isEmpty());
  }

  private static List<Integer> only(List<Integer> hosts, List<Integer> kept) {
    return hosts.stream().filter(h -> h == FaultHosts.LEADER || kept.contains(h)).toList();
  }

  private static List<List<Integer>> onlyGroups(List<List<Integer>> groups, List<Integer> kept) {
    return groups.stream().map(g -> only(g, kept)).filter(g -> !g.isEmpty()).toList();
  }

  private static Optional<FaultSpec> narrowed(FaultSpec fault, List<Integer> kept) {
    return switch (fault) {
      case FaultSpec.Partition f -> {
        List<List<Integer>> groups = onlyGroups(f.groups(), kept);
        boolean whole = f.oneWay() && only(f.groups().getFirst(), kept).isEmpty();
        yield groups.isEmpty() || whole
            ? Optional.empty()
            : Optional.of(new FaultSpec.Partition(f.atMillis(), f.forMillis(), groups, f.oneWay()));
      }
      case FaultSpec.Flap f -> {
        List<List<Integer>> groups = onlyGroups(f.groups(), kept);
        yield groups.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new FaultSpec.Flap(f.atMillis(), f.forMillis(), groups, f.periodMillis()));
      }
      case FaultSpec.Block f -> {
        List<List<Integer>> groups = onlyGroups(f.between(), kept);
        yield groups.size() < 2
            ? Optional.empty()
            : Optional.of(new FaultSpec.Block(f.atMillis(), f.forMillis(), groups, f.protocol()));
      }
      case FaultSpec.Address f -> kept.contains(f.host()) ? Optional.of(f) : Optional.empty();
      case FaultSpec.Ring f -> Optional.of(f);
      case FaultSpec.Random f -> Optional.of(f);
      case FaultSpec f -> {
        List<Integer> hosts = only(FaultHosts.of(f), kept);
        yield hosts.isEmpty() ? Optional.empty() : Optional.of(FaultHosts.on(f, hosts));
      }
    };
  }

  /** Weaker variants of a fault, largest reduction first. */
  static List<FaultSpec> milder(FaultSpec fault) {
    List<FaultSpec> milder = new ArrayList<>();
    List<Integer> hosts = FaultHosts.of(fault);
    if (hosts.size() > 1) {
      hosts.forEach(h -> milder.add(FaultHosts.on(fault, List.of(h))));
      hosts.forEach(
          h ->
              milder.add(
                  FaultHosts.on(fault, hosts.stream().filter(other -> !other.equals(h)).toList())));
    }
    if (fault instanceof FaultSpec.Crash f && (f.loseUnsynced() || f.tornWrite())) {
      milder.add(new FaultSpec.Crash(f.atMillis(), f.forMillis(), f.hosts(), false, false));
      if (f.tornWrite()) {
        milder.add(
            new FaultSpec.Crash(f.atMillis(), f.forMillis(), f.hosts(), f.loseUnsynced(), false));
      }
    }
    return milder;
  }
}
