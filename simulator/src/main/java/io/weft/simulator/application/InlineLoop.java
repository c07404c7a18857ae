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

  InlineLoop(VirtualProcess process, LongSupplier deadlineNanos, Runnable timer) {
    this.process = process;
    this.deadlineNanos = deadlineNanos;
    this.timer = timer;
    alarm = new Alarm(process.environment().world(), this::wake);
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
      long now = process.hardware().nanoTime();
      alarm.fireBy(process.hardware().after(Math.max(deadlineNanos.getAsLong(), now) - now));
    } catch (RuntimeException | Error e) {
      closed = true;
      process.stepper().fail("the membership failed", e);
    }
  }

  private void wake() {
    process.whenRunning(() -> execute(timer));
  }

  @Override
  public void close() {
    process.stepper().threads().check();
    closed = true;
  }
}
