package io.weft.overlay.tunnelhealth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Tries;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Whatever happened to a path before: once it is left alone, it is held to be what it is. */
class RandomPathsTest {
  private static final int SEEDS = Tries.of(300);
  private static final int DISTURBANCES = 12;

  /** The most that a path in trouble may cost: a pair of probes each 300 ms, or a search. */
  private static final long MOST_BYTES_A_SECOND = 16_000;

  private static void disturb(TwoWays.Way way, SplittableRandom random) {
    switch (random.nextInt(5)) {
      case 0 -> way.cut = !way.cut;
      case 1 -> way.mtu = 68 + random.nextInt(TwoWays.FULL_BYTES - 68 + 1);
      case 2 -> way.loss = random.nextDouble();
      case 3 -> way.latencyMillis = random.nextInt(400);
      default -> {
        way.cut = false;
        way.mtu = TwoWays.FULL_BYTES;
        way.loss = 0;
      }
    }
  }

  private static void assertPathState(TwoWays.Host host, TwoWays.Host other) {
    PathStatus status = host.status();
    boolean cut = host.out.cut || other.out.cut;
    if (cut) {
      assertThat(status.state()).isEqualTo(PathState.DOWN);
    } else if (host.out.mtu < TwoWays.FULL_BYTES) {
      assertThat(status.state()).isEqualTo(PathState.DEGRADED);
      // Lengths between two multiples of four make no difference on the underlay.
      assertThat(status.passesBytes()).isBetween(host.out.mtu - 3, host.out.mtu);
    } else {
      assertThat(status.state()).isEqualTo(PathState.UP);
    }
  }

  @Test
  void aPathThatIsLeftAloneIsHeldToBeWhatItIs() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      TwoWays world = new TwoWays(seed).connected();
      for (int i = 0; i < DISTURBANCES; i++) {
        disturb(random.nextBoolean() ? world.one.out : world.two.out, random);
        long before = world.one.sentBytes;
        long millis = 1_000L + random.nextInt(20_000);
        world.run(millis);
        assertThat((world.one.sentBytes - before) * 1000 / millis)
            .as("bytes a second with seed %d", seed)
            .isLessThan(MOST_BYTES_A_SECOND);
      }
      world.one.out.loss = 0;
      world.two.out.loss = 0;
      world.run(40_000);
      try {
        assertPathState(world.one, world.two);
        assertPathState(world.two, world.one);
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }
}
