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
    // A sender has one counter for all peers, so gaps grow with the cluster: clear whole words.
    int position = (int) (from % WINDOW);
    for (int left = (int) (counter - from) + 1; left > 0; ) {
      int offset = position % Long.SIZE;
      int bits = Math.min(left, Long.SIZE - offset);
      seen[position / Long.SIZE] &= ~(-1L >>> (Long.SIZE - bits) << offset);
      position = (position + bits) % WINDOW;
      left -= bits;
    }
  }
}
