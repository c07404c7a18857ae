package io.weft.chaos.run;

import io.weft.chaos.cluster.Footprint;
import io.weft.simulator.checker.Verdict;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * One round's result.
 *
 * @param round from 1, across all parts
 * @param part from 1
 * @param faults such as "kill-leader"; concurrent ones are joined by a plus
 * @param struck the targets, as in the history
 * @param calls the number of requests, including the final reads
 * @param answered how many got a response
 * @param unknown how many have an unknown outcome
 * @param writelessMillis the longest time without an acknowledged write, from the fault's start to
 *     the first write requested after it took effect; null without a quorum or with several faults
 * @param gaps what could not be checked
 * @param footprints the final resource usage of each running agent and of the "runner"; null in
 *     older reports
 * @param verdicts by checker; null in older reports
 * @param figures the workload's measurements; null in older reports
 * @param lines the length of its history; 0 in older reports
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
  /** A checker's outcome, and how many items it checked. */
  public record Said(Verdict.Outcome outcome, long judged) {
    /** Combines two results, keeping the worse outcome. */
    Said and(Said other) {
      boolean worse = outcome == Verdict.Outcome.VALID || other.outcome == Verdict.Outcome.INVALID;
      return new Said(worse ? other.outcome : outcome, judged + other.judged);
    }
  }

  /**
   * The invariant reported when the cluster does not reach a state in time, which a history cannot
   * show.
   */
  public static final String LIVENESS = "liveness";

  /** The figure for the longest CPU wait of any agent thread. */
  public static final String PROCESSOR_WAIT = "processorWaitMillis";

  /** Copies the lists. */
  public RoundResult {
    violations = List.copyOf(violations);
    gaps = List.copyOf(gaps);
  }

  /** Valid only if nothing is broken and all was checked. */
  public Verdict.Outcome outcome() {
    return Verdict.of("round", violations, gaps, 1).outcome();
  }

  /** Whether no invariant was violated. */
  public boolean holds() {
    return violations.isEmpty();
  }
}
