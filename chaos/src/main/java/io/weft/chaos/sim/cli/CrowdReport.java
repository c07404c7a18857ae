package io.weft.chaos.sim.cli;

import io.weft.gossip.MemberState;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.gossip.CrowdObserver;
import io.weft.simulator.gossip.CrowdTrial;
import io.weft.simulator.report.HtmlReport;
import io.weft.simulator.report.Recording;
import io.weft.simulator.scenario.ScenarioHost;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The HTML report of {@code weft sim crowd}. */
final class CrowdReport implements CrowdObserver {
  private final CrowdTrial.Plan plan;
  private final Recording recording;
  private boolean partitioned;
  private final long beganNanos = System.nanoTime();

  CrowdReport(CrowdTrial.Plan plan) {
    this.plan = plan;
    this.recording = new Recording(plan.hosts());
    recording.allKnowEachOther(plan.hosts());
    long strikes = CrowdTrial.STRIKES_NANOS;
    recording.keepMessagesFrom(strikes);
    if (plan.killed() > 0) {
      int first = plan.hosts() - plan.killed() + 1;
      recording.fault(strikes, 0, "crash", hosts(first, plan.hosts()));
    }
    if (plan.cut() > 0) {
      recording.fault(
          strikes,
          strikes + plan.cutNanos(),
          "partition",
          hosts(1, plan.cut()) + " from the others");
      recording.partitioned(strikes, (from, to) -> from <= plan.cut() && to > plan.cut());
      partitioned = true;
    }
  }

  private void healBy(long nowNanos) {
    long healNanos = CrowdTrial.STRIKES_NANOS + plan.cutNanos();
    if (partitioned && nowNanos >= healNanos) {
      partitioned = false;
      recording.partitioned(healNanos, (_, _) -> false);
    }
  }

  /** Formats a range of hosts as the report page expects it. */
  private static String hosts(int first, int last) {
    return "hosts=" + IntStream.rangeClosed(first, last).boxed().toList();
  }

  @Override
  public void ended(long atNanos, int host) {
    healBy(atNanos);
    recording.stopped(atNanos, host);
  }

  @Override
  public void believes(long atNanos, int host, int other, @Nullable MemberState state) {
    healBy(atNanos);
    recording.believed(
        atNanos, host, other, state == null ? null : state.name().toLowerCase(Locale.ROOT));
  }

  @Override
  public void sends(long atNanos, int from, int to, int bytes) {
    recording.message(atNanos, from, to, RunObserver.DATAGRAMS, bytes);
  }

  /** Renders the report as a self-contained HTML page. */
  String html(CrowdTrial.Outcome outcome, String command) {
    healBy(CrowdTrial.STRIKES_NANOS + plan.nanos());
    TreeMap<String, Double> rates = new TreeMap<>();
    put(rates, "seconds to first detection (median over failed hosts)", outcome.first());
    put(
        rates,
        "seconds until half of the hosts detected it (median over failed hosts)",
        outcome.half());
    put(rates, "seconds until all hosts detected all failures", outcome.all());
    put(
        rates,
        "seconds after the partition until no healthy host was marked failed",
        outcome.whole());
    rates.put("bytes sent per host per second", outcome.bytes());
    if (outcome.wrong() != null) {
      rates.put("healthy hosts marked failed", (double) outcome.wrong());
    }
    RunResult result =
        new RunResult(
            "crowd",
            plan.seed(),
            outcome.traceHash(),
            CrowdTrial.STRIKES_NANOS + plan.nanos(),
            System.nanoTime() - beganNanos,
            outcome.events(),
            List.of(),
            new TreeMap<>(),
            rates,
            List.of(),
            List.of());
    HtmlReport.Subject subject =
        new HtmlReport.Subject(
            "crowd of " + plan.hosts(),
            IntStream.rangeClosed(1, plan.hosts()).mapToObj(ScenarioHost::plain).toList(),
            command,
            null);
    return HtmlReport.of(subject, result, recording, command);
  }

  private static void put(Map<String, Double> rates, String name, @Nullable Integer millis) {
    if (millis != null) {
      rates.put(name, millis / 1e3);
    }
  }
}
