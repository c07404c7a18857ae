package io.weft.simulator.shrink;

import io.weft.simulator.fleet.Violation;
import io.weft.simulator.network.NatProfile;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.FeatureReferences;
import io.weft.simulator.scenario.FeatureWork;
import io.weft.simulator.scenario.NetworkSpec;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.scenario.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Minimizes a failing scenario by repeatedly reducing its faults, hosts, duration, workload,
 * settings and network impairments. The seed is fixed, and independent random streams keep most of
 * the run unchanged.
 */
public final class Shrinker {
  private static final int MAX_RUNS = 5_000;

  private static final long SECOND_MILLIS = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final String invariant;
  private final Trial trial;
  private final BooleanSupplier timeLeft;
  private Scenario best;
  private Violation violation;
  private int runs;
  private int maxRuns = MAX_RUNS;

  /** Runs a candidate. */
  @FunctionalInterface
  public interface Trial {
    /** The first violation of its run, if there is one. */
    Optional<Violation> run(Scenario candidate);
  }

  /**
   * The minimized scenario.
   *
   * @param violation as it occurs there
   * @param runs the number of trials
   */
  public record Shrunk(Scenario scenario, Violation violation, int runs) {}

  private Shrinker(Scenario scenario, Violation violation, Trial trial, BooleanSupplier timeLeft) {
    this.best = scenario;
    this.violation = violation;
    this.invariant = violation.invariant();
    this.trial = trial;
    this.timeLeft = timeLeft;
  }

  /**
   * Shrinks a scenario with concrete faults.
   *
   * @param violation its first violation; candidates must violate the same invariant
   * @param timeLeft once false, the best result so far is returned
   */
  public static Shrunk shrink(
      Scenario scenario, Violation violation, Trial trial, BooleanSupplier timeLeft) {
    Shrinker shrinker = new Shrinker(scenario, violation, trial, timeLeft);
    shrinker.shrinkToFixedPoint();
    return new Shrunk(shrinker.best, shrinker.violation, shrinker.runs);
  }

  /** Shrinks only the faults, for a test whose code determines everything else. */
  public static List<FaultSpec> shrinkFaults(
      Scenario scenario, Violation violation, Trial trial, int maxRuns) {
    Shrinker shrinker = new Shrinker(scenario, violation, trial, () -> true);
    shrinker.maxRuns = maxRuns;
    Scenario before;
    do {
      before = shrinker.best;
      shrinker.faults();
    } while (!shrinker.best.equals(before));
    return shrinker.best.faults();
  }

  private void shrinkToFixedPoint() {
    Scenario before;
    do {
      before = best;
      faults();
      hosts();
      duration();
      workload();
      environment();
    } while (!best.equals(before) && hasBudget());
  }

  private boolean hasBudget() {
    return runs < maxRuns && timeLeft.getAsBoolean();
  }

  /** Adopts the candidate if it reproduces the violation. */
  private boolean reproduces(Scenario candidate) {
    if (candidate.equals(best)) {
      return true;
    }
    if (!hasBudget() || candidate.founder().isEmpty()) {
      return false;
    }
    runs++;
    Optional<Violation> seen = trial.run(candidate);
    if (seen.isPresent() && seen.get().invariant().equals(invariant)) {
      best = candidate;
      violation = seen.get();
      return true;
    }
    return false;
  }

  private void faults() {
    // First try dropping the faults that begin after the violation.
    long at = violation.atNanos() / NANOS_PER_MILLI;
    reproduces(best.withFaults(best.faults().stream().filter(f -> f.atMillis() <= at).toList()));
    DeltaDebugging.minimal(best.faults(), kept -> reproduces(best.withFaults(kept)));
    for (FaultSpec fault : best.faults()) {
      for (FaultSpec milder : HostShrinker.milder(fault)) {
        List<FaultSpec> replaced =
            best.faults().stream().map(f -> f.equals(fault) ? milder : f).toList();
        if (reproduces(best.withFaults(replaced))) {
          break;
        }
      }
    }
  }

  private void hosts() {
    DeltaDebugging.minimal(
        best.hosts(), kept -> !kept.isEmpty() && reproduces(HostShrinker.to(best, kept)));
  }

  private void duration() {
    long at = violation.atNanos() / NANOS_PER_MILLI;
    long soonest =
        Math.max(
            best.faults().stream().mapToLong(FaultSpec::atMillis).max().orElse(0),
            best.workload().stream().mapToLong(Work::atMillis).max().orElse(0));
    List<Long> candidates = new ArrayList<>();
    for (long wanted : List.of(soonest, best.lastFaultEndMillis(), at, at + SECOND_MILLIS)) {
      // Whole seconds read better.
      candidates.add(
          Math.max(SECOND_MILLIS, (wanted + SECOND_MILLIS - 1) / SECOND_MILLIS * SECOND_MILLIS));
    }
    candidates.sort(null);
    for (long candidate : candidates) {
      if (candidate < best.durationMillis() && reproduces(shorter(candidate))) {
        return;
      }
    }
  }

  private Scenario shorter(long millis) {
    List<Work> work = new ArrayList<>();
    for (Work each : best.workload()) {
      work.add(
          switch (each) {
            case Work.Churn c when c.untilMillis() > millis ->
                new Work.Churn(
                    c.atMillis(),
                    Math.min(c.everyMillis(), millis),
                    millis,
                    c.network(),
                    c.fraction());
            case Work.Contend c when c.untilMillis() > millis -> c.until(millis);
            case Work.Move m when m.untilMillis() > millis -> m.until(millis);
            case Work.Write w when w.untilMillis() > millis -> w.until(millis);
            case FeatureWork.FailBackends f when f.untilMillis() > millis ->
                new FeatureWork.FailBackends(f.atMillis(), millis, f.network(), f.hosts());
            default -> each;
          });
    }
    return best.withWorkload(work).lasting(millis);
  }

  private void workload() {
    DeltaDebugging.minimal(
        best.workload(), kept -> reproduces(best.withWorkload(consistent(kept))));
    for (int i = 0; i < best.workload().size(); i++) {
      while (hasBudget() && reproducesWithLess(i)) {}
    }
  }

  private boolean reproducesWithLess(int index) {
    for (Work less : WorkloadShrinker.of(best.workload().get(index))) {
      List<Work> work = new ArrayList<>(best.workload());
      work.set(index, less);
      if (reproduces(best.withWorkload(work))) {
        return true;
      }
    }
    return false;
  }

  /** Drops steps that refer to networks that are never created. */
  private static List<Work> consistent(List<Work> work) {
    List<String> created =
        work.stream()
            .filter(Work.CreateNetwork.class::isInstance)
            .map(w -> ((Work.CreateNetwork) w).name())
            .toList();
    return FeatureReferences.withoutDefects(work).stream()
        .filter(each ->
            switch (each) {
              case Work.CreateNetwork _ -> true;
              case Work.RotateGossipKey _, Work.RotateTunnelKeys _, Work.Write _ -> true;
              case Work.RemoveHost _, Work.SetVoters _ -> true;
              case Work.Contend _ -> true;
              case Work.Attach w -> created.contains(w.network());
              case FeatureWork w -> created.contains(w.network());
              case Work.Churn w -> created.contains(w.network());
              case Work.Traffic w -> created.contains(w.network());
              case Work.Move w -> created.contains(w.network());
              case Work.RemoveNetwork w -> created.contains(w.name());
            })
        .toList();
  }

  private void environment() {
    DeltaDebugging.minimal(
        List.copyOf(best.config().entrySet()),
        kept -> {
          SortedMap<String, String> config = new TreeMap<>();
          for (Map.Entry<String, String> entry : kept) {
            config.put(entry.getKey(), entry.getValue());
          }
          return reproduces(best.configured(config));
        });
    if (!best.links().isEmpty()) {
      reproduces(best.across(best.network(), List.of()));
    }
    NetworkSpec n = best.network();
    boolean clean =
        reproduces(
            best.across(
                new NetworkSpec(n.latencyMedianMicros(), n.latencyP99Micros(), 0, 0, 0, 0, n.mtu()),
                best.links()));
    if (clean) {
      reproduces(best.across(NetworkSpec.site(), best.links()));
    }
    for (NatProfile nat : best.nats()) {
      reproduces(best.withNats(best.nats().stream().filter(other -> !other.equals(nat)).toList()));
    }
    List<ScenarioHost> plain =
        best.hosts().stream()
            .map(h -> new ScenarioHost(h.number(), h.name(), null, new TreeMap<>(), 1))
            .toList();
    if (best.links().isEmpty()) {
      reproduces(HostShrinker.to(best, plain));
    }
  }
}
