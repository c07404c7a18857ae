package io.weft.chaos.workload;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.workload.Expectation.Kind;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.Operation;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/** Probes policy, services, DNS and subnet routes while each of them changes. */
final class FeaturesWorkload implements Workload {
  @Override
  public String name() {
    return "features";
  }

  @Override
  public String description() {
    return "probe policy, services, DNS and subnet routes while each of them changes";
  }

  @Override
  public boolean hasEndpoints() {
    return true;
  }

  @Override
  public List<Checker> checkers() {
    return List.of(
        new ProbeChecker("policy", Set.of(Kind.DENIED, Kind.ALLOWED)),
        new ProbeChecker("services", Set.of(Kind.SERVED)),
        new ProbeChecker("dns", Set.of(Kind.RESOLVED, Kind.FORGOTTEN)),
        new ProbeChecker("routes", Set.of(Kind.ROUTED)));
  }

  @Override
  public SortedMap<String, Long> figures(List<Operation> history) {
    return ProbeChecker.figures(history);
  }

  @Override
  public Round begin(LiveCluster cluster, HistoryRecorder recorder, int number) {
    FeaturesRound round = new FeaturesRound(cluster, recorder, number);
    try {
      round.open();
      return round;
    } catch (RuntimeException e) {
      round.close();
      throw e;
    }
  }
}
