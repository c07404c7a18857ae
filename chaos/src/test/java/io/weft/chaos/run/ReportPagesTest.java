package io.weft.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.chaos.cluster.Footprint;
import io.weft.gossip.transport.Channel;
import io.weft.node.cli.WeftMain;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.RoundMark;
import io.weft.simulator.scenario.Invariants;
import io.weft.testing.Browser;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The simulator's and the chaos suite's reports, in Chromium. */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReportPagesTest {
  @AutoClose private Browser browser;

  @BeforeAll
  void start() throws IOException {
    browser = new Browser();
  }

  @Test
  void theSimulatorReportOpensOnThePartitionAndShowsItsSides(@TempDir Path directory)
      throws IOException {
    Path scenario =
        Files.writeString(
            directory.resolve("split.yaml"),
            """
            hosts: 3
            duration: 30s
            workload:
              - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
              - {at: 4s, attach: {network: blue, perHost: 1}}
              - {at: 5s, every: 1s, until: 25s, write: {}}
            faults:
              - {at: 8s, for: 20s, partition: [[leader], rest]}
            """);
    Path report = directory.resolve("run.html");
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    assertThat(
            WeftMain.run(
                out, out, "sim", "run", scenario.toString(), "--report", report.toString()))
        .as("%s", text)
        .isZero();

    browser.open(report.toUri().toString());

    assertThat(browser.texts("#sides")).containsExactly("Partition: 1 | 2, 3");
    assertThat(browser.texts("#lanes .side"))
        .containsExactly(
            "side A, cut off from 2, 3", "side B, cut off from 1", "side B, cut off from 1");
    assertThat(browser.texts("#lanes .leader"))
        .anyMatch(term -> term.startsWith("host 1, term 1,"))
        .anyMatch(term -> term.matches("host [23], term .*"));
    assertThat(browser.texts("#writes circle"))
        .contains("20.00 s, host 1: failed")
        .anyMatch(write -> write.matches("21.00 s, host 2: [0-9.]+ ms"));
    assertThat(browser.texts("#matrix rect"))
        .contains("2 believes 1 is failed", "2 believes 3 is alive");
    assertThat(browser.evaluate("D.lanes.some(([at, , state]) => state === 'failed' && at < 28)"))
        .isEqualTo("false");
    assertThat(browser.texts("#invariants div"))
        .hasSameSizeAs(Invariants.ALL)
        .allMatch(row -> row.startsWith("held") || row.startsWith("not exercised"))
        .anyMatch(row -> row.matches("(?s)held.*INV-NET-1.*"))
        .anyMatch(row -> row.matches("(?s)not exercised.*INV-SVC-1.*"))
        .anyMatch(row -> row.contains("at most one leader"));
    List<String> failed =
        browser.texts("#writes circle").stream().filter(write -> write.endsWith("failed")).toList();
    long onHost1 = failed.stream().filter(write -> write.contains("host 1")).count();
    assertThat(browser.texts("#verdicts p").getLast())
        .startsWith(failed.size() + " failed writes (host 1: " + onHost1)
        .contains("longest write gap", "1 election,");
    assertThat(browser.texts("#writes text.writer"))
        .startsWith("host 1")
        .hasSameElementsAs(failed.stream().map(write -> write.split(", |:", -1)[1]).toList());
    for (Channel channel : Channel.values()) {
      assertThat(browser.evaluate("CHANNELS." + channel)).as("%s", channel).startsWith("#");
    }
    assertThat(browser.evaluate("Object.values(CHANNELS).join()").split(",", -1))
        .doesNotHaveDuplicates();
    assertThat(
            browser
                .evaluate(
                    "[...$('traffic').querySelectorAll('polyline')].map(line => line.getAttribute('stroke')).join()")
                .split(",", -1))
        .hasSizeGreaterThan(4)
        .doesNotHaveDuplicates();
    browser.click("#arrows");
    browser.screenshot("run");
    assertThat(redElements()).isEmpty();
    assertThat(browser.texts("#log").getFirst())
        .containsPattern("attached 10\\.32\\.")
        .doesNotContain("/10.");
    assertThat(browser.errors()).isEmpty();
  }

  /** The markup of the elements that are painted in a strong colour with a hue near red. */
  private String redElements() throws IOException {
    return browser.evaluate(
        """
        [...document.querySelectorAll('body *')].filter(element =>
          ['color', 'backgroundColor', 'fill', 'stroke'].some(paint => {
            const [r, g, b] = getComputedStyle(element)[paint].match(/[0-9.]+/g) ?? [];
            return r - Math.max(g, b) > 50 && g - b < 40;
          })).map(element => element.outerHTML).join()
        """
            .replace('\n', ' '));
  }

  @Test
  void aViolationIsRed(@TempDir Path directory) throws IOException {
    Path scenario =
        Files.writeString(
            directory.resolve("late.yaml"),
            """
            hosts: 3
            duration: 10s
            faults: [{at: 8s, crash: {hosts: [3], loseUnsynced: true}}]
            expect: {convergedWithin: 500ms}
            """);
    Path report = directory.resolve("run.html");
    PrintWriter out = new PrintWriter(new StringWriter());
    assertThat(WeftMain.run(out, out, "sim", "run", scenario.toString(), "--report=" + report))
        .isEqualTo(1);

    browser.open(report.toUri().toString());

    browser.screenshot("run-violated");
    assertThat(redElements()).contains("class=\"verdict bad\"", "class=\"failure\"");
  }

  @Test
  void theExperimentReportPlotsEveryRun(@TempDir Path directory) throws IOException {
    Path scenario =
        Files.writeString(
            directory.resolve("pause.yaml"),
            """
            hosts: 3
            duration: 25s
            workload: [{at: 4s, every: 500ms, until: 22s, write: {}}]
            faults: [{at: 5s, pause: {hosts: [3]}}]
            """);
    Path report = directory.resolve("experiment.html");
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    String[] command = {
      "sim",
      "experiment",
      scenario.toString(),
      "--vary=faults[0].for=100ms,15s",
      "--seeds=1",
      "--report=" + report
    };
    assertThat(WeftMain.run(out, out, command)).as("%s", text).isZero();

    browser.open(report.toUri().toString());

    assertThat(browser.texts("#detectionSeconds .never")).containsExactly("seed 1: never");
    assertThat(browser.count("#detectionSeconds .run")).isEqualTo(1);
    assertThat(browser.count("#convergenceSeconds circle")).isEqualTo(2);
    assertThat(
            browser.count("#writeLatencyP99Millis circle, #elections circle, #suspicions circle"))
        .isEqualTo(6);
    assertThat(browser.texts(".availability tr:first-child td"))
        .containsSubsequence("host 1", "host 2", "host 3", "4 s", "6 s", "20 s");
    assertThat(browser.texts(".availability tr + tr td:last-child").subList(0, 2))
        .as("host 3 in each variant")
        .map(Double::valueOf)
        .satisfiesExactly(
            shortPause -> assertThat(shortPause).isEqualTo(100),
            longPause -> assertThat(longPause).isLessThan(30));
    assertThat(
            browser.evaluate(
                "[...document.querySelectorAll('td:not(.plot)')].some(cell => cell.scrollWidth > cell.clientWidth)"))
        .as("a figure overflows its cell")
        .isEqualTo("false");
    browser.screenshot("experiment");
    assertThat(redElements()).isEmpty();
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void theChaosReportPlotsASeriesOnlyOnceItHasTwoPoints(@TempDir Path directory)
      throws IOException {
    RunDirectory run =
        RunDirectory.create(
            directory.resolve("run"),
            new RunPlan("lab", "members", "kill:one", 3, 2, 20, 7, Hold.SHORT, 0));
    Files.createDirectory(run.part(1));
    AtomicLong clock = new AtomicLong();
    HistoryRecorder recorder = new HistoryRecorder(() -> clock.addAndGet(1_000_000_000));
    var footprints = new TreeMap<>(Map.of("a", new Footprint(100 << 20, 50)));
    for (int round = 1; round <= 2; round++) {
      RoundMark.record(recorder, List.of("a"), round);
      recorder.invoke("reader-" + round, "read", null);
      recorder.ok("reader-" + round, "read", null);
      int lines = recorder.history().size();
      run.add(1, recorder.drain());
      run.add(
          new RoundResult(
              round,
              1,
              "kill-one",
              "",
              1,
              1,
              0,
              null,
              4,
              List.of(),
              List.of(),
              footprints,
              null,
              null,
              lines));
      run.draw();

      browser.open(run.path().resolve("report.html").toUri().toString());

      assertThat(browser.count("svg[aria-label$='after each round']"))
          .isEqualTo(round == 1 ? 0 : 2);
    }
    assertThat(browser.errors()).isEmpty();
  }
}
