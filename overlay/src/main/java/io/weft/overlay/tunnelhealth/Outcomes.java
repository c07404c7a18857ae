package io.weft.overlay.tunnelhealth;

/** Which of the last probes were answered. */
final class Outcomes {
  /** The number of probe outcomes that are kept. */
  static final int WINDOW = 64;

  private long lost;
  private int count;

  void add(boolean answered) {
    lost = lost << 1 | (answered ? 0 : 1);
    count = Math.min(WINDOW, count + 1);
  }

  void clear() {
    lost = 0;
    count = 0;
  }

  /** The percentage of recent probes that were lost, or -1 if there were none. */
  int lossPercent() {
    return count == 0 ? -1 : (100 * Long.bitCount(lost) + count / 2) / count;
  }
}
