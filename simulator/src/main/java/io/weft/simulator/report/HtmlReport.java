package io.weft.simulator.report;

import io.weft.gossip.testing.CheapSigner;
import io.weft.simulator.fleet.RunResult;
import io.weft.simulator.scenario.Invariants;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.scenario.Scenarios;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Renders a run as a self-contained HTML file. */
public final class HtmlReport {
  private static final String TEMPLATE = "/io/weft/simulator/report/report.html";
  private static final String HISTORY_SCRIPT = "/io/weft/simulator/report/history.js";
  private static final String HISTORY_MARK = "/*HISTORY*/";
  private static final String DATA_MARK = "/*DATA*/null";
  private static final String TITLE_MARK = "<!--TITLE-->";
  private static final double NANOS_PER_SECOND = 1e9;
  private static final double ROUND = 1e4;

  private HtmlReport() {}

  /**
   * The reported scenario.
   *
   * @param text its settings in readable form
   * @param notChecked the unchecked invariants; null if none was checked
   */
  public record Subject(
      String name, List<ScenarioHost> hosts, String text, @Nullable List<String> notChecked) {
    public Subject {
      hosts = List.copyOf(hosts);
      notChecked = notChecked == null ? null : List.copyOf(notChecked);
    }

    public static Subject of(Scenario scenario) {
      return new Subject(
          scenario.name(),
          scenario.hosts(),
          Scenarios.write(scenario),
          Invariants.notChecked(scenario.expect()));
    }
  }

  /**
   * Renders the report.
   *
   * @param replay the command that repeats the run
   */
  public static String of(Subject subject, RunResult result, Recording recording, String replay) {
    ObjectNode data = JsonNodeFactory.instance.objectNode();
    summary(data, subject, result, replay);
    recorded(data, recording, result.virtualNanos());
    data.putPOJO("history", recording.histories().select(result));
    recording.anomaly(result).ifPresent(anomaly -> data.putPOJO("anomaly", anomaly));
    try {
      // Escape '<', so that no text can close the script element.
      String json = new ObjectMapper().writeValueAsString(data).replace("<", "\\u003c");
      String title = subject.name() + ", seed " + result.seed();
      return template(TEMPLATE)
          .replace(HISTORY_MARK, template(HISTORY_SCRIPT).replace("\nexport ", "\n"))
          .replace(TITLE_MARK, title)
          .replace(DATA_MARK, json);
    } catch (JacksonException e) {
      throw new IllegalStateException("cannot serialize as JSON", e);
    }
  }

  private static double seconds(long nanos) {
    return Math.round(nanos / NANOS_PER_SECOND * ROUND) / ROUND;
  }

  private static void summary(ObjectNode data, Subject subject, RunResult result, String replay) {
    data.put("scenario", subject.name());
    data.put("seed", String.valueOf(result.seed()));
    data.put("traceHash", result.traceHash());
    data.put("end", seconds(result.virtualNanos()));
    data.put("wall", seconds(result.wallNanos()));
    data.put("events", result.events());
    data.put("replay", replay);
    data.put("yaml", subject.text());
    ArrayNode hosts = data.putArray("hosts");
    for (ScenarioHost host : subject.hosts()) {
      hosts.addObject().put("n", host.number()).put("name", host.name());
    }
    ArrayNode violations = data.putArray("violations");
    result
        .violations()
        .forEach(v ->
            violations
                .addObject()
                .put("invariant", v.invariant())
                .put("at", seconds(v.atNanos()))
                .put("detail", v.detail()));
    List<String> notChecked = subject.notChecked();
    if (notChecked != null) {
      notChecked.forEach(data.putArray("notJudged")::add);
      data.putPOJO("unexercised", result.unexercised());
      data.putPOJO("invariants", Invariants.ALL);
    }
    ObjectNode sometimes = data.putObject("sometimes");
    result.sometimes().forEach(sometimes::put);
    ObjectNode rates = data.putObject("rates");
    result.rates().forEach(rates::put);
    ArrayNode notes = data.putArray("notes");
    result.notes().forEach(notes::add);
    data.put("simplified", CheapSigner.SIMPLIFIED);
  }

  private static void recorded(ObjectNode data, Recording recording, long endNanos) {
    data.put("matrix", recording.matrix());
    data.put("eventsLeftOut", recording.eventsLeftOut());
    data.put("arrowsLeftOut", recording.arrowsLeftOut());
    data.put("arrowsFrom", seconds(recording.arrowsFromNanos()));
    data.put("changesLeftOut", recording.changesLeftOut());
    ArrayNode events = data.putArray("log");
    recording
        .events()
        .forEach(e ->
            events
                .addArray()
                .add(seconds(e.atNanos()))
                .add(e.kind())
                .add(e.host())
                .add(e.detail()));
    ArrayNode beliefs = data.putArray("beliefs");
    recording
        .beliefs()
        .forEach(b ->
            beliefs
                .addArray()
                .add(seconds(b.atNanos()))
                .add(b.host())
                .add(b.other())
                .add(b.state()));
    ArrayNode lanes = data.putArray("lanes");
    recording
        .lanes()
        .forEach(c -> lanes.addArray().add(seconds(c.atNanos())).add(c.host()).add(c.state()));
    data.putPOJO("steps", recording.steps().rows());
    data.put("stepsLeftOut", recording.steps().earlierLeftOut());
    data.put("laterStepsLeftOut", recording.steps().laterLeftOut());
    data.putPOJO("sides", recording.sides());
    data.putPOJO("leaders", recording.leaders(endNanos));
    data.putPOJO("writes", recording.writes());
    data.putPOJO("failedWrites", recording.failedWrites());
    data.put("writesLeftOut", recording.writesLeftOut());
    ArrayNode bands = data.putArray("faults");
    recording
        .bands()
        .forEach(b ->
            bands
                .addArray()
                .add(seconds(b.atNanos()))
                .add(seconds(b.untilNanos()))
                .add(b.kind())
                .add(b.detail()));
    ArrayNode arrows = data.putArray("messages");
    recording
        .arrows()
        .forEach(a ->
            arrows
                .addArray()
                .add(seconds(a.atNanos()))
                .add(a.from())
                .add(a.to())
                .add(a.channel())
                .add(a.bytes()));
    ObjectNode traffic = data.putObject("traffic");
    recording
        .bytesByChannel()
        .forEach((channel, bySecond) -> {
          ArrayNode points = traffic.putArray(channel);
          bySecond.forEach((second, bytes) -> points.addArray().add(second).add(bytes));
        });
    ObjectNode latency = data.putObject("latency");
    latencies(latency.putArray("datagrams"), recording.latencies(true));
    latencies(latency.putArray("links"), recording.latencies(false));
    ArrayNode counts = data.putArray("counts");
    recording
        .counts(endNanos)
        .forEach((second, states) -> {
          ObjectNode at = counts.addObject().put("at", second);
          states.forEach(at::put);
        });
  }

  /** Adds a row per second: the second, and its mean and worst latency in milliseconds. */
  private static void latencies(ArrayNode into, Map<Integer, Recording.Latency> bySecond) {
    bySecond.forEach((second, l) ->
        into.addArray()
            .add(second)
            .add(l.totalNanos() / 1e6 / l.messages())
            .add(l.worstNanos() / 1e6));
  }

  static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }

  static String template(String name) {
    try (InputStream in = HtmlReport.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new AssertionError("missing from the jar: " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + name, e);
    }
  }
}
