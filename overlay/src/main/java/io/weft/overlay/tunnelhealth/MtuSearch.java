package io.weft.overlay.tunnelhealth;

/** Finds the path MTU by binary search. */
final class MtuSearch {
  /**
   * The search granularity. ESP pads to a multiple of it, so lengths in between are equal on the
   * underlay.
   */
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

  /** Whether the search is complete, so that {@link #passes} is the path MTU. */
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
