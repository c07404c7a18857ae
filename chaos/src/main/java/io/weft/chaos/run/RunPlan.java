package io.weft.chaos.run;

import io.weft.chaos.cluster.Access;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Everything needed to repeat or resume a run.
 *
 * @param nemesis as parsed by {@link io.weft.chaos.nemesis.Nemeses#named}
 * @param rounds across all parts
 * @param rate approximate requests per second
 * @param seed determines the harness's choices, but not the agents' behaviour
 * @param hold the duration of faults
 * @param calmMillis how long a round continues after recovery
 * @param access to an existing cluster; null if the run creates its own
 */
public record RunPlan(
    String backend,
    String workload,
    String nemesis,
    int hosts,
    int rounds,
    double rate,
    long seed,
    Hold hold,
    long calmMillis,
    @Nullable Access access) {
  /** The maximum number of rounds, used for runs that should end at their time limit. */
  public static final int MAX_ROUNDS = 1_000_000;

  /** Supplies the default hold time, which the plans of older runs lack. */
  public RunPlan {
    hold = Objects.requireNonNullElse(hold, Hold.SHORT);
  }

  /** Plans a run that creates its own cluster. */
  public RunPlan(
      String backend,
      String workload,
      String nemesis,
      int hosts,
      int rounds,
      double rate,
      long seed,
      Hold hold,
      long calmMillis) {
    this(backend, workload, nemesis, hosts, rounds, rate, seed, hold, calmMillis, null);
  }

  /** A copy of this plan with the given number of rounds. */
  public RunPlan withRounds(int more) {
    return new RunPlan(
        backend, workload, nemesis, hosts, more, rate, seed, hold, calmMillis, access);
  }

  /** A copy of this plan that targets a live cluster. */
  public RunPlan on(Access service) {
    return new RunPlan(
        backend, workload, nemesis, hosts, rounds, rate, seed, hold, calmMillis, service);
  }

  /** The command that repeats the run. */
  public String command() {
    return "weft chaos run %s --workload %s --nemesis %s%s --rounds %d --rate %s --hold %s%s --seed %d"
        .formatted(
            access == null ? "--backend " + backend : access.options(),
            workload,
            nemesis,
            access == null ? " --nodes " + hosts : "",
            rounds,
            rate == Math.rint(rate) ? Long.toString((long) rate) : Double.toString(rate),
            hold.text(),
            calmMillis == 0 ? "" : " --calm " + Hold.text(calmMillis),
            seed);
  }
}
