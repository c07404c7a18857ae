package io.weft.chaos.traffic;

import io.weft.simulator.checker.traffic.FlowResult;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.zip.CRC32;

/** Generates one flow's datagrams and records their arrival. */
final class Ledger {
  static final int MOST_BYTES = 1_200;

  /**
   * Sending slows with this many datagrams outstanding, so that CPU starvation overflows no queue.
   */
  static final int MOST_UNDER_WAY = 50;

  private static final long HELD_BACK_NANOS = FlowResult.SLOT_NANOS / 2;

  /** The size of a datagram's header: checksum, sequence number and time. The marker follows. */
  private static final int HEAD_BYTES = 16;

  private static final class Slot {
    long sent;
    long arrived;
    long streamed;
  }

  private final String from;
  private final String to;
  private final byte[] mark;
  private final LongSupplier clockNanos;
  private final long beganNanos;
  private final SplittableRandom random = new SplittableRandom();
  private final List<Slot> slots = new ArrayList<>();
  private final List<FlowResult.Break> breaks = new ArrayList<>();
  private final BitSet seen = new BitSet();
  private int numbers;
  private long duplicates;
  private long wrong;
  private long sentNanos;
  private long newestArrivedNanos = Long.MIN_VALUE;
  private long streamedNanos = Long.MIN_VALUE;

  Ledger(String from, String to, String mark, LongSupplier clockNanos) {
    this.from = from;
    this.to = to;
    this.mark = mark.getBytes(StandardCharsets.UTF_8);
    this.clockNanos = clockNanos;
    this.beganNanos = clockNanos.getAsLong();
  }

  /** Returns the next datagram and counts it as sent; empty while too many are in flight. */
  synchronized Optional<ByteBuffer> next() {
    long now = clockNanos.getAsLong();
    if (numbers - seen.length() >= MOST_UNDER_WAY && now - sentNanos < HELD_BACK_NANOS) {
      return Optional.empty();
    }
    byte[] bytes = new byte[random.nextInt(HEAD_BYTES + mark.length, MOST_BYTES)];
    random.nextBytes(bytes);
    ByteBuffer datagram = ByteBuffer.wrap(bytes);
    datagram.putInt(0).putInt(numbers++).putLong(now).put(mark).clear();
    sentNanos = now;
    slot(now).sent++;
    return Optional.of(datagram.putInt(0, checksum(datagram)));
  }

  synchronized void arrived(ByteBuffer datagram) {
    if (datagram.limit() < HEAD_BYTES || datagram.getInt() != checksum(datagram)) {
      wrong++;
      return;
    }
    int number = datagram.getInt();
    long nanos = datagram.getLong();
    if (seen.get(number)) {
      duplicates++;
      return;
    }
    seen.set(number);
    slot(nanos).arrived++;
    newestArrivedNanos = Math.max(newestArrivedNanos, nanos);
  }

  private static int checksum(ByteBuffer datagram) {
    CRC32 sum = new CRC32();
    sum.update(datagram.slice(Integer.BYTES, datagram.limit() - Integer.BYTES));
    return (int) sum.getValue();
  }

  /** Generates a block of the stream, with the marker in every segment. */
  synchronized void fill(byte[] block) {
    random.nextBytes(block);
    for (int at = 0; at + mark.length <= block.length; at += MOST_BYTES / 2) {
      System.arraycopy(mark, 0, block, at, mark.length);
    }
  }

  synchronized void streamed(byte[] sent, byte[] arrived) {
    wrong += Arrays.equals(sent, arrived) ? 0 : 1;
    streamedNanos = clockNanos.getAsLong();
    slot(streamedNanos).streamed += arrived.length;
  }

  synchronized void broke(String why) {
    breaks.add(
        new FlowResult.Break(Math.max(beganNanos, streamedNanos), clockNanos.getAsLong(), why));
  }

  /** Whether both stream data and a newly sent datagram have arrived since this time. */
  synchronized boolean carriedSince(long nanos) {
    return newestArrivedNanos > nanos && streamedNanos > nanos;
  }

  /** The results of the slots that ended by this time. */
  synchronized FlowResult talk(long untilNanos) {
    List<Slot> over = slots.subList(0, Math.clamp(index(untilNanos), 0, slots.size()));
    return new FlowResult(
        from,
        to,
        beganNanos,
        over.stream().map(slot -> slot.sent).toList(),
        over.stream().map(slot -> slot.arrived).toList(),
        over.stream().map(slot -> slot.streamed).toList(),
        duplicates,
        wrong,
        List.copyOf(breaks));
  }

  private int index(long nanos) {
    return (int) ((nanos - beganNanos) / FlowResult.SLOT_NANOS);
  }

  private Slot slot(long nanos) {
    while (slots.size() <= index(nanos)) {
      slots.add(new Slot());
    }
    return slots.get(index(nanos));
  }
}
