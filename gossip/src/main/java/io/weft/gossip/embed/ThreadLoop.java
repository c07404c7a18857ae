package io.weft.gossip.embed;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A loop on its own thread. Producers block while its queue is full.
 *
 * <p>Waking a thread costs more than handling a request, so a transport thread may run the queued
 * tasks instead. Application threads never do: a starved virtual thread would delay the probes.
 */
final class ThreadLoop implements MemberRuntime.Loop {
  private static final Logger LOG = LoggerFactory.getLogger(ThreadLoop.class);
  private static final int MAX_QUEUED = 16_384;

  /** How many tasks run between checks of the deadline. */
  private static final int MAX_BATCH = 64;

  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long FULL_WARNING_MILLIS = 1_000;
  private static final long CLOSE_WAIT_MILLIS = 5_000;

  private final BlockingQueue<Runnable> queue = new ArrayBlockingQueue<>(MAX_QUEUED);
  private final CountDownLatch ended = new CountDownLatch(1);
  private final LongSupplier deadlineNanos;
  private final Runnable timer;
  private final Runnable help = this::help;

  /** Held while tasks run. Guards writes of {@link #dueNanos}. */
  private final Lock running = new ReentrantLock();

  private volatile long dueNanos = Long.MAX_VALUE;
  private volatile long wakeNanos = Long.MAX_VALUE;
  private volatile @Nullable Thread thread;
  private volatile boolean closed;

  ThreadLoop(LongSupplier deadlineNanos, Runnable timer) {
    this.deadlineNanos = deadlineNanos;
    this.timer = timer;
  }

  @Override
  public void execute(Runnable task) {
    enqueue(task);
    wake();
  }

  @Override
  public void execute(Runnable task, Executor helper) {
    enqueue(task);
    try {
      helper.execute(help);
    } catch (RejectedExecutionException e) {
      wake(); // the transport has closed
    }
  }

  private void enqueue(Runnable task) {
    if (closed || queue.offer(task)) {
      return;
    }
    wake();
    while (!closed
        && !Uninterruptibly.await(
            FULL_WARNING_MILLIS, (time, unit) -> queue.offer(task, time, unit))) {
      LOG.warn("event=member-loop-full queued={}", MAX_QUEUED);
    }
  }

  private void wake() {
    LockSupport.unpark(thread);
  }

  /** Runs a batch on a transport thread, and leaves the rest to the loop's own thread. */
  private void help() {
    if (queue.isEmpty()) {
      return;
    }
    boolean finished = false;
    if (running.tryLock()) {
      try {
        runBatch();
        finished = !closed && dueNanos >= wakeNanos && queue.isEmpty();
      } finally {
        running.unlock();
      }
    }
    if (!finished) {
      wake();
    }
  }

  void run() {
    thread = Thread.currentThread();
    while (true) {
      running.lock();
      try {
        runBatch();
        if (closed) {
          ended.countDown(); // under the lock, so no helper is still running a task
          return;
        }
        wakeNanos = Math.min(dueNanos, System.nanoTime() + MAX_WAIT_NANOS);
      } finally {
        running.unlock();
      }
      boolean unused = Thread.interrupted(); // only close() stops a member
      if (queue.isEmpty() && !closed) {
        // The queue's lock may have consumed the wake-up for a helper's earlier deadline.
        LockSupport.parkNanos(Math.min(wakeNanos, dueNanos) - System.nanoTime());
      }
    }
  }

  private void runBatch() {
    try {
      int count = 0;
      for (Runnable task; count < MAX_BATCH && !closed && (task = queue.poll()) != null; count++) {
        task.run();
      }
      if (count > 0 && !closed) {
        dueNanos = deadlineNanos.getAsLong();
      }
      if (dueNanos <= System.nanoTime() && !closed) {
        timer.run();
        dueNanos = deadlineNanos.getAsLong();
      }
    } catch (RuntimeException | Error e) {
      closed = true;
      LOG.error("event=membership-failed", e);
    }
  }

  @Override
  public void close() {
    closed = true;
    wake();
    Uninterruptibly.await(CLOSE_WAIT_MILLIS, ended::await);
  }
}
