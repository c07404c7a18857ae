package io.weft.raft;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the patched Atomix classes with a clock, randomness and a thread, and must be installed
 * before they run. An engine installs its runtime on its thread; the simulator installs one before
 * each event.
 */
public interface RaftRuntime {
  /** Cancels what was scheduled; has no effect once it ran. */
  interface Cancellable {
    void cancel();
  }

  /** The time for the log's entries, in Unix milliseconds; see {@link LogClock}. */
  long wallMillis();

  /** The log time to send as leader; see {@link LogClock#leads}. */
  long leaderMillis();

  /** Reports the time in a leader's message; see {@link LogClock#heard}. */
  void heard(long leaderMillis);

  /** The cluster's time to report to a candidate; empty if unknown. */
  OptionalLong agreedMillis();

  /** Reports the time in a vote response; see {@link LogClock#told}. */
  void told(long voterMillis);

  /** A monotonic clock with an arbitrary origin. */
  long monotonicNanos();

  /** Randomness for election timeouts. */
  RandomGenerator random();

  /** Runs the task later on the engine's thread, in the order of the calls. */
  void execute(Runnable task);

  /** Runs the task on the engine's thread when the delay has passed. */
  Cancellable schedule(Duration delay, Runnable task);

  /** Whether the caller is on the engine's thread. */
  boolean isCurrent();

  /** Throws IllegalStateException when the caller is not on the engine's thread. */
  default void checkThread() {
    if (!isCurrent()) {
      throw new IllegalStateException("not on the engine's thread");
    }
  }

  /**
   * Reports a failed log write. Nothing may be acknowledged afterwards: the disk's state is
   * unknown, and a failed fsync may be reported only once.
   */
  default void diskFailed(Throwable cause) {}

  /** The runtime that was installed on this thread. */
  static RaftRuntime current() {
    RaftRuntime runtime = Installed.RUNTIME.get();
    if (runtime == null) {
      throw new IllegalStateException("no RaftRuntime is installed on this thread");
    }
    return runtime;
  }

  /** Sets or clears the calling thread's runtime. */
  static void install(@Nullable RaftRuntime runtime) {
    if (runtime == null) {
      Installed.RUNTIME.remove();
    } else {
      Installed.RUNTIME.set(runtime);
    }
  }

  // The remaining methods are called only by patched code; see InjectRuntime.

  /** In place of System.currentTimeMillis. */
  static long currentTimeMillis() {
    return current().wallMillis();
  }

  /** In place of System.nanoTime. */
  static long nanoTime() {
    return current().monotonicNanos();
  }

  /** In place of Instant.now. */
  static Instant now() {
    return Instant.ofEpochMilli(current().wallMillis());
  }

  /**
   * In place of Objects.hash: classes count by name, because identity hashes would order sets
   * differently in each JVM.
   */
  static int hash(@Nullable Object... values) {
    int result = 1;
    for (Object value : values) {
      int hash = value instanceof Class<?> c ? c.getName().hashCode() : Objects.hashCode(value);
      result = 31 * result + hash;
    }
    return result;
  }
}
