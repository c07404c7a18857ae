package io.weft.overlay.agent.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GenerationsTest {
  private static final long STORED = 1_800_000_000_000L;

  @Test
  void unsavedStartsAreOrderedByTheClock() {
    for (long wall = STORED - 300_000; wall < STORED + 700_000; wall += 1_000) {
      assertThat(Generations.next(STORED, wall + 1_000))
          .isGreaterThanOrEqualTo(Generations.next(STORED, wall) + 10);
    }
  }

  @Test
  void unsavedStartsDifferEvenIfTheClockIsDecadesBehind() {
    assertThat(LongStream.range(0, 600).map(seconds -> Generations.next(STORED, seconds * 1_000)))
        .doesNotHaveDuplicates()
        .allMatch(generation -> generation >= Generations.afterRun(STORED));
  }

  @Test
  void anOrdinaryStartUsesTheClock() {
    assertThat(Generations.next(STORED, STORED + 14_000)).isEqualTo(STORED + 14_000);
  }
}
