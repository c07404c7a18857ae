package io.weft.node.control;

import io.weft.gossip.transport.DatagramBacklog;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostEffects;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostInput.Datagram;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.consensus.ReplicaHaltedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that steps the core. Everything else only puts inputs into its queue. Datagrams
 * beyond the {@link DatagramBacklog} are dropped (gossip expects loss); everything else waits.
 */
public final class ControlLoop implements AutoCloseable {
  /** The capacity of the core's input queue. */
  static final int MAX_QUEUED = 65_536;

  /** The most queued inputs that one step processes. */
  static final int MAX_TOGETHER = 256;

  private static final Logger LOG = LoggerFactory.getLogger(ControlLoop.class);
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The age at which a queued datagram is dropped. By then, its sender has retried or given up. */
  private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** The time after which pending reads give way to inputs and timers. */
  private static final long READ_SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private sealed interface Work {
    long queuedNanos();

    record Step(HostInput input, long queuedNanos) implements Work {}

    record Read<T>(Function<HostQueries, T> question, CompletableFuture<T> answer, long queuedNanos)
        implements Work {
      void run(HostCore core) {
        try {
          answer.complete(question.apply(core));
        } catch (RuntimeException e) {
          answer.completeExceptionally(e);
        }
      }
    }
  }

  private final BlockingQueue<Work> queue = new ArrayBlockingQueue<>(MAX_QUEUED);
  private final Queue<Work.Read<?>> reads = new ArrayDeque<>();
  private final HostCore core;
  private final HostEffects effects;
  private final Runnable failed;
  private final Thread thread;
  private final DatagramBacklog backlog = new DatagramBacklog();
  private Consumer<HostQueries> observers = _ -> {};
  private volatile boolean closed;
  private final StallMeter stalls = new StallMeter();
  private final CpuMeter cpu = new CpuMeter(System.nanoTime());
  private final AtomicLong staleDatagrams = new AtomicLong();
  private final AtomicLong cpuWaitNanos = new AtomicLong();
  private volatile int stretch = 1;

  /**
   * A loop that is not running yet.
   *
   * @param failed called when the core itself failed: a defect, after which nothing can be trusted
   */
  public ControlLoop(HostCore core, HostEffects effects, Runnable failed) {
    this.core = core;
    this.effects = effects;
    this.failed = failed;
    this.thread = Thread.ofPlatform().name("weft-control").daemon(true).unstarted(this::run);
    // The startup so far shows whether the host is starved, before the first dial.
    put(CpuMeter.threadTotals());
  }

  /** Adds an observer that runs on the control thread; call it before {@link #start}. */
  public void afterEachStep(Consumer<HostQueries> observer) {
    observers = observers.andThen(observer);
  }

  public void start() {
    thread.start();
  }

  public void put(HostInput input) {
    byte[] datagram = datagramOf(input);
    if (datagram != null && !backlog.admit(datagram)) {
      return;
    }
    enqueue(new Work.Step(input, System.nanoTime()));
  }

  private static byte @Nullable [] datagramOf(HostInput input) {
    return switch (input) {
      case Datagram gossip -> gossip.bytes();
      case HostInput.PathProbe probe -> probe.bytes();
      default -> null;
    };
  }

  /** Reads the core between two steps. */
  public <T> CompletableFuture<T> read(Function<HostQueries, T> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    enqueue(new Work.Read<>(question, answer, System.nanoTime()));
    return answer;
  }

  /** Runs a task on the control thread, between two steps. */
  @SuppressWarnings("FutureReturnValueIgnored") // nobody waits for it
  public void run(Runnable work) {
    read(core -> {
      work.run();
      return true;
    });
  }

  private void enqueue(Work work) {
    try {
      while (!closed && !queue.offer(work, 1, TimeUnit.SECONDS)) {
        LOG.warn("event=control-loop-full queued={}", MAX_QUEUED);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  public int queueDepth() {
    return queue.size();
  }

  public long droppedDatagrams() {
    return backlog.dropped() + staleDatagrams.get();
  }

  public double cpuWaitSeconds() {
    return cpuWaitNanos.get() / 1e9;
  }

  /** {@link HostCore#stretch}, for any thread. */
  public int stretch() {
    return stretch;
  }

  private void run() {
    try (stalls) {
      while (!closed) {
        long idleNanos = System.nanoTime();
        long wait =
            !reads.isEmpty() ? 0 : Math.min(core.nextDeadlineNanos() - idleNanos, MAX_WAIT_NANOS);
        Work work = wait > 0 ? queue.poll(wait, TimeUnit.NANOSECONDS) : queue.poll();
        long wokeNanos = System.nanoTime();
        long sleepNanos = work == null ? wait : Math.min(wait, work.queuedNanos() - idleNanos);
        long dueNanos = idleNanos + Math.max(0, sleepNanos);
        if (work == null) {
          cpu.wokeLate(dueNanos, wokeNanos);
        } else {
          cpu.inputWaited(dueNanos, wokeNanos);
          cpu.dequeued(work.queuedNanos(), wokeNanos);
        }
        run(work, wokeNanos);
        cpu.worked(wokeNanos, System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ReplicaHaltedException e) {
      LOG.error("event=replica-halted cause=\"{}\"", e.getMessage());
      failed.run();
    } catch (RuntimeException | Error e) {
      // Better no agent than one whose state cannot be trusted: it is restarted and reads its disk.
      LOG.error("event=control-loop-failed", e);
      failed.run();
    }
  }

  /** Steps with the queued inputs or a timer, and only then reads, so that probes go first. */
  private void run(@Nullable Work first, long nowNanos) {
    List<HostInput> inputs = new ArrayList<>();
    for (Work next = first;
        next != null;
        next = inputs.size() < MAX_TOGETHER && reads.size() < MAX_QUEUED ? queue.poll() : null) {
      if (!(next instanceof Work.Step step)) {
        reads.add((Work.Read<?>) next);
        continue;
      }
      byte[] datagram = datagramOf(step.input());
      if (datagram != null) {
        backlog.taken(datagram);
      }
      if (datagram != null && nowNanos - step.queuedNanos() > STALE_NANOS) {
        staleDatagrams.incrementAndGet();
      } else {
        inputs.add(step.input());
      }
    }
    if (inputs.isEmpty() && (reads.isEmpty() || core.nextDeadlineNanos() <= nowNanos)) {
      inputs.add(new HostInput.Timer());
    }
    if (!inputs.isEmpty()) {
      if (cpu.isDue(nowNanos)) {
        stalls.setRunning(cpu.isBusy(nowNanos));
        HostInput.CpuUsage usage =
            cpu.sample(nowNanos, CpuMeter.threadTotals(), stalls.takeNanos());
        cpuWaitNanos.addAndGet(usage.waitNanos());
        inputs.add(usage);
      }
      core.step(System.nanoTime(), inputs, effects);
      stretch = core.stretch();
      observers.accept(core);
    }
    long endNanos = System.nanoTime() + READ_SLICE_NANOS;
    for (var read = reads.poll();
        read != null;
        read = System.nanoTime() < endNanos ? reads.poll() : null) {
      read.run(core); // between two steps, after all that came before it
    }
  }

  @Override
  public void close() {
    // No interrupt: it would break a write to the disk in the middle.
    closed = true;
    boolean _ = queue.offer(new Work.Step(new HostInput.Timer(), System.nanoTime()));
    try {
      thread.join(TimeUnit.SECONDS.toMillis(5));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
