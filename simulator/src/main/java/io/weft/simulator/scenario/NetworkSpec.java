package io.weft.simulator.scenario;

/**
 * The characteristics of a path, per direction. Fractions are in [0, 1).
 *
 * @param latencyMedianMicros one-way; positive
 * @param latencyP99Micros at least the median
 * @param loss the fraction of datagrams dropped
 * @param duplicate the fraction duplicated
 * @param reorder the fraction reordered
 * @param bandwidthBitsPerSecond 0 for unlimited
 * @param mtu the largest IP packet, in bytes
 */
public record NetworkSpec(
    long latencyMedianMicros,
    long latencyP99Micros,
    double loss,
    double duplicate,
    double reorder,
    long bandwidthBitsPerSecond,
    int mtu) {

  /** Checks the ranges. */
  public NetworkSpec {
    if (latencyMedianMicros <= 0 || latencyP99Micros < latencyMedianMicros) {
      throw new IllegalArgumentException(
          "the median latency must be above 0 and not above the 99th percentile");
    }
    share(loss);
    share(duplicate);
    share(reorder);
    if (bandwidthBitsPerSecond < 0 || mtu <= 0) {
      throw new IllegalArgumentException(
          "bandwidth must not be negative, and MTU must be positive");
    }
  }

  /** A lossless LAN: 0.5 ms median, 5 ms p99, unlimited bandwidth, MTU 1500. */
  public static NetworkSpec site() {
    return new NetworkSpec(500, 5_000, 0, 0, 0, 0, 1_500);
  }

  private static void share(double share) {
    if (!(share >= 0 && share < 1)) {
      throw new IllegalArgumentException("a fraction must be at least 0 and below 1, not " + share);
    }
  }
}
