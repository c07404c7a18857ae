package io.weft.chaos.run;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import io.weft.chaos.workload.Observers;
import io.weft.simulator.checker.traffic.FlowResult;
import io.weft.simulator.checker.traffic.TrafficResult;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.MembersRead;
import io.weft.simulator.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A run's histories, aggregated for plotting. Times are in seconds, with the parts concatenated.
 */
final class Timeline {
  /** The maximum number of time steps. A longer run uses longer steps. */
  private static final int MOST_STEPS = 20_000;

  /**
   * The base of the latency histogram: bin n holds latencies up to this to the power of n
   * milliseconds. Fixed bins let histograms be merged.
   */
  private static final double BIN_RATIO = 1.1;

  /** A longer gap between observations is left blank in the plot. */
  private static final double BLANK_SECONDS = 2.5;

  /**
   * Extracts the round number from a client's ID, which also works for runs without round marks.
   */
  private static final Pattern ROUND = Pattern.compile("[a-z]+-(\\d+)");

  /** An interval in one state. */
  record Span(double from, double until, String what) {}

  /** The calls that ended in one step of time, and the bytes of streams. */
  @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
  static final class Step {
    final SortedMap<Integer, Integer> latency = new TreeMap<>();
    double longestMillis;
    int ok;
    int fail;
    int info;
    long streamed;
  }

  /**
   * The complete timeline, ready for plotting.
   *
   * @param parts the start time of each part
   */
  record View(
      double seconds,
      int stepSeconds,
      double binRatio,
      List<Double> parts,
      List<Step> steps,
      List<Span> rounds,
      List<Span> faults,
      SortedMap<String, List<Span>> beliefs,
      SortedMap<String, List<Span>> reach) {}

  private final int stepSeconds;
  private final List<Double> parts = new ArrayList<>();
  private final List<Step> steps = new ArrayList<>();
  private final List<Span> rounds = new ArrayList<>();
  private final List<Span> faults = new ArrayList<>();
  private final SortedMap<String, List<Span>> beliefs = new TreeMap<>();
  private final SortedMap<String, List<Span>> reach = new TreeMap<>();
  private double end;

  /** Creates a timeline for a run of about this duration. */
  Timeline(double seconds) {
    stepSeconds = 1 + (int) (seconds / MOST_STEPS);
  }

  void beginPart() {
    parts.add(end);
  }

  /** Adds the next rounds of the current part. */
  void add(List<Operation> history) {
    Map<String, Long> asked = new HashMap<>();
    for (Operation line : history) {
      end = seconds(line.timeNanos());
      Matcher round = ROUND.matcher(line.process());
      if (round.lookingAt()) {
        extend(rounds, new Span(end, end, round.group(1)), Double.MAX_VALUE);
      }
      if (Observers.isOfClient(line)) {
        switch (line.type()) {
          case INVOKE -> asked.put(line.process(), line.timeNanos());
          case OK ->
              answered(line.timeNanos() - asked.getOrDefault(line.process(), line.timeNanos()));
          case FAIL -> step(end).fail++;
          case INFO -> step(end).info++;
        }
      }
      if (line.f().equals(MembersRead.F)) {
        MembersRead.of(line.value()).ifPresent(this::believed);
      }
      TrafficResult.of(line).ifPresent(talked -> talked.flows().forEach(this::talked));
    }
    for (FaultSpan fault : FaultSpan.of(history)) {
      faults.add(
          new Span(
              seconds(fault.fromNanos()),
              Math.min(end, seconds(fault.untilNanos())),
              fault.kind()));
    }
  }

  View view() {
    return new View(end, stepSeconds, BIN_RATIO, parts, steps, rounds, faults, beliefs, reach);
  }

  private void answered(long nanos) {
    double millis = Math.rint(nanos / 1e5) / 10;
    Step step = step(end);
    step.ok++;
    step.longestMillis = Math.max(step.longestMillis, millis);
    step.latency.merge(
        (int) Math.ceil(Math.log(Math.max(1, millis)) / Math.log(BIN_RATIO)), 1, Integer::sum);
  }

  private void believed(MembersRead read) {
    read.states()
        .forEach((host, state) -> {
          if (!host.equals(read.observer())) {
            List<Span> lane =
                beliefs.computeIfAbsent(read.observer() + " of " + host, _ -> new ArrayList<>());
            extend(lane, new Span(end, end, state), BLANK_SECONDS);
          }
        });
  }

  private void talked(FlowResult talk) {
    List<Span> lane = reach.computeIfAbsent(talk.pair(), _ -> new ArrayList<>());
    for (int slot = 0; slot < talk.sent().size(); slot++) {
      double from = seconds(talk.nanos(slot));
      step(from).streamed += talk.streamed().get(slot);
      if (talk.sent().get(slot) > 0) {
        String arrived =
            talk.lost(slot) == 0 ? "all" : talk.arrived().get(slot) > 0 ? "some" : "none";
        extend(lane, new Span(from, seconds(talk.nanos(slot + 1)), arrived), BLANK_SECONDS);
      }
    }
  }

  /**
   * Adds an observation to a timeline. The previous state lasts until then, unless the gap is too
   * long.
   */
  private static void extend(List<Span> lane, Span next, double blankSeconds) {
    if (lane.isEmpty() || next.from() - lane.getLast().until() > blankSeconds) {
      lane.add(next);
      return;
    }
    Span last = lane.removeLast();
    boolean same = last.what().equals(next.what());
    lane.add(new Span(last.from(), same ? next.until() : next.from(), last.what()));
    if (!same) {
      lane.add(next);
    }
  }

  private double seconds(long nanos) {
    return Math.rint(100 * (parts.getLast() + nanos / 1e9)) / 100;
  }

  private Step step(double seconds) {
    int index = (int) (seconds / stepSeconds);
    while (steps.size() <= index) {
      steps.add(new Step());
    }
    return steps.get(index);
  }
}
