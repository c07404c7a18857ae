package io.weft.chaos.workload;

import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Checks that every probe of these kinds that is not exempt found what was expected. */
record ProbeChecker(String name, Set<Expectation.Kind> kinds) implements Checker {
  @Override
  public Verdict check(List<Operation> history) {
    ProbeExemptions exemptions = new ProbeExemptions(history);
    List<Verdict.Violation> violations = new ArrayList<>();
    List<String> gaps = new ArrayList<>();
    long observations = 0;
    for (Probed probed : Probed.of(history)) {
      Expectation expected = probed.expected();
      if (!kinds.contains(expected.kind())) {
        continue;
      }
      List<ProbeExemptions.Window> windows = exemptions.of(expected);
      List<Probed.Sample> checked =
          probed.before(exemptions.expiryNanos(expected)).stream()
              .filter(sample -> exemption(windows, sample).isEmpty())
              .toList();
      List<Probed.Sample> wrong =
          checked.stream().filter(sample -> !expected.kind().accepts(sample.result())).toList();
      observations += checked.size();
      if (checked.isEmpty()) {
        gaps.add(expected.text() + ": no probe outside the exemptions");
      } else if (!wrong.isEmpty()) {
        violations.add(
            new Verdict.Violation(
                expected.kind().invariant,
                wrong.getFirst().fromNanos(),
                "%s: %d of %d probes %s"
                    .formatted(
                        expected.text(),
                        wrong.size(),
                        checked.size(),
                        expected.kind().passes ? "failed" : "passed")));
      }
    }
    violations.sort(Comparator.comparingLong(Verdict.Violation::timeNanos));
    return Verdict.of(name, violations, gaps, observations);
  }

  /** Counts all probes, the exempt ones by reason, and those of them that went wrong. */
  static SortedMap<String, Long> figures(List<Operation> history) {
    ProbeExemptions exemptions = new ProbeExemptions(history);
    SortedMap<String, Long> counts = new TreeMap<>();
    for (Probed probed : Probed.of(history)) {
      Expectation.Kind kind = probed.expected().kind();
      List<ProbeExemptions.Window> windows = exemptions.of(probed.expected());
      for (Probed.Sample sample : probed.before(exemptions.expiryNanos(probed.expected()))) {
        Optional<ProbeExemptions.Reason> exempt = exemption(windows, sample);
        counts.merge(exempt.map(reason -> reason.figure).orElse("probesChecked"), 1L, Long::sum);
        if (exempt.isPresent() && !kind.accepts(sample.result())) {
          counts.merge(
              kind.passes ? "probesFailedWhileExempt" : "probesLeakedWhileExempt", 1L, Long::sum);
        }
      }
    }
    return counts;
  }

  private static Optional<ProbeExemptions.Reason> exemption(
      List<ProbeExemptions.Window> windows, Probed.Sample sample) {
    return windows.stream()
        .filter(window ->
            window.fromNanos() < sample.endNanos() && sample.fromNanos() < window.untilNanos())
        .map(ProbeExemptions.Window::reason)
        .findFirst();
  }
}
