package io.weft.overlay.registry.atomix;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Submits work to the engine thread until the engine ends. */
final class EngineTasks {
  /** The limit on queued peer messages. Further ones are dropped. */
  static final int MAX_QUEUED_MESSAGES = 8192;

  private final GuardedRuntime runtime;
  private final AtomicInteger queuedMessages = new AtomicInteger();
  private @Nullable String ended;

  EngineTasks(GuardedRuntime runtime) {
    this.runtime = runtime;
  }

  /** Runs an asynchronous task on the engine thread, and propagates its result or exception. */
  <T> CompletableFuture<T> begin(Supplier<CompletableFuture<T>> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    runtime.always(() -> {
      if (ended != null) {
        result.completeExceptionally(new IllegalStateException(ended));
        return;
      }
      try {
        var _ =
            task.get()
                .whenComplete((value, error) -> {
                  if (error == null) {
                    result.complete(value);
                  } else {
                    result.completeExceptionally(error);
                  }
                });
      } catch (RuntimeException e) {
        runtime.check(e);
        result.completeExceptionally(e);
      }
    });
    return result;
  }

  void message(Runnable handling) {
    if (queuedMessages.incrementAndGet() > MAX_QUEUED_MESSAGES) {
      queuedMessages.decrementAndGet();
      return;
    }
    runtime.execute(() -> {
      queuedMessages.decrementAndGet();
      handling.run();
    });
  }

  /** Fails all later tasks with this reason. Call on the engine thread. */
  void end(String why) {
    if (ended == null) {
      ended = why;
    }
  }

  /** Runs a task and waits for it; returns false on timeout. */
  boolean finish(Runnable task, long seconds) {
    if (runtime.isCurrent()) {
      task.run();
      return true;
    }
    CountDownLatch done = new CountDownLatch(1);
    runtime.always(() -> {
      try {
        task.run();
      } finally {
        done.countDown();
      }
    });
    try {
      return done.await(seconds, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true; // an interrupt is not a timeout
    }
  }
}
