package io.weft.gossip.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkBudgetTest {
  private static final long MILLI = 1_000_000;

  private final WorkBudget budget = new WorkBudget();
  private long now;

  /** Starts as much of the work as it may, and returns how much that was. */
  private int run(int seconds, int runMillis, int waitMillis, Work work) {
    int started = 0;
    for (int i = 0; i < seconds; i++) {
      now += 1_000 * MILLI;
      budget.observe(now, runMillis * MILLI, waitMillis * MILLI, 0);
      while (budget.tryStart(now, work, 1)) {
        started++;
      }
    }
    return started;
  }

  @Test
  void neitherAnIdleNorABusyAgentOnASharedCpuIsLate() {
    run(30, 1, 20, Work.PROBE);
    assertThat(budget.isLate()).isFalse();
    run(30, 300, 700, Work.PROBE);
    assertThat(budget.isLate()).isFalse();
  }

  @Test
  void aStarvedHostDoesFarLessButNeverStopsAndRecovers() {
    assertThat(run(10, 10, 0, Work.HANDSHAKE)).isBetween(500, 600);
    run(5, 5, 995, Work.HANDSHAKE);
    assertThat(budget.stretch()).isEqualTo(WorkBudget.MAX_STRETCH);
    assertThat(run(60, 5, 995, Work.HANDSHAKE)).isBetween(15, 30);
    run(20, 10, 0, Work.HANDSHAKE);
    assertThat(budget.isLate()).isFalse();
  }

  private void queue(int... delaysMillis) {
    for (int millis : delaysMillis) {
      now += 500 * MILLI;
      budget.observe(now, 250 * MILLI, 250 * MILLI, millis * MILLI);
    }
  }

  @Test
  void aBacklogStretchesTimeoutsUntilItHasDrained() {
    queue(20, 200, 240, 240);
    assertThat(budget.isLate()).isFalse();
    queue(300);
    assertThat(budget.suspicionStretch()).isEqualTo(2);
    queue(1_000, 4_000, 16_000);
    assertThat(budget.stretch()).isEqualTo(3);
    assertThat(budget.suspicionStretch()).isEqualTo(3);
    assertThat(budget.isStarved()).isFalse();
    queue(1, 1, 1, 1, 1);
    assertThat(budget.isLate()).isFalse();
    assertThat(budget.suspicionStretch()).isEqualTo(1);
  }

  @Test
  void aSinglePauseIsNoBacklog() {
    queue(1, 5_000, 5_000);
    assertThat(budget.isLate()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "10, 100, 2, 1, 1",
    "10, 130, 3, 1, 1",
    "10, 220, 5, 1, 1",
    "40, 300, 3, 1, 1",
    "40, 400, 4, 5, 4",
    "100, 770, 3, 8, 3",
    "30, 500, 6, 15, 6",
    "5, 995, 16, 16, 16"
  })
  void suspicionsLengthenWithTheTimeSpentWaiting(
      int runMillis, int waitMillis, int stretch, int suspicionStretch, int probeStretch) {
    run(30, runMillis, waitMillis, Work.PROBE);
    assertThat(budget.stretch()).isEqualTo(stretch);
    assertThat(budget.suspicionStretch()).isEqualTo(suspicionStretch);
    assertThat(budget.probeStretch()).isEqualTo(probeStretch);
  }

  @Test
  void suspicionsShortenSoonAfterTheLoadEnds() {
    run(30, 40, 600, Work.PROBE);
    assertThat(budget.suspicionStretch()).isEqualTo(WorkBudget.MAX_STRETCH);
    run(7, 10, 20, Work.PROBE);
    assertThat(budget.isLate()).isTrue();
    assertThat(budget.suspicionStretch()).isLessThanOrEqualTo(2);
  }

  @Test
  void probesLeaveRoomForHandshakesAndThoseForKeyExchanges() {
    run(1, 0, 0, Work.PROBE);
    assertThat(budget.readyNanos(Work.HANDSHAKE)).isLessThan(now);
    run(1, 0, 0, Work.HANDSHAKE);
    assertThat(budget.tryStart(now, Work.PROBE, 1)).isFalse();
    assertThat(budget.tryStart(now, Work.KEY_EXCHANGE, 1)).isTrue();
  }

  @Test
  void endlessRedialsLeaveRoomForProbes() {
    int probes = 0;
    for (; now < 10_000 * MILLI; now += MILLI) {
      boolean _ = budget.tryStart(now, Work.REDIAL, 1);
      probes += budget.tryStart(now, Work.PROBE, 1) ? 1 : 0;
    }
    assertThat(probes).isGreaterThan(9_000);
  }

  @Test
  void aFloodOfInboundWorkLeavesLittleDebt() {
    budget.charge(now, Work.HANDSHAKE, 1_000_000);
    assertThat(budget.readyNanos(Work.PROBE)).isBetween(1L, 4_000 * MILLI);
  }
}
