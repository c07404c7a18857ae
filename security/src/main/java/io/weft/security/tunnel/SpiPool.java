package io.weft.security.tunnel;

import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** Allocates random, unique inbound SPIs. */
final class SpiPool {
  private final RandomGenerator random;
  private final int block;
  private final TreeSet<Integer> allocated = new TreeSet<>();

  /** Reserves {@code followers} consecutive SPIs after each allocated one. */
  SpiPool(RandomGenerator random, int followers) {
    block = followers == 0 ? 1 : 2 * Integer.highestOneBit(followers);
    this.random = random;
  }

  int allocate() {
    // A few thousand SAs among 2^31 values rarely collide.
    int spi;
    do {
      spi = random.nextInt(SaKeys.MIN_SPI, Integer.MAX_VALUE) & -block;
    } while (!allocated.add(spi));
    return spi;
  }

  void release(int spi) {
    allocated.remove(spi);
  }
}
