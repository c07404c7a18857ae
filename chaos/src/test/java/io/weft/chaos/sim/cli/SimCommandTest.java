package io.weft.chaos.sim.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.WeftMain;
import io.weft.simulator.history.HistoryCodec;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The commands as a user types them. */
class SimCommandTest {
  private static final String SMALL =
      """
      hosts: 3
      duration: 25s
      workload:
        - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
        - {at: 4s, attach: {network: blue, perHost: 1}}
      faults:
        - {at: 10s, for: 5s, isolate: {hosts: [3]}}
      expect: {convergedWithin: 60s}
      """;

  @TempDir Path folder = Path.of("set by JUnit");

  private record Answer(int code, String out, String err) {
    JsonNode json() throws IOException {
      return new ObjectMapper().readTree(out);
    }
  }

  private static Answer weft(String... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code = WeftMain.run(new PrintWriter(out), new PrintWriter(err), args);
    return new Answer(code, out.toString(), err.toString());
  }

  private String file(String text) throws IOException {
    return Files.writeString(folder.resolve("small.yaml"), text).toString();
  }

  @Test
  void aReportCoversAScenarioWhoseHostNumbersHaveGaps() throws IOException {
    String file =
        file(
            """
            hosts: [{name: h1}, {name: h2}, {number: 8, name: h8}]
            duration: 20s
            faults: [{at: 5s, for: 5s, partition: [[1, 2], [8]]}]
            """);
    Path report = folder.resolve("run.html");
    Answer answer = weft("sim", "run", file, "--report", report.toString());

    assertThat(answer.code()).as(answer.out() + answer.err()).isZero();
    assertThat(report).content().contains("{\"hosts\":[8],\"cutOffFrom\":[1,2]}");
  }

  @Test
  void a_run_answers_with_the_contracts_keys_and_the_same_hash_each_time() throws IOException {
    String file = file(SMALL);
    String report = folder.resolve("run.html").toString();
    Answer first = weft("sim", "run", file, "--seed", "7", "-o", "json", "--report", report);
    Answer again =
        weft("sim", "run", file, "--seed", "7", "-o", "json", "--trace", folder + "/t.jsonl");
    assertThat(first.code()).as(first.out() + first.err()).isZero();
    assertThat(first.json().propertyNames())
        .contains(
            "scenario",
            "seed",
            "traceHash",
            "virtualSeconds",
            "wallSeconds",
            "events",
            "violations",
            "sometimes",
            "report");
    assertThat(first.json().path("scenario").asString()).isEqualTo("small");
    assertThat(again.json().path("traceHash")).isEqualTo(first.json().path("traceHash"));
    assertThat(Path.of(report))
        .content()
        .contains("<svg id=\"lanes\"", "\"latency\":{\"datagrams\":[[")
        .doesNotContain("/*DATA*/");
    assertThat(Files.readAllLines(folder.resolve("t.jsonl")))
        .hasSizeGreaterThan(100)
        .allSatisfy(line -> assertThat(new ObjectMapper().readTree(line).has("time")).isTrue());
  }

  @Test
  void a_crowd_is_drawn_and_what_it_cannot_do_is_refused_at_once() throws IOException {
    Path report = folder.resolve("crowd.html");
    String[] small = {"--hosts", "130", "--kill", "3", "--seconds", "20", "--report", "" + report};
    Answer answer = weft(concat(new String[] {"sim", "crowd", "-o", "json"}, small));
    assertThat(answer.code()).as(answer.err()).isZero();
    assertThat(answer.json().path("allSeconds").asDouble()).isPositive();
    assertThat(answer.json().path("wronglyFailed").asInt(-1)).isZero();
    assertThat(report)
        .content()
        .contains("crowd of 130", "\"matrix\":false", "hosts=[128, 129, 130]");
    assertThat(weft("sim", "crowd", "--kill", "2147483647", "--cut", "1").code()).isEqualTo(2);
    assertThat(weft("sim", "crowd", "--cut", "5", "--for", "90").code()).isEqualTo(2);
    assertThat(weft("sim", "crowd", "--report", folder + "/no/x.html").code()).isEqualTo(2);
  }

  private static String[] concat(String[] first, String[] second) {
    return Stream.of(first, second).flatMap(Stream::of).toArray(String[]::new);
  }

  @Test
  void a_sweep_answers_with_the_contracts_keys_and_fails_on_a_mark_that_is_never_met()
      throws IOException {
    Answer good = weft("sim", "sweep", file(SMALL), "--seeds", "1..2", "--twice", "-o", "json");
    assertThat(good.code()).as(good.out() + good.err()).isZero();
    assertThat(good.json().path("seeds").asInt()).isEqualTo(2);
    assertThat(good.json().path("passed").asInt()).isEqualTo(2);
    assertThat(good.json().path("failed").isArray()).isTrue();
    assertThat(good.json().has("eventsPerSecond")).isTrue();
    assertThat(good.json().has("virtualSecondsPerSecond")).isTrue();
    assertThat(good.json().path("exemptions").isObject()).isTrue();
    assertThat(good.json().at("/checks/INV-RAFT-1/all").asLong()).isPositive();
    assertThat(good.json().at("/checks/INV-RAFT-1/exemptShare").isNumber()).isTrue();
    String never = SMALL.replace("60s}", "60s, sometimes: [host-left]}");
    Answer bad = weft("sim", "sweep", file(never), "--seeds", "1..1");
    assertThat(bad.code()).isEqualTo(1);
    assertThat(bad.out())
        .contains("NEVER MET: host-left")
        .containsPattern("checked INV-RAFT-1: \\d+, of which 0 exempt \\(0.00%\\)");
  }

  @Test
  void a_malformed_scenario_is_refused_with_file_line_and_what_is_allowed() throws IOException {
    String file = file("hosts: 3\nfaults:\n  - {at: 5s, crash: {hosts: [9]}}\nseed: x\n");
    Answer answer = weft("sim", "run", file);
    assertThat(answer.code()).isEqualTo(2);
    assertThat(answer.err())
        .contains(
            file + ":3: faults[0].crash.hosts[0]: '9' is not allowed; it must be a host's number")
        .contains(file + ":4: seed: 'x' is not allowed");
    String mark = file("hosts: 3\nexpect:\n  sometimes: [host-left, foo]\n");
    Answer unknown = weft("sim", "run", mark);
    assertThat(unknown.code()).isEqualTo(2);
    assertThat(unknown.err())
        .contains(mark + ":3: expect.sometimes[1]: 'foo' is not allowed; it must be one of")
        .contains("leader-changed");
    assertThat(weft("sim", "run", "no-such-thing").code()).isEqualTo(2);
    assertThat(weft("sim", "sweep", "random", "--seeds", "5..1").code()).isEqualTo(2);
    assertThat(weft("sim", "sweep", "random", "--jobs", "0").code()).isEqualTo(2);
  }

  @Test
  void client_operations_are_written_as_a_readable_history() throws IOException {
    String contended =
        """
        name: small
        duration: 15s
        hosts: 3
        workload:
          - {at: 5s, every: 200ms, contend: {networks: 1, users: 2}}
        faults:
          - {at: 8s, for: 2s, isolate: {hosts: [2]}}
        """;
    Path history = folder.resolve("answers.jsonl");
    Answer run = weft("sim", "run", file(contended), "-o", "json", "--history", history.toString());
    assertThat(run.code()).as(run.out() + run.err()).isZero();
    assertThat(run.json().path("sometimes").path("answers-in-order").asInt()).isEqualTo(1);
    List<Operation> told = HistoryCodec.read(history);
    assertThat(told).filteredOn(o -> o.type() == OperationType.OK).hasSizeGreaterThan(20);
    assertThat(told).extracting(Operation::f).contains("create-network", "isolate");
  }

  @Test
  @Tag("ci")
  void cutting_off_the_leader_scales_with_the_hosts_and_is_measured() throws IOException {
    String file =
        file(
            """
            hosts: 3
            duration: 30s
            workload: [{at: 6s, every: 500ms, until: 28s, write: {}}]
            faults: [{at: 10s, for: 12s, partition: [[leader], rest]}]
            """);
    Path csv = folder.resolve("runs.csv");
    Answer table = weft("sim", "experiment", file, "--vary=hosts=3,4", "--seeds=1", "--csv=" + csv);
    assertThat(table.code()).as(table.out()).isZero();
    assertThat(table.err()).doesNotContain("warning");
    assertThat(table.out().replaceAll(" +", " "))
        .containsSubsequence("Write latency, p99 (ms)", "Elections hosts=4 1 ", "Suspicions")
        .containsSubsequence(
            "host 1 host 2 host 3 host 4\nhosts=3", " -\nhosts=4", "0 s 6 s 8 s 10 s");

    List<String> lines = Files.readAllLines(csv);
    List<String> header = List.of(lines.getFirst().split(",", -1));
    String[] four = lines.getLast().split(",", -1);
    ToDoubleFunction<String> cell = column -> Double.parseDouble(four[header.indexOf(column)]);
    assertThat(header).doesNotHaveDuplicates().hasSameSizeAs(four);
    assertThat(cell.applyAsDouble("availability.byHost.1")).isLessThan(50);
    assertThat(cell.applyAsDouble("availability.byHost.4")).isGreaterThan(75);
    assertThat(cell.applyAsDouble("availability.overTime.8")).isEqualTo(100);
    assertThat(cell.applyAsDouble("availability.overTime.16")).as("3 of 4 hosts").isEqualTo(75);
    assertThat(cell.applyAsDouble("suspicions")).as("3 each way").isGreaterThanOrEqualTo(6);
    assertThat(cell.applyAsDouble("writeLatencyP50Millis"))
        .isPositive()
        .isLessThan(cell.applyAsDouble("writeLatencyP99Millis"));
  }

  @Test
  @Tag("ci")
  void a_runs_history_has_each_write_that_its_rates_count() throws IOException {
    String file =
        file(
            """
            hosts: 3
            duration: 30s
            workload:
              - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
              - {at: 4s, createService: {name: web, network: blue}}
              - {at: 6s, every: 500ms, until: 20s, write: {}}
            faults: [{at: 10s, for: 18s, partition: [[leader], rest]}]
            """);
    Path path = folder.resolve("history.jsonl");
    JsonNode run = weftJson("sim", "run", file, "--history=" + path);
    List<Operation> history = HistoryCodec.read(path);
    assertThat(history)
        .filteredOn(line -> line.type() == OperationType.OK)
        .map(line -> line.f() + " " + line.value())
        .anyMatch(line -> line.matches("write .*CreateNetwork.*applied.*"))
        .anyMatch(line -> line.matches("write .*CreateService.*applied.*"))
        .anyMatch(line -> line.contains("\"groups\":[[\"h1\"],[\"h2\",\"h3\"]]"));
    Map<OperationType, Long> writes =
        history.stream()
            .filter(line -> line.f().equals("write"))
            .collect(Collectors.groupingBy(Operation::type, Collectors.counting()));
    long failed = run.at("/rates/writes-failed").asLong();
    long sent =
        run.at("/availability/overTime").findValues("writes").stream()
            .mapToLong(JsonNode::asLong)
            .sum();
    assertThat(sent).as("with those that create join tokens").isGreaterThanOrEqualTo(2 + 29);
    assertThat(failed).isPositive();
    assertThat(writes)
        .containsEntry(OperationType.INVOKE, sent)
        .containsEntry(OperationType.OK, sent - failed)
        .containsKey(OperationType.INFO);
    assertThat(run.at("/availability/byHost/1/percent").asDouble(-1)).isZero();
    assertThat(
            run.at("/availability/byHost").findValues("failed").stream()
                .mapToLong(JsonNode::asLong)
                .sum())
        .isEqualTo(failed);
  }

  @Test
  @Tag("ci")
  void a_run_without_faults_has_no_elections_or_suspicions() throws IOException {
    assertThat(weft("sim", "run", file("{hosts: 3, duration: 10s}")).out())
        .contains("elections = 0", "suspicions = 0");
  }

  /** Each is a format: picocli warns of a percent sign that is not written twice. */
  @Test
  void every_text_of_the_help_is_well_formed() {
    for (Class<?> type : SimCommand.class.getAnnotation(Command.class).subcommands()) {
      Command command = type.getAnnotation(Command.class);
      List<String> texts = new ArrayList<>(List.of(command.description()));
      texts.addAll(List.of(command.footer()));
      for (Field field : type.getDeclaredFields()) {
        Option option = field.getAnnotation(Option.class);
        texts.addAll(option == null ? List.of() : List.of(option.description()));
      }
      assertThat(texts)
          .as(command.name())
          .allSatisfy(t -> assertThat(t.replace("%%", "").replace("%n", "")).doesNotContain("%"));
    }
  }

  @Test
  void file_errors_are_reported_before_the_run() throws IOException {
    String file = file(SMALL);
    String nowhere = folder + "/nowhere/x";
    for (String option : List.of("--report", "--trace", "--history")) {
      Answer run = weft("sim", "run", "random", "--twice", option, nowhere);
      assertThat(run.code()).as(option).isEqualTo(2);
      assertThat(run.err()).contains("no directory " + folder + "/nowhere").hasLineCount(1);
      assertThat(run.out()).isEmpty();
    }
    Answer shrink = weft("sim", "shrink", file, "--out", nowhere);
    assertThat(shrink.code()).isEqualTo(2);
    assertThat(shrink.err()).contains("no directory " + folder + "/nowhere");
    Answer over = weft("sim", "run", file, "--report", folder.toString());
    assertThat(over.code()).isEqualTo(2);
    assertThat(over.err()).contains("is a directory; specify a file");
    Answer folderAsScenario = weft("sim", "run", folder.toString());
    assertThat(folderAsScenario.code()).isEqualTo(2);
    assertThat(folderAsScenario.err()).contains("is a directory, not a file");
    Answer range = weft("sim", "sweep", "random", "--seeds", "abc");
    assertThat(range.code()).isEqualTo(2);
    assertThat(range.err()).contains("'abc' is not a range of seeds");
  }

  @Test
  void a_host_that_the_scenario_does_not_have_cannot_be_followed() throws IOException {
    String file = file(SMALL);
    for (String host : List.of("4", "0", "-1")) {
      Answer answer = weft("sim", "replay", file, "--host", host);
      assertThat(answer.code()).as(host).isEqualTo(2);
      assertThat(answer.err()).contains("'" + host + "'", "hosts 1, 2, 3").hasLineCount(1);
    }
  }

  @Test
  void the_library_is_listed_and_a_drawn_scenario_can_be_shown() throws IOException {
    assertThat(
            weft("sim", "list", "-o", "json").json().path("scenarios").findValuesAsString("name"))
        .contains("minority-keeps-working", "random");
    String shown = weft("sim", "show", "random", "--seed", "5").out();
    assertThat(shown).contains("seed: 5").contains("faults:").doesNotContain("random:");
  }

  @Test
  @Tag("slow")
  void nothing_is_shrunk_when_nothing_is_violated() throws IOException {
    Answer answer = weft("sim", "shrink", file(SMALL), "--out", folder + "/smaller.yaml");
    assertThat(answer.code()).isEqualTo(1);
    assertThat(answer.out()).contains("nothing to shrink");
    assertThat(folder.resolve("smaller.yaml")).doesNotExist();
  }

  @Test
  void coordinates_come_near_the_truth() throws IOException {
    String[] few = {"sim", "coordinates", "--hosts", "20", "--seconds", "200", "--runs", "2"};
    Answer text = weft(few);
    assertThat(text.code()).as(text.err()).isZero();
    assertThat(text.out()).contains("MEDIAN ERROR");
    JsonNode answer = weftJson(few);
    for (JsonNode run : answer.path("runs")) {
      assertThat(run.path("known").asDouble()).isEqualTo(1);
      assertThat(run.path("medianError").asDouble()).isBetween(0.0, 0.15);
    }
    assertThat(weftJson(few)).as("the same way each time").isEqualTo(answer);
    assertThat(weft("sim", "coordinates", "--hosts", "2").code()).isEqualTo(2);
  }

  @Test
  @Tag("ci")
  void an_experiment_varies_scenario_fields_and_keeps_undetected_outages() throws IOException {
    String file =
        file(
            """
            hosts: 2
            duration: 30s
            workload: [{at: 8s, every: 500ms, until: 28s, write: {}}]
            faults: [{at: 8s, for: 1s, isolate: {hosts: [2]}}]
            """);
    Path csv = folder.resolve("runs.csv");
    JsonNode variants =
        weftJson(
                "sim",
                "experiment",
                file,
                "--vary=hosts=[a,b,c]",
                "--vary=faults[0].for=100ms,20s",
                "--seeds=1..2",
                "--csv=" + csv)
            .path("variants");
    assertThat(variants.at("/0/config/hosts").asString()).isEqualTo("[a,b,c]");
    assertThat(variants.at("/0/rates/commits").propertyNames())
        .containsExactly("mean", "p95", "worst", "runs");
    assertThat(variants.at("/0/measures/detectionSeconds/never").asInt()).isEqualTo(2);
    assertThat(variants.at("/0/measures/writeAvailabilityPercent/min").asDouble()).isEqualTo(100);
    assertThat(variants.at("/1/measures/detectionSeconds/max").asDouble()).isBetween(1.0, 20.0);
    assertThat(variants.at("/1/measures/writeAvailabilityPercent/median").asDouble())
        .as("one of three hosts is cut off")
        .isBetween(60.0, 72.0);
    assertThat(csv)
        .content()
        .hasLineCount(5)
        .startsWith("faults[0].for,hosts,seed,violations,detectionSeconds,")
        .contains("\n100ms,\"[a,b,c]\",1,0,inf,");

    JsonNode run = variants.at("/1/runs/1");
    String replay = run.path("replay").asString().replace("'", "").substring("weft ".length());
    assertThat(weftJson(replay.split(" ", -1)).path("traceHash")).isEqualTo(run.path("traceHash"));
  }

  @Test
  void an_experiment_counts_a_run_that_never_converged() throws IOException {
    String file =
        file(
            "{hosts: 3, duration: 10s, faults: [{at: 8s, crash: {hosts: [3], loseUnsynced: true}}]}");
    Answer answer =
        weft("sim", "experiment", file, "--vary=expect.convergedWithin=500ms", "--seeds=1");
    assertThat(answer.code()).isEqualTo(1);
    assertThat(answer.out())
        .containsPattern("Convergence.*never +1 +1/1")
        .containsPattern("Detection.*never +1 +1/1")
        .contains("no writes during the faults", "--seed 1 --set expect.convergedWithin=500ms");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          network.loss=1%,lots    | 'lots' is not allowed
          network.los=1%          | allowed: latency, loss
          gossip.probeInterval=x  | config.gossip.probeInterval:
          host=3                  | scenario field
          hosts=3,2               | hosts=2: faults[0].isolate.hosts[0]:
          hosts=3,                | hosts: '' is not allowed
          hosts=[a,b              | hosts=[a,b:
          hosts[0].region=eu      | hosts is not a list
          faults.for=1s           | such as faults[0]
          faults[1].for=1s        | faults[1] does not exist
          faults[x]=1             | is not a field
          seed=1,2                | has its own option
          hosts                   | is not a key with a value
          """,
      quoteCharacter = '"')
  void a_bad_variation_gets_one_error_and_no_run(String vary, String error) throws IOException {
    Answer answer = weft("sim", "experiment", file(SMALL), "--vary", vary);
    assertThat(answer.code()).isEqualTo(2);
    assertThat(answer.out()).isEmpty();
    assertThat(answer.err()).hasLineCount(1).contains(error);
  }

  @Test
  void experiments_answer_with_a_row_for_each_of_what_was_asked() throws IOException {
    String[] rapid = {
      "sim", "rapid", "--members", "20", "--sick", "2", "--seconds", "20", "--presets", "weft"
    };
    JsonNode all = weftJson(rapid);
    assertThat(all.path("rows").findValuesAsString("fault"))
        .containsExactly("crash", "flip-flop", "ingress-loss");
    String[] endpoints = {
      "sim", "endpoints", "--hosts", "5", "--seconds", "20", "--seeds", "1..2", "--loss", "0,5"
    };
    JsonNode changes = weftJson(endpoints);
    assertThat(changes.path("rows").findValuesAsString("lossPercent"))
        .containsExactly("0.0", "5.0");
    for (JsonNode row : changes.path("rows")) {
      assertThat(row.path("changes").asInt()).isPositive();
      assertThat(row.path("missing").asInt(-1)).isZero();
    }
    assertThat(weft("sim", "rapid", "--faults", "none").code()).isEqualTo(2);
    assertThat(weft("sim", "rapid", "--presets", "none").code()).isEqualTo(2);
    assertThat(weft("sim", "rapid", "--jobs", "0").code()).isEqualTo(2);
    assertThat(weft("sim", "endpoints", "--loss", "100").code()).isEqualTo(2);
  }

  @Test
  void speed_runs_a_crowd_and_tells_what_it_did() throws IOException {
    String[] crowd = {"sim", "speed", "--hosts", "20", "--warm", "5", "--seconds", "5"};
    Answer text = weft(crowd);
    assertThat(text.code()).as(text.err()).isZero();
    assertThat(text.out()).contains("EVENTS/S");
    JsonNode run = weftJson(crowd).path("runs").path(0);
    assertThat(run.path("events").asLong()).isGreaterThan(20 * 5);
    assertThat(run.path("unknown").asDouble()).as("all know each other").isZero();
    assertThat(run.path("traceHash"))
        .as("a crowd takes the same way each time")
        .isEqualTo(weftJson(crowd).path("runs").path(0).path("traceHash"));
    Answer join =
        weft(
            "sim",
            "speed",
            "--hosts",
            "20",
            "--join",
            "--warm",
            "0",
            "--seconds",
            "30",
            "-o",
            "json");
    assertThat(join.json().path("runs").path(0).path("unknown").asDouble()).isZero();

    assertThat(weft("sim", "speed", "--hosts", "0"))
        .satisfies(bad -> assertThat(bad.code()).isEqualTo(2))
        .satisfies(bad -> assertThat(bad.err()).contains("--hosts must be 1 to"));
  }

  private static JsonNode weftJson(String... args) throws IOException {
    List<String> all = new ArrayList<>(List.of(args));
    all.addAll(List.of("-o", "json"));
    return weft(all.toArray(String[]::new)).json();
  }
}
