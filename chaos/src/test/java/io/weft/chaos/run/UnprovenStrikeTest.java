package io.weft.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.nemesis.FaultAction;
import io.weft.chaos.workload.Workloads;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import io.weft.simulator.history.RoundMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.JsonNodeFactory;

class UnprovenStrikeTest {
  private static FaultAction act(String f, String key) {
    return new FaultAction(f, JsonNodeFactory.instance.objectNode().put(key, "kill-one"));
  }

  private static void unproven() {
    throw new ClusterException("it still runs");
  }

  @Test
  void unconfirmedFaultIsIndeterminateButStillHealed(@TempDir Path dir) throws IOException {
    HistoryRecorder recorder = new HistoryRecorder(new AtomicLong()::incrementAndGet);
    RoundMark.record(recorder, List.of("a", "b", "c"), 1);
    FaultAction strike = act("crash", FaultSpan.STRIKES);
    assertThatThrownBy(() -> ChaosRun.record(recorder, strike, UnprovenStrikeTest::unproven))
        .hasMessage("it still runs");
    ChaosRun.record(recorder, act("restart", FaultSpan.LIFTS), () -> {});

    RunDirectory run =
        RunDirectory.create(
            dir.resolve("run"), new RunPlan("lab", "members", "kill", 3, 1, 20, 7, Hold.SHORT, 0));
    Files.createDirectory(run.part(1));
    run.add(1, recorder.drain());
    List<Operation> read = new ArrayList<>();
    run.histories(1, read::addAll);

    FaultSpan fault = FaultSpan.of(read).getFirst();
    assertThat(fault.lines())
        .extracting(Operation::type)
        .containsExactly(
            OperationType.INVOKE, OperationType.INFO, OperationType.INVOKE, OperationType.OK);
    assertThat(fault.proven()).isFalse();
    assertThat(fault.untilNanos()).isEqualTo(read.getLast().timeNanos());
    assertThat(RunPage.of(run).timeline().faults()).hasSize(1);
    assertThat(Workloads.all())
        .allSatisfy(workload ->
            assertThat(CheckResult.of(workload, read))
                .extracting(Verdict::outcome)
                .containsOnly(Verdict.Outcome.UNKNOWN));
  }
}
