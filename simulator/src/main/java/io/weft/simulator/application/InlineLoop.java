package io.weft.simulator.application;

import io.weft.gossip.embed.MemberRuntime;
import io.weft.simulator.world.Alarm;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/** Runs a member's tasks on the caller's stack, so that its methods return in no virtual time. */
final class InlineLoop implements MemberRuntime.Loop {
  private final VirtualProcess process;
  private final LongSupplier deadlineNanos;
  private final Runnable timer;
  private final Deque<Runnable> queue = new ArrayDeque<>();
  private final Alarm alarm;
  private boolean closed;

  /** The deadline that the alarm was last set for, on the host's clock. */
  private long armedNanos = Long.MAX_VALUE;

  InlineLoop(VirtualProcess process, LongSupplier deadlineNanos, Runnable timer) {
    this.process = process;
    this.deadlineNanos = deadlineNanos;
    this.timer = timer;
    alarm = new Alarm(process.environment().world(), this::wake);
    process.onClockRateChange(() -> arm(armedNanos));
  }

  @Override
  public void execute(Runnable task) {
    process.checkAlive();
    if (closed) {
      return;
    }
    queue.addLast(task);
    if (queue.size() > 1) {
      return; // the network called back from within a task
    }
    try {
      while (!queue.isEmpty()) {
        queue.getFirst().run();
        queue.removeFirst();
      }
      // Under drift or a pause, arming twice would let a mere read change the run.
      long deadline = deadlineNanos.getAsLong();
      if (deadline != armedNanos) {
        arm(deadline);
      }
    } catch (RuntimeException | Error e) {
      closed = true;
      process.stepper().fail("the membership failed", e);
    }
  }

  private void arm(long deadline) {
    armedNanos = deadline;
    long now = process.hardware().nanoTime();
    alarm.fireBy(process.hardware().after(Math.max(deadline, now) - now));
  }

  private void wake() {
    process.whenRunning(() -> {
      armedNanos = Long.MAX_VALUE;
      execute(timer);
    });
  }

  @Override
  public void close() {
    process.stepper().threads().check();
    closed = true;
  }
}
