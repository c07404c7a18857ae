package io.weft.vxlan.user;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ModerationTest {
  private static final long SECOND = 1_000_000_000;

  private final Moderation moderation = new Moderation(0);
  private long now;
  private long coalescedBytes;

  /** A load of one packet per gap without moderation, and one batch per delay with it. */
  private double shareOfTimeModerated(long gapNanos, int batch) {
    long delayed = 0;
    for (long end = now + SECOND; now < end; ) {
      long delay = moderation.delayNanos();
      delayed += delay;
      now += gapNanos + delay;
      moderation.handled(delay > 0 ? batch : 1, coalescedBytes, now);
    }
    return delayed / (double) SECOND;
  }

  @Test
  void sparsePacketsAreNeverDelayed() {
    assertThat(shareOfTimeModerated(1_000_000, 1)).isZero();
  }

  @Test
  void oneConnectionPaysOnlyForRareTrials() {
    assertThat(shareOfTimeModerated(100_000, 1)).isLessThan(0.01);
  }

  @Test
  void clientsThatBatchingWouldSlowDownAreMostlyLeftAlone() {
    assertThat(shareOfTimeModerated(20_000, 8)).isLessThan(0.1);
  }

  @Test
  void bulkTrafficIsMostlyLeftAlone() {
    coalescedBytes = 64_000;
    assertThat(shareOfTimeModerated(30_000, 20)).isLessThan(0.05);
  }

  @Test
  void aFloodIsBatchedUntilItEnds() {
    assertThat(shareOfTimeModerated(30_000, 20)).isGreaterThan(0.85);
    assertThat(shareOfTimeModerated(100_000, 1)).isLessThan(0.02);
    assertThat(shareOfTimeModerated(30_000, 20)).isGreaterThan(0.8);
  }
}
