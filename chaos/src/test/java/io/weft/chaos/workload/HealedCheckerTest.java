package io.weft.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.MembersRead;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;

/** Known-good and known-bad histories of what two hosts believe after a heal. */
class HealedCheckerTest {
  private final AtomicLong clock = new AtomicLong();
  private final HistoryRecorder recorder = new HistoryRecorder(clock::incrementAndGet);

  private Verdict believes(String f, Map<String, String> states) {
    MembersRead read = new MembersRead("a", new TreeMap<>(states));
    recorder.invoke("c", f, JsonNodeFactory.instance.objectNode());
    recorder.ok("c", f, HealedChecker.withHosts(read, List.of("a", "b")));
    return new HealedChecker().check(recorder.history());
  }

  @Test
  void allAliveIsValid() {
    assertThat(believes(HealedChecker.HEALED, Map.of("a", "alive", "b", "alive")).outcome())
        .isEqualTo(Verdict.Outcome.VALID);
  }

  @Test
  void memberStillFailedOrUnknownIsAViolation() {
    assertThat(believes(HealedChecker.HEALED, Map.of("a", "alive", "b", "failed")).violations())
        .extracting(Verdict.Violation::invariant, Verdict.Violation::detail)
        .containsExactly(
            org.assertj.core.groups.Tuple.tuple("INV-MEM-5", "a sees b as failed after the heal"));
    assertThat(believes(HealedChecker.HEALED, Map.of("a", "alive")).violations()).hasSize(2);
  }

  @Test
  void viewsDuringAFaultAreNotChecked() {
    assertThat(believes(MembersRead.F, Map.of("a", "alive", "b", "failed")).outcome())
        .isEqualTo(Verdict.Outcome.UNKNOWN);
  }
}
