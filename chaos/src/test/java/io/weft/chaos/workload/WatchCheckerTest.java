package io.weft.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.view.RegistryChangeView;
import io.weft.node.api.view.RegistryChangesView;
import io.weft.node.api.view.RegistryEntryView;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.checker.linear.NetworkNames;
import io.weft.simulator.history.Fault;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.RoundMark;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.JsonNodeFactory;

/** Known-good and known-bad histories of clients that follow a registry with entries 1 to 9. */
class WatchCheckerTest {
  private final AtomicLong clock = new AtomicLong();
  private final HistoryRecorder recorder = new HistoryRecorder(clock::incrementAndGet);

  private static RegistryEntryView entry(long index, boolean reset, String id) {
    return new RegistryEntryView(
        index, "", reset, List.of(RegistryChangeView.of("network", id, null)));
  }

  private void told(String host, long after, long upTo, RegistryEntryView... entries) {
    recorder.invoke("c", WatchChecker.FOLLOW, JsonNodeFactory.instance.objectNode());
    recorder.ok(
        "c",
        WatchChecker.FOLLOW,
        WatchChecker.value(host, after, new RegistryChangesView(upTo, List.of(entries), false, 0)));
  }

  private void changes(String host, long after, long... indexes) {
    told(
        host,
        after,
        LongStream.of(indexes).max().orElse(after),
        LongStream.of(indexes)
            .mapToObj(index -> entry(index, false, "n" + index))
            .toArray(RegistryEntryView[]::new));
  }

  private void assertInvalid(String detail) {
    Verdict verdict = new WatchChecker().check(recorder.history());

    assertThat(verdict.violations())
        .extracting(Verdict.Violation::invariant, Verdict.Violation::detail)
        .containsExactly(org.assertj.core.groups.Tuple.tuple("INV-RAFT-1", detail));
  }

  @Test
  void sameEntriesInDifferentBatchesAreValid() {
    told("a", 0, 4, entry(3, true, "all"), entry(4, false, "n4"));
    changes("b", 4, 5, 7);
    changes("c", 3, 4, 5);
    changes("a", 5);
    changes("a", 5, 7, 9);

    Verdict verdict = new WatchChecker().check(recorder.history());

    assertThat(verdict.outcome()).isEqualTo(Verdict.Outcome.VALID);
    assertThat(verdict.judged()).isEqualTo(5);
  }

  @Test
  void anEntryThatOneHostLeavesOutIsFound() {
    changes("a", 3, 4, 5, 7);
    changes("b", 3, 4, 7);

    assertInvalid("b skipped entry 5: network n5 is gone");
  }

  @Test
  void anEntryThatIsAnotherElsewhereIsFound() {
    changes("a", 3, 4);
    told("b", 3, 4, entry(4, false, "x"));

    assertInvalid("b disagrees with another watcher on entry 4: network x is gone");
  }

  @Test
  void duplicateEntryIsAViolation() {
    changes("a", 4, 4, 5);

    assertInvalid("a delivered entry 4 again: \"network n4 is gone\"");
  }

  @Test
  void watchThatGoesBackwardsIsAViolation() {
    told("a", 7, 5, new RegistryEntryView[0]);

    assertInvalid("a goes back to entry 5, from 7");
  }

  private void caughtUp(long after, long upTo, RegistryEntryView... entries) {
    recorder.invoke("c", WatchChecker.CATCH_UP, JsonNodeFactory.instance.objectNode());
    recorder.ok(
        "c",
        WatchChecker.CATCH_UP,
        WatchChecker.value("a", after, new RegistryChangesView(upTo, List.of(entries), false, 0)));
  }

  private void removed(String id) {
    recorder.invoke("w", NetworkNames.REMOVE, NetworkCalls.keyed("blue", null));
    recorder.ok("w", NetworkNames.REMOVE, NetworkCalls.keyed("blue", id));
  }

  @Test
  void aWriteOfWhichNobodyIsToldIsFound() {
    caughtUp(0, 3, entry(3, true, "all"));
    removed("n4");
    removed("n5");
    caughtUp(3, 5, entry(4, false, "n4"));

    assertInvalid("no watcher was notified that network n5 is gone");
  }

  @ParameterizedTest
  @CsvSource({"n4, VALID", "n5, INVALID"})
  void oneHostThatTellsTheWholeRoundIsEnoughThoughTheLastResets(
      String written, Verdict.Outcome outcome) {
    caughtUp(0, 3, entry(3, true, "all"));
    removed(written);
    caughtUp(3, 5, entry(4, false, "n4"));
    caughtUp(3, 7, entry(7, true, "all"));

    assertThat(new WatchChecker().check(recorder.history()).outcome()).isEqualTo(outcome);
  }

  @ParameterizedTest
  @CsvSource({
    "crash, a b c, VALID",
    "crash, a b, UNKNOWN",
    "pause, a b c, UNKNOWN",
    "loss, a b c, UNKNOWN"
  })
  void resetMayHideAWriteOnlyIfEveryWatchWasReset(String f, String hosts, Verdict.Outcome outcome) {
    RoundMark.record(recorder, List.of("a", "b", "c"), 1);
    recorder.fault(f, new Fault.Crash(List.of(hosts.split(" ", -1))).toJson());
    caughtUp(0, 3, entry(3, true, "all"));
    removed("n4");
    caughtUp(3, 5, entry(5, true, "all"));

    assertThat(new WatchChecker().check(recorder.history()).outcome()).isEqualTo(outcome);
  }
}
