package io.weft.overlay.agent.control;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BackoffTest {
  private final Backoff backoff = new Backoff(100, 500);

  @Test
  void doublesUpToTheLimitUntilReset() {
    for (long expected : new long[] {100, 200, 400, 500, 500}) {
      assertThat(backoff.millis()).isEqualTo(expected);
      backoff.increase();
    }
    backoff.reset();
    assertThat(backoff.millis()).isEqualTo(100);
  }

  @Test
  void anOverrideExceedsTheLimitUntilTheNextIncrease() {
    backoff.set(4_000);
    assertThat(backoff.millis()).isEqualTo(4_000);
    backoff.increase();
    assertThat(backoff.millis()).isEqualTo(500);
  }
}
