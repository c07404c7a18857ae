package io.weft.security.keyring;

import java.util.Arrays;

/** An anti-replay window over one sender's counters (RFC 6479). */
final class ReplayFilter {
  /** How far behind the newest counter a datagram may arrive. */
  static final int WINDOW = 512;

  private final long[] seen = new long[WINDOW / Long.SIZE];
  private long newest = -1;

  /** Records a non-negative counter, and returns whether it was new. */
  boolean accept(long counter) {
    if (counter <= newest - WINDOW) {
      return false;
    }
    if (counter > newest) {
      advance(counter);
      newest = counter;
    }
    int word = (int) (counter % WINDOW) / Long.SIZE;
    long bit = 1L << (counter % Long.SIZE);
    if ((seen[word] & bit) != 0) {
      return false;
    }
    seen[word] |= bit;
    return true;
  }

  /** Clears the bits that the window reuses as it slides to {@code counter}. */
  private void advance(long counter) {
    // A sender has one counter for all peers, so gaps grow with the cluster: clear whole words.
    long first = Math.max(newest + 1, counter - WINDOW + 1);
    int from = (int) (first % WINDOW);
    int to = (int) (counter % WINDOW);
    if (from > to) {
      clear(from, WINDOW - 1);
      from = 0;
    }
    clear(from, to);
  }

  /** Clears an inclusive range of bits. */
  private void clear(int from, int to) {
    int firstWord = from / Long.SIZE;
    int lastWord = to / Long.SIZE;
    long below = seen[firstWord] & ~(-1L << (from % Long.SIZE));
    long above = seen[lastWord] & (-2L << (to % Long.SIZE));
    Arrays.fill(seen, firstWord, lastWord + 1, 0);
    seen[firstWord] |= below;
    seen[lastWord] |= above;
  }
}
