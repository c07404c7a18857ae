package io.weft.simulator.experiment;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The results of running the same seeds in each variant of a scenario. */
public record Experiment(String scenario, long seeds, List<Variant> variants) {
  /** The measures that apply to any run. */
  public List<Measure> measured() {
    return Stream.of(Measure.values())
        .filter(measure -> variants.stream().anyMatch(v -> v.summary(measure).runs() > 0))
        .toList();
  }

  public List<AvailabilityTable> availabilityTables() {
    Map<String, Availability> rows = new LinkedHashMap<>();
    variants.forEach(variant -> rows.put(variant.label(), variant.availability()));
    return AvailabilityTable.of(rows);
  }

  /** Explains what is missing from the results. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>();
    if (!measured().contains(Measure.DETECTION)) {
      notes.add("nothing to detect: no host crashed, paused or lost every path to a peer");
    }
    if (!measured().contains(Measure.AVAILABILITY)) {
      notes.add(
          "no writes during the faults: to measure availability, add {every: 200ms, write: {}} to the workload");
    }
    if (variants.size() > 1
        && variants.stream().map(v -> List.of(v.violations(), v.rates())).distinct().count() == 1) {
      notes.add("these settings made no measurable difference");
    }
    return notes;
  }

  /** The first violation of each variant that has one, with its replay command. */
  public List<String> failures() {
    List<String> failures = new ArrayList<>();
    for (Variant variant : variants) {
      variant.runs().stream()
          .filter(run -> !run.holds())
          .findFirst()
          .ifPresent(run ->
              failures.add(
                  "VIOLATED in %d of %d runs with %s: %s\n  %s"
                      .formatted(
                          variant.violations(),
                          seeds,
                          variant.label(),
                          run.violations().getFirst(),
                          run.replay())));
    }
    return failures;
  }
}
