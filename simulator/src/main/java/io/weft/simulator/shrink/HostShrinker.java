package io.weft.simulator.shrink;

import io.weft.simulator.scenario.Effect;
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
              .map(hosts ->
                  new FeatureWork.FailBackends(w.atMillis(), w.untilMillis(), w.network(), hosts));
      case FeatureWork.AdvertiseRoute w ->
          some(w.hosts(), kept)
              .map(hosts ->
                  new FeatureWork.AdvertiseRoute(
                      w.atMillis(), w.network(), w.subnet(), hosts, w.metric()));
      case FeatureWork.WithdrawRoute w ->
          some(w.hosts(), kept)
              .map(hosts ->
                  new FeatureWork.WithdrawRoute(w.atMillis(), w.network(), w.subnet(), hosts));
      case FeatureWork.DrainBackends w ->
          some(w.hosts(), kept)
              .map(hosts ->
                  new FeatureWork.DrainBackends(w.atMillis(), w.name(), w.network(), hosts));
      case FeatureWork.DeclareRoute w ->
          some(w.hosts(), kept)
              .map(hosts ->
                  new FeatureWork.DeclareRoute(
                      w.atMillis(), w.network(), w.subnet(), hosts, w.prune()));
      case FeatureWork.DeclareIdentity w ->
          some(w.hosts(), kept)
              .map(hosts ->
                  new FeatureWork.DeclareIdentity(
                      w.atMillis(), w.name(), w.network(), w.select(), hosts, w.lifetimeMillis()));
      case Work.RemoveHost w when !kept.contains(w.host()) -> Optional.empty();
      case Work.SetVoters w when !kept.containsAll(w.hosts()) -> Optional.empty();
      default -> Optional.of(work);
    };
  }

  private static Optional<List<Integer>> some(List<Integer> hosts, List<Integer> kept) {
    return Optional.of(only(hosts, kept)).filter(left -> !left.isEmpty());
  }

  private static List<Integer> only(List<Integer> hosts, List<Integer> kept) {
    return hosts.stream()
        .filter(h -> h == FaultSpec.LEADER || h == FaultSpec.REST || kept.contains(h))
        .toList();
  }

  private static List<List<Integer>> onlyGroups(List<List<Integer>> groups, List<Integer> kept) {
    return groups.stream().map(g -> only(g, kept)).filter(g -> !g.isEmpty()).toList();
  }

  private static Optional<FaultSpec> narrowed(FaultSpec fault, List<Integer> kept) {
    List<Integer> hosts = only(fault.hosts(), kept);
    List<List<Integer>> groups = onlyGroups(fault.effect().groups(), kept);
    Effect effect =
        switch (fault.effect()) {
          case Effect.Partition e when e.oneWay() && only(e.groups().getFirst(), kept).isEmpty() ->
              null;
          case Effect.Partition _, Effect.Flap _ ->
              groups.isEmpty() ? null : fault.effect().withGroups(groups);
          case Effect.Block e -> groups.size() < 2 ? null : e.withGroups(groups);
          case Effect.Ring _, Effect.Random _ -> fault.effect();
          default -> hosts.isEmpty() ? null : fault.effect();
        };
    return Optional.ofNullable(effect).map(fault.withHosts(hosts)::withEffect);
  }

  /** Weaker variants of a fault, largest reduction first. */
  static List<FaultSpec> milder(FaultSpec fault) {
    List<FaultSpec> milder = new ArrayList<>();
    List<Integer> hosts = fault.hosts();
    if (hosts.size() > 1) {
      hosts.forEach(h -> milder.add(fault.withHosts(List.of(h))));
      hosts.forEach(h ->
          milder.add(fault.withHosts(hosts.stream().filter(other -> !other.equals(h)).toList())));
    }
    if (fault.effect() instanceof Effect.Crash f && (f.loseUnsynced() || f.tornWrite())) {
      milder.add(fault.withEffect(new Effect.Crash(false, false)));
      if (f.tornWrite()) {
        milder.add(fault.withEffect(new Effect.Crash(f.loseUnsynced(), false)));
      }
    }
    return milder;
  }
}
