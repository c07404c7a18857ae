package io.weft.overlay.time;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeoutClockTest {
  private final TimeoutClock clock = new TimeoutClock();

  @ParameterizedTest
  @CsvSource({"16, 80, 1, 90", "16, 0, 1, 15", "16, 80, 16, 240", "1, 5, 16, 165"})
  void onlyTheRemainingTimeFollowsTheStretch(int from, long changed, int to, long due) {
    long start = -1_000;
    clock.setStretch(start, from);
    Deadline deadline = clock.after(start, 15);
    long rescaled = TimeoutClock.rescale(start + changed, deadline.nanos(), from, to);
    clock.setStretch(start + changed, to);
    assertThat(deadline.nanos()).isEqualTo(start + due).isEqualTo(rescaled);
  }

  @ParameterizedTest
  @CsvSource({"1, 16", "16, 1", "3, 7"})
  void anExpiredTimeoutStaysExpired(int from, int to) {
    clock.setStretch(0, from);
    Deadline deadline = clock.after(1, 15);
    long now = deadline.nanos();
    clock.setStretch(now, to);
    assertThat(deadline.nanos()).isLessThanOrEqualTo(now);
  }
}
