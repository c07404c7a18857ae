package io.weft.overlay.time;

import java.util.Collection;

/** The end of a wait, which may move. Store the deadline itself, and read it in each step. */
@FunctionalInterface
public interface Deadline {
  Deadline NEVER = at(Long.MAX_VALUE);
  Deadline PASSED = at(Long.MIN_VALUE);

  /** A deadline that does not move. */
  static Deadline at(long nanos) {
    return () -> nanos;
  }

  static long earliestNanos(Collection<Deadline> deadlines) {
    return deadlines.isEmpty()
        ? Long.MAX_VALUE
        : deadlines.stream().mapToLong(Deadline::nanos).min().orElseThrow();
  }

  /** When the wait ends if the stretch stays as it is. A deadline that has passed stays passed. */
  long nanos();
}
