package io.weft.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.WeftMain;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.MembersRead;
import io.weft.simulator.history.RoundMark;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** What is made of a folder that was written round by round. */
class KeptRunTest {
  private final AtomicLong clock = new AtomicLong();
  private final HistoryRecorder recorder = new HistoryRecorder(() -> clock.addAndGet(100_000_000));
  private final StringWriter out = new StringWriter();

  @TempDir Path matrix;
  private RunDirectory run;

  /** Those of the last round's history. */
  private int lines;

  @BeforeEach
  void begin() throws IOException {
    run =
        RunDirectory.create(
            matrix.resolve("members/kill-one"),
            new RunPlan("lab", "members", "kill:one", 3, 2, 20, 7, Hold.SHORT, 0));
    Files.createDirectory(run.part(1));
  }

  /** A round at whose end a holds b to be so; null: it is never read. */
  private void round(int number, @Nullable String state) throws IOException {
    RoundMark.record(recorder, List.of("a", "b"), number);
    if (state != null) {
      ObjectNode value =
          (ObjectNode) new MembersRead("a", new TreeMap<>(Map.of("b", state))).toJson();
      value.putArray("hosts").add("b");
      for (String f : List.of("members", "members-after-heal")) {
        recorder.invoke("reader-" + number, f, null);
        recorder.ok("reader-" + number, f, value);
      }
    }
    lines = recorder.history().size();
    run.add(1, recorder.drain());
    assertThat(recorder.history()).isEmpty();
  }

  private void counts(int number, String... gaps) throws IOException {
    run.add(
        new RoundResult(
            number,
            1,
            "kill-one+loss",
            "",
            2,
            2,
            0,
            null,
            1_800,
            List.of(),
            List.of(gaps),
            null,
            null,
            null,
            lines));
  }

  private int report(Path folder, String... more) {
    String[] line =
        Stream.concat(Stream.of("chaos", "report", folder.toString()), Stream.of(more))
            .toArray(String[]::new);
    return WeftMain.run(new PrintWriter(out, true), new PrintWriter(out, true), line);
  }

  @Test
  void uncheckedRoundDoesNotPass() throws IOException {
    round(1, "alive");
    counts(1);
    round(2, null);
    assertThat(report(run.path(), "--check")).as("one that was cut short does not count").isZero();

    counts(2, "nobody was read");
    for (Path folder : List.of(run.path(), matrix)) {
      assertThat(report(folder)).isEqualTo(5);
      assertThat(report(folder, "--check")).isEqualTo(5);
    }
    assertThat(out.toString()).contains("UNJUDGED", "'membership' had nothing to check");
  }

  @Test
  void aRoundWhoseHistoryIsGoneIsNoPass() throws IOException {
    round(1, "alive");
    counts(1);
    counts(2);
    assertThat(report(run.path(), "--check")).isEqualTo(5);
  }

  @Test
  void matrixIsSummarizedRenderedAndRecheckedFromItsHistories() throws IOException {
    round(1, "alive");
    counts(1);
    round(2, "failed");
    counts(2);

    assertThat(report(matrix)).isZero();
    assertThat(matrix.resolve("index.html")).content().contains("kill:one");
    assertThat(report(matrix, "--check")).isEqualTo(1);
    assertThat(out.toString())
        .containsPattern("all +1 +2 +4 +4 +0 +0 +0 +1.00")
        .contains("kill-one  part 1", "INV-MEM-5");
  }

  @Test
  void thePageHasBeliefsCallsAndLogsThatCannotEndItsScript() throws IOException {
    round(1, "alive");
    round(2, "failed");
    Files.writeString(run.part(1).resolve("a.log"), "</script>said\n");
    run.draw();

    Timeline.View view = RunPage.of(run).timeline();
    assertThat(view.beliefs())
        .containsEntry(
            "a of b",
            List.of(new Timeline.Span(0.4, 1.0, "alive"), new Timeline.Span(1.0, 1.0, "failed")));
    assertThat(view.rounds()).extracting(Timeline.Span::what).containsExactly("1", "2");
    assertThat(view.steps().getFirst().longestMillis).isEqualTo(100);
    assertThat(run.path().resolve("report.html"))
        .content()
        .contains("/script>said", "--hold 0s..1500ms")
        .doesNotContain("</script>said");
  }

  @Test
  void aRoundThatCouldNotBeDoneIsNoPass() throws IOException {
    round(1, "alive");
    counts(1);
    run.addError(1, "nothing is lost on the way");
    assertThat(List.of(report(run.path()), report(matrix))).containsOnly(5);
    assertThat(out.toString()).contains("nothing is lost on the way", "errors: 1");
    assertThat(CheckResult.again(run))
        .extracting(CheckResult::outcome)
        .containsExactly(Verdict.Outcome.VALID, Verdict.Outcome.UNKNOWN);
  }

  @Test
  void halfALineOfHistoryLosesNoRoundThatCounts() throws IOException {
    round(1, "alive");
    counts(1);
    round(2, "alive");
    Path history = run.part(1).resolve("history.jsonl");
    Files.writeString(history, "{\"index\":6,", StandardOpenOption.APPEND);
    assertThat(List.of(report(run.path()), report(run.path(), "--check"))).containsOnly(0);

    lines = 0; // as an older build has kept it
    counts(2);
    assertThat(report(run.path(), "--check")).as("unless it may be of such a round").isEqualTo(5);

    Files.writeString(history, "\n", StandardOpenOption.APPEND);
    assertThat(report(run.path(), "--check")).as("a whole line must be right").isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{\"index\":6,"})
  void aRoundThatCountsAndHasLostItsEndIsNoPass(String rest) throws IOException {
    round(1, "alive");
    lines++;
    counts(1);
    Files.writeString(run.part(1).resolve("history.jsonl"), rest, StandardOpenOption.APPEND);
    assertThat(report(run.path(), "--check")).isEqualTo(5);
    assertThat(out.toString()).contains("the history of round 1 is truncated");
  }

  @Test
  void aDamagedRoundIsNamed() throws IOException {
    counts(1);
    Files.writeString(run.path().resolve("rounds.jsonl"), "{\n", StandardOpenOption.APPEND);
    assertThat(report(run.path())).isEqualTo(2);
    assertThat(out.toString()).contains("rounds.jsonl is damaged in line 2");
  }

  @Test
  void aRunThatItsTimeLimitEndedIsNotRepeatedWithoutEnd() throws IOException {
    run.resize(RunPlan.MAX_ROUNDS);
    round(1, "alive");
    counts(1);
    assertThat(report(run.path())).isZero();
    assertThat(out.toString()).contains("--rounds 1 ", "--resume " + run.path() + " --time-limit");

    run.addError(1, "the fault did not take hold");
    assertThat(run.summary().command()).as("with the one that failed").contains("--rounds 2 ");
  }

  @Test
  void aCheckInJsonIsOneObjectWithTheVerdict() throws IOException {
    round(1, "failed");
    counts(1);
    assertThat(report(run.path(), "--check", "-o", "json")).isEqualTo(1);
    JsonNode said = new JsonMapper().readTree(out.toString());
    assertThat(said.path("outcome").asString()).isEqualToIgnoringCase("invalid");
    assertThat(said.path("judgements")).isNotEmpty();
  }

  @Test
  void aDamagedPlanIsNamed() throws IOException {
    Files.writeString(run.path().resolve("run.json"), "{\"backend\":");
    assertThat(report(run.path())).isEqualTo(2);
    assertThat(out.toString()).contains("run.json is damaged");
  }

  @Test
  void halfALineLosesOneRound() throws IOException {
    counts(1);
    Path rounds = run.path().resolve("rounds.jsonl");
    Files.writeString(rounds, Files.readString(rounds) + "{\"round\":2,");
    assertThat(run.rounds()).hasSize(1);
    counts(2);
    assertThat(run.rounds()).hasSize(2);
  }
}
