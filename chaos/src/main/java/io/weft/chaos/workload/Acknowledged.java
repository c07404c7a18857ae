package io.weft.chaos.workload;

import java.util.OptionalLong;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The request and acknowledgement times of writes, by {@link System#nanoTime}. */
public final class Acknowledged {
  private record Write(long askedNanos, long toldNanos) {}

  private final ConcurrentLinkedQueue<Write> writes = new ConcurrentLinkedQueue<>();

  void add(long askedNanos, long toldNanos) {
    writes.add(new Write(askedNanos, toldNanos));
  }

  public long count() {
    return writes.size();
  }

  /** The first acknowledgement time of a write that started after the given time. */
  public OptionalLong firstAfter(long nanos) {
    return writes.stream()
        .filter(write -> write.askedNanos() - nanos > 0)
        .mapToLong(Write::toldNanos)
        .min();
  }

  /** The longest time without an acknowledged write within an interval, in nanoseconds. */
  public long longestSilence(long fromNanos, long untilNanos) {
    long longest = 0;
    long last = fromNanos;
    for (long told : writes.stream().mapToLong(Write::toldNanos).sorted().toArray()) {
      if (told - fromNanos > 0 && told - untilNanos <= 0) {
        longest = Math.max(longest, told - last);
        last = told;
      }
    }
    return Math.max(longest, untilNanos - last);
  }
}
