package io.weft.simulator.checker.traffic;

import java.util.List;

/**
 * What one endpoint sent to another, and what came of it. Times are nanoseconds on the history's
 * clock. The lists of numbers are of one length: an entry for each {@link #SLOT_NANOS}.
 *
 * @param from the sender's host
 * @param to the receiver's host
 * @param beganNanos when the first slot begins
 * @param sent datagrams
 * @param arrived how many of the datagrams sent in that slot arrived, however late
 * @param streamed bytes of the stream that arrived in that slot
 * @param duplicates how often a datagram arrived that had arrived before
 * @param wrong how often something else arrived than was sent
 * @param breaks streams that were reset, or stood still until they were given up
 */
public record Talk(
    String from,
    String to,
    long beganNanos,
    List<Long> sent,
    List<Long> arrived,
    List<Long> streamed,
    long duplicates,
    long wrong,
    List<Break> breaks) {
  /** How long a slot is. */
  public static final long SLOT_NANOS = 500_000_000;

  /** A stream that last carried something at one time, and was over at another. */
  public record Break(long fromNanos, long untilNanos, String why) {}

  /** When a slot begins. */
  public long nanos(int slot) {
    return beganNanos + slot * SLOT_NANOS;
  }

  /** How many datagrams of a slot never arrived. */
  public long lost(int slot) {
    return sent.get(slot) - arrived.get(slot);
  }

  /** Who talks to whom, for people. */
  public String pair() {
    return from + " to " + to;
  }
}
