package io.weft.chaos.run;

import io.weft.chaos.cluster.Footprint;
import io.weft.simulator.checker.Verdict;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What one round came to.
 *
 * @param round from 1, over all parts
 * @param part of the run, from 1
 * @param faults what was done, such as "kill-leader"; those beside each other joined by a plus
 * @param struck whom it struck, as the history says it
 * @param calls how many questions clients asked, reads at the end included
 * @param answered how many of them were answered
 * @param unknown how many ended so that nobody knows whether they were done
 * @param writelessMillis the longest time without an acknowledged write, from the fault's beginning
 *     to the first write that was asked for when it had taken hold; null where no majority was
 *     left, or several faults were put in place
 * @param seconds how long the round took
 * @param violations what does not hold; empty when all does
 * @param gaps what could not be judged
 * @param footprints what each host's agent took at the end, where it ran, and the "runner"; null in
 *     older reports
 * @param verdicts what each checker said, by its name; null in older reports
 * @param figures what the workload measured; null in older reports
 * @param lines how many its history has; 0 in older reports
 */
public record RoundResult(
    int round,
    int part,
    String faults,
    String struck,
    int calls,
    int answered,
    int unknown,
    @Nullable Double writelessMillis,
    double seconds,
    List<Verdict.Violation> violations,
    List<String> gaps,
    @Nullable SortedMap<String, Footprint> footprints,
    @Nullable SortedMap<String, Said> verdicts,
    @Nullable SortedMap<String, Long> figures,
    int lines) {
  /** What a checker said, and of how many answers, beliefs or packets. */
  public record Said(Verdict.Outcome outcome, long judged) {
    /** Both together: the worse outcome. */
    Said and(Said other) {
      boolean worse = outcome == Verdict.Outcome.VALID || other.outcome == Verdict.Outcome.INVALID;
      return new Said(worse ? other.outcome : outcome, judged + other.judged);
    }
  }

  /** What is violated when the cluster does not come to a state in time. No history shows that. */
  public static final String LIVENESS = "liveness";

  /** The figure that says for how long, at most, one thread of an agent had no processor. */
  public static final String PROCESSOR_WAIT = "processorWaitMillis";

  /** Copies the lists. */
  public RoundResult {
    violations = List.copyOf(violations);
    gaps = List.copyOf(gaps);
  }

  /** Valid only if nothing is broken and all was judged. */
  public Verdict.Outcome outcome() {
    return Verdict.of("round", violations, gaps, 1).outcome();
  }

  /** Whether nothing is broken. */
  public boolean holds() {
    return violations.isEmpty();
  }
}
