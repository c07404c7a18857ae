package io.weft.simulator.checker.traffic;

import java.util.List;

/**
 * The results of one flow between two endpoints. Times are on the history's clock, and each list of
 * counts has one entry per {@link #SLOT_NANOS}.
 *
 * @param from the sender's host
 * @param to the receiver's host
 * @param beganNanos the start of the first slot
 * @param sent datagrams sent
 * @param arrived how many of that slot's datagrams arrived, however late
 * @param streamed stream bytes received in that slot
 * @param duplicates duplicate datagrams received
 * @param wrong corrupt payloads received
 * @param breaks streams that were reset or timed out
 */
public record FlowResult(
    String from,
    String to,
    long beganNanos,
    List<Long> sent,
    List<Long> arrived,
    List<Long> streamed,
    long duplicates,
    long wrong,
    List<Break> breaks) {
  public static final long SLOT_NANOS = 500_000_000;

  /** A broken stream, from its last data to the failure. */
  public record Break(long fromNanos, long untilNanos, String why) {}

  /** When a slot begins. */
  public long nanos(int slot) {
    return beganNanos + slot * SLOT_NANOS;
  }

  /** How many datagrams of a slot never arrived. */
  public long lost(int slot) {
    return sent.get(slot) - arrived.get(slot);
  }

  /** The flow's display name. */
  public String pair() {
    return from + " to " + to;
  }
}
