package io.weft.vxlan.user;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class PaceTest {
  private static final long TURN_NANOS = 20_000;

  private final Pace pace = new Pace(0);
  private long now;

  /** The share of a second that others get, if it waits for so long after each turn. */
  private double shareOfOthers(long waitNanos) {
    long rested = 0;
    for (long end = now + 1_000_000_000; now < end; now += TURN_NANOS) {
      long rest = pace.pauseDue(now) + waitNanos;
      pace.idled(now, now + rest);
      now += rest;
      rested += rest;
    }
    return rested / 1e9;
  }

  @Test
  void underAFloodOthersGetHalfAtFirstAndThenATenth() {
    for (int second = 0; second < 5; second++) {
      assertThat(shareOfOthers(0)).isCloseTo(0.5, within(0.01));
    }
    double _ = shareOfOthers(0);
    assertThat(shareOfOthers(0)).isCloseTo(0.09, within(0.005));
    assertThat(shareOfOthers(500)).as("short waits count").isCloseTo(0.09, within(0.005));
  }

  @Test
  void onlyAStreamIsHeldBackAndOnlyWhileItLasts() {
    pace.sent(1_500, 0);
    assertThat(pace.isStreaming(1)).isFalse();
    pace.sent(60_000, 10);
    assertThat(pace.isStreaming(11)).isTrue();
    assertThat(pace.isStreaming(10 + Pace.STREAM_GAP_NANOS)).isFalse();
  }

  @Test
  void afterTheLastFrameOfAStreamItLooksForMoreThreeTimesAtMost() {
    pace.sent(60_000, 0);
    assertThat(pace.isStreaming(3 * Pace.PAUSE_NANOS)).isFalse();
  }
}
