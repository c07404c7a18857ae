package io.weft.simulator.figures;

/** Nearest-rank quantiles, which are always measured values. */
public final class Quantile {
  private Quantile() {}

  /**
   * Returns a quantile's index among sorted values.
   *
   * @param share in (0, 1]; 0.5 is the median
   * @throws IllegalArgumentException if there are no values or the share is out of range
   */
  public static int index(int values, double share) {
    if (values < 1 || !(share > 0 && share <= 1)) {
      throw new IllegalArgumentException("quantile " + share + " of " + values + " values");
    }
    return (int) Math.ceil(share * values) - 1;
  }
}
