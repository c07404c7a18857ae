package io.weft.gossip.core;

/**
 * A sliding window over the last {@link #WIDTH} sequence numbers of one owner's events and queries.
 * Older numbers count as seen.
 */
final class DedupWindow {
  /**
   * The window's size. It exceeds the per-owner retention, so it covers every item still
   * circulating.
   */
  static final int WIDTH = 256;

  private final long[] seen = new long[WIDTH / Long.SIZE];
  private long generation = -1;
  private long highest;

  boolean isNew(long itsGeneration, long number) {
    if (itsGeneration != generation) {
      return itsGeneration > generation;
    }
    return number > highest || (number > highest - WIDTH && (word(number) & bit(number)) == 0);
  }

  void add(long itsGeneration, long number) {
    if (itsGeneration > generation) {
      generation = itsGeneration;
      highest = number;
      java.util.Arrays.fill(seen, 0);
    }
    for (long passed = Math.max(highest + 1, number - WIDTH + 1); passed <= number; passed++) {
      seen[index(passed)] &= ~bit(passed);
    }
    highest = Math.max(highest, number);
    seen[index(number)] |= bit(number);
  }

  private long word(long number) {
    return seen[index(number)];
  }

  private static int index(long number) {
    return (int) (number / Long.SIZE % (WIDTH / Long.SIZE));
  }

  private static long bit(long number) {
    return 1L << (number % Long.SIZE);
  }
}
