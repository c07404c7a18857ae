package io.weft.simulator.network;

/**
 * The behaviour of every path.
 *
 * @param minLatencyNanos must be positive
 * @param maxLatencyNanos latency is uniform per packet, so datagrams can be reordered
 * @param loss the datagram loss rate, in [0, 1)
 * @param dialTimeoutNanos the connect timeout
 * @param deadLinkNanos how long a link survives a partition
 */
public record NetworkProfile(
    long minLatencyNanos,
    long maxLatencyNanos,
    double loss,
    long dialTimeoutNanos,
    long deadLinkNanos) {
  private static final long MILLI = 1_000_000L;

  public NetworkProfile {
    if (minLatencyNanos <= 0 || maxLatencyNanos < minLatencyNanos) {
      throw new IllegalArgumentException(
          "latency must be above 0 and its minimum not above its maximum, not "
              + minLatencyNanos
              + " to "
              + maxLatencyNanos
              + " ns");
    }
    if (!(loss >= 0 && loss < 1)) {
      throw new IllegalArgumentException("loss must be from 0 to below 1, not " + loss);
    }
    if (dialTimeoutNanos <= 0 || deadLinkNanos <= 0) {
      throw new IllegalArgumentException("timeouts must be above 0");
    }
  }

  /** One site: 0.2 to 2 ms, no loss, and a 15 s link timeout. */
  public static NetworkProfile site() {
    return new NetworkProfile(MILLI / 5, 2 * MILLI, 0, 3_000 * MILLI, 15_000 * MILLI);
  }

  public NetworkProfile withLoss(double share) {
    return new NetworkProfile(
        minLatencyNanos, maxLatencyNanos, share, dialTimeoutNanos, deadLinkNanos);
  }
}
