package io.weft.node.lifecycle;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Bounds a polling loop. */
record Deadline(long nanos) {
  private static final long POLL_MILLIS = 100;

  static Deadline after(Duration timeout) {
    return new Deadline(System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout));
  }

  /** Sleeps until the next poll; false once the time is up. */
  boolean pause() throws InterruptedException {
    Thread.sleep(POLL_MILLIS);
    return nanos - System.nanoTime() > 0;
  }
}
