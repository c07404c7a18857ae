package io.weft.simulator.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.simulator.checker.linear.KeyHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HistoryTest {
  private final History<Integer> history =
      new History<>(0, 1, (key, initial) -> new KeyHistory<>(key, initial, () -> 0, () -> 0));

  private void assertViolation(String operation) {
    assertThatThrownBy(history::assertLinearizable)
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith("key 'k' is not linearizable")
        .hasMessageEndingWith(operation);
  }

  @Test
  void onlyAConcurrentReadMayMissAWrite() {
    History.Call concurrent = history.read("k");
    history.write("k", 1).ok(null);
    concurrent.ok(0);
    history.read("other").ok(0);
    history.assertLinearizable();
    history.read("k").ok(0);
    assertViolation("read returned '0'");
  }

  @Test
  void unansweredWritesTakeEffectLaterAndAtMostOnce() {
    IntStream.rangeClosed(1, 100).forEach(value -> history.write("k", value));
    IntStream.of(0, 70, 3).forEach(value -> history.read("k").ok(value));
    history.assertLinearizable();
    history.read("k").ok(70);
    assertViolation("read returned '70'");
  }

  @Test
  void hundredsOfStalledCallsOnOneKeyAreDecided() {
    List<Runnable> stalled = new ArrayList<>();
    int[] register = {0};
    for (int i = 1; i <= 300; i++) {
      int value = i;
      History.Call write = history.write("k", value);
      History.Call read = history.read("k");
      stalled.add(() -> {
        register[0] = value;
        write.ok(null);
      });
      stalled.add(() -> read.ok(register[0]));
    }
    Collections.shuffle(stalled, new Random(1));
    stalled.forEach(Runnable::run);
    history.read("k").ok(register[0]);
    history.assertLinearizable();
    history.read("k").ok(0);
    assertViolation("read returned '0'");
  }

  @Test
  void aValueMayBeWrittenTwice() {
    for (int value : List.of(1, 2, 1, 0)) {
      history.write("k", value).ok(null);
      history.read("k").ok(value);
    }
    history.assertLinearizable();
    history.read("k").ok(1);
    assertViolation("read returned '1'");
  }

  @Test
  void aFailedWriteHasNoEffect() {
    history.write("k", 1).fail();
    history.read("k").ok(1);
    assertViolation("read returned '1'");
  }

  @Test
  void aLostUpdateIsFound() {
    history.write("k", 5);
    History.Call first = history.update("k", "increment", n -> n + 1, n -> n + 1);
    History.Call second = history.update("k", "increment", n -> n + 1, n -> n + 1);
    first.ok(6);
    history.assertLinearizable();
    second.ok(6);
    assertViolation("increment returned '6'");
  }

  @Test
  void theFirstResponseThatNoOrderExplainsIsBlamed() {
    var key = new KeyHistory<>("k", 0, () -> 0, () -> 0);
    History<Integer> counter = new History<>(0, 1, (_, _) -> key);
    History.Call first = counter.write("k", 1);
    counter.write("k", 2).ok(null);
    first.ok(null);
    counter.update("k", "increment", n -> n + 1, n -> n + 1).ok(9);
    counter.read("k").ok(9);
    assertThatThrownBy(counter::assertLinearizable).hasMessageEndingWith("increment returned '9'");
    assertThat(key.anomaly().orElseThrow().reason())
        .endsWith("leaves the value '2' or '1', so it should have returned '3' or '2'.");
  }

  @Test
  void theReasonAllowsForAWriteWithNoResponse() {
    var key = new KeyHistory<>("k", 0, () -> 0, () -> 0);
    History<Integer> register = new History<>(0, 1, (_, _) -> key);
    register.write("k", 1).ok(null);
    var _ = register.write("k", 2);
    register.read("k").ok(0);
    assertThatThrownBy(register::assertLinearizable).hasMessageEndingWith("read returned '0'");
    assertThat(key.anomaly().orElseThrow().reason())
        .contains("the value '1', or that of a write with no response.", "is the initial one");
  }

  @Test
  void misuseNeverPasses() {
    History.Call call = history.read("k");
    assertThatThrownBy(history::assertLinearizable).hasMessageContaining("no operation succeeded");
    assertThatThrownBy(() -> call.on(2)).hasMessageContaining("no host 2");
    call.ok(0);
    assertThatThrownBy(call::fail).hasMessageContaining("already ended");
  }
}
