package io.weft.security.keyring;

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
    long from = Math.max(newest + 1, counter - WINDOW + 1);
    // Count down, because counter + 1 can overflow.
    for (long left = counter - from; left >= 0; left--) {
      long passed = counter - left;
      seen[(int) (passed % WINDOW) / Long.SIZE] &= ~(1L << (passed % Long.SIZE));
    }
  }
}
