package io.weft.gossip.embed;

import java.util.concurrent.TimeUnit;

/**
 * Waits without being interrupted. Shutdown code often runs on an interrupted thread, and its calls
 * must still take effect.
 */
final class Uninterruptibly {
  interface Wait {
    boolean await(long timeout, TimeUnit unit) throws InterruptedException;
  }

  private Uninterruptibly() {}

  /** Returns false after the timeout. Preserves the interrupt status. */
  static boolean await(long timeoutMillis, Wait wait) {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return wait.await(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
