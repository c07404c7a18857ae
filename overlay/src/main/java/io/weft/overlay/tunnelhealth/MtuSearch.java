package io.weft.overlay.tunnelhealth;

/** Seeks the longest packet that passes, by bisection. */
final class MtuSearch {
  /** ESP pads to this: lengths between make no difference on the underlay. */
  static final int STEP_BYTES = 4;

  private int passes;
  private int fails;

  /**
   * Starts a search between two packet lengths.
   *
   * @param passes known to pass
   * @param fails known not to
   */
  MtuSearch(int passes, int fails) {
    this.passes = passes;
    this.fails = fails;
  }

  /** Whether {@link #passes} is the longest. */
  boolean ended() {
    return fails - passes <= STEP_BYTES;
  }

  int passes() {
    return passes;
  }

  /** The length to try next. */
  int tries() {
    int middle = (passes + fails) / 2;
    int rounded = middle - middle % STEP_BYTES;
    return rounded > passes ? rounded : middle;
  }

  /** Records whether a packet of length {@link #tries} passed. */
  void tried(boolean passed) {
    int tried = tries();
    if (passed) {
      passes = tried;
    } else {
      fails = tried;
    }
  }
}
