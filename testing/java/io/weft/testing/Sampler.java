package io.weft.testing;

import java.util.SplittableRandom;

/**
 * The source of randomness for a {@link Gen}, biased toward boundary values.
 *
 * <p>In the first three tries, every number and length is its minimum, its maximum and the value
 * nearest zero, in that order. Every tenth try combines only boundary values. Other tries mix
 * boundary values, powers of two, small values and uniform ones.
 */
public final class Sampler {
  static final int FIXED_TRIES = 3;

  private final SplittableRandom random;
  private final long attempt;

  Sampler(long seed, long attempt) {
    this.random = new SplittableRandom(seed);
    this.attempt = attempt;
  }

  /** True with the given probability. */
  public boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  int index(int size) {
    return random.nextInt(size);
  }

  long seed() {
    return attempt <= FIXED_TRIES ? between(Long.MIN_VALUE, Long.MAX_VALUE) : random.nextLong();
  }

  long between(long min, long max) {
    long origin = Math.clamp(0, min, max);
    if (attempt <= FIXED_TRIES) {
      return attempt == 1 ? min : attempt == 2 ? max : origin;
    }
    long candidate =
        switch (attempt % 10 == 0 ? 0 : index(10)) {
          case 0 -> boundary(min, max, origin);
          case 1 -> sign(min) * powerOfTwo(min, max) + random.nextInt(-1, 2);
          case 2, 3, 4 -> origin + sign(min) * random.nextLong(powerOfTwo(min, max));
          default -> uniform(min, max);
        };
    return min <= candidate && candidate <= max ? candidate : uniform(min, max);
  }

  private long boundary(long min, long max, long origin) {
    long[] values = {min, min + 1, max - 1, max, origin + random.nextInt(-2, 3)};
    return Math.clamp(values[index(values.length)], min, max);
  }

  private long powerOfTwo(long min, long max) {
    int bits = Long.SIZE - Long.numberOfLeadingZeros(Math.abs(min) | Math.abs(max));
    return 1L << (1 + index(Math.clamp(bits, 1, Long.SIZE - 2)));
  }

  private long sign(long min) {
    return min < 0 && random.nextBoolean() ? -1 : 1;
  }

  private long uniform(long min, long max) {
    if (max < Long.MAX_VALUE) {
      return random.nextLong(min, max + 1);
    }
    return min == Long.MIN_VALUE ? random.nextLong() : random.nextLong(min - 1, max) + 1;
  }
}
