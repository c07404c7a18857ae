package io.weft.vxlan.esp;

import java.util.Arrays;

/**
 * The anti-replay window (RFC 4303, section 3.4.3 and appendix A2), as a ring of words (RFC 6479).
 * Packets carry the low 32 bits of a 64-bit sequence number.
 *
 * <p>Call {@link #infer}, then {@link #fresh} as a cheap filter, then authenticate, and only then
 * {@link #accept}.
 */
public final class ReplayWindow {
  private static final int WORDS = 128;
  private static final int WORD_BITS = 64;

  /** The window's size: 8,128 packets, because fair queueing reorders an SA's inner flows. */
  public static final int SIZE = (WORDS - 1) * WORD_BITS;

  /** An invalid sequence number. */
  public static final long NONE = -1;

  private final long[] seen = new long[WORDS];
  private long highest;

  /** A window that rejects everything up to this number, for when the bitmap is lost. */
  public static ReplayWindow after(long highest) {
    ReplayWindow window = new ReplayWindow();
    Arrays.fill(window.seen, -1L);
    window.seen[word(highest)] = -1L >>> (WORD_BITS - 1 - highest % WORD_BITS);
    window.highest = highest;
    return window;
  }

  /** The highest number accepted; 0 before the first. */
  public long highest() {
    return highest;
  }

  /**
   * Infers the high 32 bits, placing the number within 2^31 of the highest. RFC 4303, appendix
   * A2.2, would place a late packet almost 2^32 ahead, where it looks like a forgery.
   *
   * @return {@link #NONE} if it would be negative
   */
  public long infer(int low) {
    int behind = (int) highest - low;
    return Math.max(NONE, highest - behind);
  }

  /** Whether the number is unseen and not behind the window. */
  public boolean fresh(long sequence) {
    if (sequence <= 0) {
      return false;
    }
    if (sequence > highest) {
      return true;
    }
    return highest - sequence < SIZE && (seen[word(sequence)] & 1L << (sequence % WORD_BITS)) == 0;
  }

  /** Records an authenticated number, and returns whether it was fresh. */
  public boolean accept(long sequence) {
    if (!fresh(sequence)) {
      return false;
    }
    if (sequence > highest) {
      long fromWord = highest / WORD_BITS;
      long toWord = sequence / WORD_BITS;
      long clear = Math.min(toWord - fromWord, WORDS);
      for (long i = 1; i <= clear; i++) {
        seen[(int) ((fromWord + i) % WORDS)] = 0;
      }
      highest = sequence;
    }
    seen[word(sequence)] |= 1L << (sequence % WORD_BITS);
    return true;
  }

  private static int word(long sequence) {
    return (int) (sequence / WORD_BITS % WORDS);
  }
}
