package io.weft.raft;

import io.atomix.utils.concurrent.Scheduled;
import io.atomix.utils.concurrent.ThreadContext;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;

/**
 * Maps Atomix's three threads onto the engine thread, so that Raft, the state machine and sessions
 * cannot race (see patch 8 in {@link io.weft.raft.patch.Patches}).
 */
public final class EngineContext implements ThreadContext {
  private final RaftRuntime runtime = RaftRuntime.current();
  private boolean closed;

  public EngineContext() {}

  /** Called by patched Atomix code. */
  public EngineContext(ThreadFactory unused) {}

  /** Called by patched Atomix code. */
  public EngineContext(String unused) {}

  @Override
  public void execute(Runnable command) {
    runtime.execute(() -> runIfOpen(command));
  }

  @Override
  public Scheduled schedule(Duration delay, Runnable callback) {
    RaftRuntime.Cancellable timer = runtime.schedule(delay, () -> runIfOpen(callback));
    return timer::cancel;
  }

  @Override
  public Scheduled schedule(Duration initialDelay, Duration interval, Runnable callback) {
    Repeated repeated = new Repeated(interval, callback);
    repeated.arm(initialDelay);
    return repeated;
  }

  @Override
  public boolean isCurrentContext() {
    return runtime.isCurrent();
  }

  @Override
  public void checkThread() {
    runtime.checkThread();
  }

  @Override
  public boolean isBlocked() {
    return false;
  }

  @Override
  public void block() {}

  @Override
  public void unblock() {}

  @Override
  public void close() {
    closed = true;
  }

  private void runIfOpen(Runnable task) {
    if (!closed) {
      task.run();
    }
  }

  /** A periodic task that skips missed runs. */
  private final class Repeated implements Scheduled {
    private final Duration interval;
    private final Runnable task;
    private RaftRuntime.Cancellable timer = () -> {};
    private boolean cancelled;

    Repeated(Duration interval, Runnable task) {
      this.interval = interval;
      this.task = task;
    }

    void arm(Duration delay) {
      timer = runtime.schedule(delay, this::run);
    }

    private void run() {
      if (cancelled || closed) {
        return;
      }
      arm(interval);
      task.run();
    }

    @Override
    public void cancel() {
      cancelled = true;
      timer.cancel();
    }
  }
}
