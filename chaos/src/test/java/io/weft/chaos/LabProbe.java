package io.weft.chaos;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiClient;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Repeats an attempt on its own thread until closed. */
final class LabProbe implements AutoCloseable {
  /** Enough to pass over every backend of a rotation. */
  private static final int STREAK = 10;

  private final Thread thread;
  private final AtomicInteger streak = new AtomicInteger();
  private final long startNanos = System.nanoTime();
  private volatile long recoveredNanos;
  private volatile boolean succeeded;
  private volatile boolean closed;

  private LabProbe(Consumer<Runnable> context, Callable<?> attempt) {
    thread = Thread.ofPlatform().daemon().start(() -> context.accept(() -> loop(attempt)));
  }

  static LabProbe connecting(NetworkNamespace from, InetSocketAddress to) {
    return new LabProbe(
        from::run,
        () -> {
          try (Socket socket = new Socket(java.net.Proxy.NO_PROXY)) {
            socket.connect(to, 300);
            return true;
          }
        });
  }

  /** A linearizable read commits the same barrier as the simulator's probe. */
  static LabProbe writing(ApiClient agent) {
    return new LabProbe(Runnable::run, agent::registryCopy);
  }

  private void loop(Callable<?> attempt) {
    while (!closed) {
      try {
        attempt.call();
        succeeded = true;
        if (streak.getAndIncrement() == 0) {
          recoveredNanos = System.nanoTime();
        }
      } catch (Exception _) {
        streak.set(0);
      }
      LockSupport.parkNanos(works() ? 500_000_000 : 100_000_000);
    }
  }

  boolean works() {
    return streak.get() >= STREAK;
  }

  boolean neverWorked() {
    return !succeeded;
  }

  /** From the start until the last failure ended. */
  double seconds() {
    return (recoveredNanos - startNanos) / 1e9;
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
  }
}
