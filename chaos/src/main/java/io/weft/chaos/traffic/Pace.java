package io.weft.chaos.traffic;

/**
 * How much each endpoint sends to each other one.
 *
 * @param datagramMillis between two datagrams
 * @param blockBytes of a stream that are under way at a time
 * @param blockMillis between the arrival of a block and the next
 */
public record Pace(int datagramMillis, int blockBytes, int blockMillis) {
  /** A low rate that suffices to show which paths work. */
  public static final Pace LIGHT = new Pace(50, 8_192, 250);

  /** Dense enough that a brief outage loses packets. */
  public static final Pace DENSE = new Pace(10, 8_192, 250);

  /** Streams without a pause: all that the machine carries. */
  public static final Pace FULL = new Pace(20, 131_072, 0);
}
