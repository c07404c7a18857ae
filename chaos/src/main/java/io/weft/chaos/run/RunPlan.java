package io.weft.chaos.run;

import java.util.Objects;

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
    long calmMillis) {
  /** The most rounds; a run that is to have so many is meant to end by its time limit. */
  public static final int MAX_ROUNDS = 1_000_000;

  /** The file of an older run has no hold. */
  public RunPlan {
    hold = Objects.requireNonNullElse(hold, Hold.SHORT);
  }

  /** The same with so many rounds. */
  public RunPlan withRounds(int more) {
    return new RunPlan(backend, workload, nemesis, hosts, more, rate, seed, hold, calmMillis);
  }

  /** The command that does the same again. */
  public String command() {
    return "weft chaos run --backend %s --workload %s --nemesis %s --nodes %d --rounds %d --rate %s --hold %s%s --seed %d"
        .formatted(
            backend,
            workload,
            nemesis,
            hosts,
            rounds,
            rate == Math.rint(rate) ? Long.toString((long) rate) : Double.toString(rate),
            hold.text(),
            calmMillis == 0 ? "" : " --calm " + Hold.text(calmMillis),
            seed);
  }
}
