package io.weft.simulator.fleet.model;

import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostInput;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Models the agent's control loop. Under a CPU quota, inputs wait and are taken in batches, stale
 * datagrams are dropped, and the core learns how long the thread waited.
 */
final class ControlQueue {
  // As in the agent's ControlLoop and CpuMeter.
  private static final int MAX_BATCH = 256;
  private static final long STALE_NANOS = 5_000_000_000L;
  private static final long SAMPLE_NANOS = 500_000_000L;

  /**
   * The control steps charged for startup, so that the core has measured its CPU wait before its
   * first dial.
   */
  private static final int STARTUP_STEPS = 50;

  private record Queued(HostInput input, long sinceNanos) {}

  private final Machine host;
  private final HostCore core;
  private final Consumer<List<HostInput>> step;
  private final long life;
  private final Deque<Queued> queue = new ArrayDeque<>();
  private boolean awake;
  private long sampleNanos;
  private long delayNanos;
  private long wokeNanos = -1;

  ControlQueue(Machine host, HostCore core, Consumer<List<HostInput>> step) {
    this.host = host;
    this.core = core;
    this.step = step;
    life = host.life();
    for (int i = 0; i < STARTUP_STEPS; i++) {
      host.cpu().control.run(host.cpu().charge(CpuCost.STEP), () -> {});
    }
  }

  void put(HostInput input) {
    long nowNanos = host.world().nowNanos();
    if (awake || host.cpu().isLimited() || core.stretch() > 1) {
      queue.addLast(new Queued(input, nowNanos));
      if (!awake) {
        wake();
      }
      return;
    }
    if (wokeNanos != nowNanos) {
      wokeNanos = nowNanos;
      host.cpu().charge(CpuCost.STEP);
    }
    receive(input);
    // The core forgets a wait only through later samples, so they continue after a quota ends.
    boolean sampleDue = sampleNanos > 0 && nowNanos >= sampleNanos;
    step.accept(sampleDue ? List.of(sample(nowNanos), input) : List.of(input));
  }

  private HostInput sample(long nowNanos) {
    sampleNanos = nowNanos + SAMPLE_NANOS;
    HostInput usage = host.cpu().control.sample(delayNanos);
    delayNanos = 0;
    return usage;
  }

  private void wake() {
    awake = !queue.isEmpty();
    if (awake) {
      host.cpu()
          .control
          .run(
              host.cpu().charge(CpuCost.STEP),
              () -> host.turns().at(life, host.world().nowNanos(), this::runBatch));
    }
  }

  private void runBatch() {
    HostCpu cpu = host.cpu();
    long nowNanos = host.world().nowNanos();
    long usedBefore = cpu.usedNanos();
    List<HostInput> batch = new ArrayList<>();
    while (!queue.isEmpty() && batch.size() < MAX_BATCH) {
      Queued next = queue.removeFirst();
      delayNanos = Math.max(delayNanos, nowNanos - next.sinceNanos());
      if (!isDatagram(next.input()) || nowNanos - next.sinceNanos() <= STALE_NANOS) {
        receive(next.input());
        batch.add(next.input());
      }
    }
    if (nowNanos >= sampleNanos) {
      batch.addFirst(sample(nowNanos));
    }
    step.accept(batch);
    if (host.life() == life) {
      cpu.control.run(cpu.usedNanos() - usedBefore, this::wake);
    }
  }

  private void receive(HostInput input) {
    if (input instanceof HostInput.Datagram) {
      host.cpu().charge(CpuCost.DATAGRAM);
    } else if (input instanceof HostInput.PathProbe) {
      host.cpu().charge(CpuCost.PATH_PROBE);
    } else if (input instanceof HostInput.Message message && message.channel() != Channel.RAFT) {
      host.cpu().charge(CpuCost.DISPATCH);
    }
  }

  private static boolean isDatagram(HostInput input) {
    return input instanceof HostInput.Datagram || input instanceof HostInput.PathProbe;
  }
}
