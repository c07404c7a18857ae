package io.weft.chaos.workload;

import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.MembersRead;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks INV-MEM-2 between hosts that no fault touched. Once one has seen the other alive, every
 * read counts, with no grace period.
 */
final class Bystanders {
  private final Set<String> struck;
  private final Set<List<String>> met = new LinkedHashSet<>();
  private final List<Verdict.Violation> violations = new ArrayList<>();

  private Bystanders(Set<String> struck) {
    this.struck = struck;
  }

  /**
   * Checks a round in which the network stayed connected and faults targeted only the given hosts.
   */
  static List<Verdict.Violation> violations(List<Operation> history, Set<String> struck) {
    Bystanders all = new Bystanders(struck);
    for (Operation line : history) {
      if (line.type() == OperationType.OK && line.f().equals(MembersRead.F)) {
        MembersRead.of(line.value()).ifPresent(read -> all.check(line.timeNanos(), read));
      }
    }
    return all.violations;
  }

  private void check(long nanos, MembersRead read) {
    for (List<String> pair : met) {
      if (pair.getFirst().equals(read.observer()) && !read.states().containsKey(pair.getLast())) {
        violated(nanos, read.observer() + " has forgotten " + pair.getLast());
      }
    }
    read.states()
        .forEach((subject, state) -> {
          List<String> pair = List.of(read.observer(), subject);
          if (state.equals("alive") && pair.stream().noneMatch(struck::contains)) {
            met.add(pair);
          } else if (!state.equals("suspect") && met.contains(pair)) {
            violated(nanos, "%s holds %s: %s".formatted(read.observer(), state, subject));
          }
        });
  }

  private void violated(long nanos, String what) {
    violations.add(
        new Verdict.Violation("INV-MEM-2", nanos, what + ", although no fault affected either"));
  }
}
