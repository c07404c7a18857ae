package io.weft.linux.ffi;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/** A thread that runs a task whenever a descriptor is readable. */
public final class PollThread implements AutoCloseable {
  /** The timeout of a task that has no deadline. */
  public static final int FOREVER = -1;

  private static final int POLLFD_BYTES = 8;

  private final int stop = Descriptors.eventfd(0, Descriptors.EFD_CLOEXEC);
  private final CompletableFuture<Boolean> exited = new CompletableFuture<>();
  private volatile boolean closed;

  /**
   * Starts the thread. The task returns the milliseconds after which to run again even without
   * input.
   */
  public PollThread(String name, int fd, IntSupplier task) {
    Thread.ofPlatform().name(name).daemon(true).start(() -> run(fd, task));
  }

  private void run(int fd, IntSupplier task) {
    try {
      NativeBuffer polled = new NativeBuffer(2 * POLLFD_BYTES);
      polled.putHost32(0, fd);
      polled.putHost16(Integer.BYTES, Descriptors.POLLIN);
      polled.putHost32(POLLFD_BYTES, stop);
      polled.putHost16(POLLFD_BYTES + Integer.BYTES, Descriptors.POLLIN);
      while (!closed) {
        int _ = Descriptors.tryPoll(polled.segment(), 2, runOnce(task));
      }
    } finally {
      exited.complete(true);
    }
  }

  /**
   * Runs the task and catches its exceptions, because one bad packet must not stop the thread. The
   * encryptor's process has no logger.
   */
  private static int runOnce(IntSupplier task) {
    try {
      return task.getAsInt();
    } catch (RuntimeException e) {
      Thread self = Thread.currentThread();
      self.getUncaughtExceptionHandler().uncaughtException(self, e);
      return FOREVER;
    }
  }

  /** Waits, uninterruptibly, until the descriptor is safe to close. Call it once. */
  @Override
  public void close() {
    stop().join();
  }

  /** Like {@link #close}, but does not wait. */
  public CompletableFuture<Void> stop() {
    closed = true;
    try (Arena arena = Arena.ofConfined()) {
      Descriptors.write(stop, arena.allocateFrom(ValueLayout.JAVA_LONG, 1L), Long.BYTES);
    }
    return exited.thenRun(() -> Descriptors.close(stop));
  }
}
