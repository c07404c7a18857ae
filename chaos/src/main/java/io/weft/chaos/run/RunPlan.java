package io.weft.chaos.run;

import io.weft.chaos.cluster.Access;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a run is to be: enough to do it again, or to go on with it.
 *
 * @param backend where the agents run
 * @param workload what clients do
 * @param nemesis which faults, as {@link io.weft.chaos.nemesis.Nemeses#named} reads them
 * @param hosts how many
 * @param rounds how many, over all parts
 * @param rate about how often clients ask, in calls a second
 * @param seed decides all that is drawn; what the agents make of it is theirs
 * @param hold for how long faults stay
 * @param calmMillis for how long a round goes on once they are mended
 * @param access to a cluster in service; null where the run makes its own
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
  /** The most rounds; a run that is to have so many is meant to end by its time limit. */
  public static final int MAX_ROUNDS = 1_000_000;

  /** The file of an older run has no hold. */
  public RunPlan {
    hold = Objects.requireNonNullElse(hold, Hold.SHORT);
  }

  /** On a cluster of the run's own. */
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

  /** The same with so many rounds. */
  public RunPlan withRounds(int more) {
    return new RunPlan(
        backend, workload, nemesis, hosts, more, rate, seed, hold, calmMillis, access);
  }

  /** The same on a cluster in service. */
  public RunPlan on(Access service) {
    return new RunPlan(
        backend, workload, nemesis, hosts, rounds, rate, seed, hold, calmMillis, service);
  }

  /** The command that does the same again. */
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
