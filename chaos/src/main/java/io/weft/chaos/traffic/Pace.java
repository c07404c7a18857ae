package io.weft.chaos.traffic;

/**
 * The traffic rate between each pair of endpoints.
 *
 * @param datagramMillis the interval between datagrams
 * @param blockBytes the stream bytes in flight at a time
 * @param blockMillis the pause between a block's arrival and the next block
 */
public record Pace(int datagramMillis, int blockBytes, int blockMillis) {
  /** A low rate that suffices to show which paths work. */
  public static final Pace LIGHT = new Pace(50, 8_192, 250);

  /** Dense enough that a brief outage loses packets. */
  public static final Pace DENSE = new Pace(10, 8_192, 250);

  /** Streams without a pause, as fast as the machine allows. */
  public static final Pace FULL = new Pace(20, 131_072, 0);
}
