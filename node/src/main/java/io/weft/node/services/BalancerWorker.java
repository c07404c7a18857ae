package io.weft.node.services;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.overlay.input.InputText;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.desired.ServiceTraffic;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.service.KernelBalancer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that keeps services in the kernel, apart from the data plane's because conntrack dumps
 * can be slow. It starts with the first service.
 */
public final class BalancerWorker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(BalancerWorker.class);
  private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** Lets a burst of changes become one transaction. */
  private static final long PAUSE_MILLIS = 20;

  private final Consumer<HostInput> inputs;
  private final Semaphore wakeups = new Semaphore(0);
  private final Thread thread =
      Thread.ofPlatform().name("weft-services").daemon().unstarted(this::run);
  private final boolean inherited;
  private volatile List<ServiceNetwork> desired = List.of();
  private volatile String failure = "";
  private volatile boolean closed;
  private ServiceTraffic lastSample = ServiceTraffic.NONE;
  private boolean sampleChanged;
  private long sampleNanos = System.nanoTime();

  /** {@code inherited} says whether a previous run left services in the kernel. */
  public BalancerWorker(boolean inherited, Consumer<HostInput> inputs) {
    this.inputs = inputs;
    this.inherited = inherited;
  }

  /** Sets the desired state. For the control thread. */
  public void plan(List<ServiceNetwork> networks) {
    desired = networks;
    if (thread.getState() == Thread.State.NEW && (inherited || !networks.isEmpty())) {
      thread.start();
    }
    wakeups.release();
  }

  /** Sees what the data plane reports: an applied plan may have added a bridge or a port. */
  public void observe(HostInput input) {
    if (input instanceof HostInput.PlanApplied && !desired.isEmpty()) {
      wakeups.release();
    }
  }

  public void problems(Consumer<Problem> report) {
    String cause = failure;
    if (!cause.isEmpty()) {
      report.accept(
          Problem.fail(
              "services-incomplete",
              "services cannot be updated: " + InputText.excerpt(cause),
              "remove the cause; the agent keeps retrying"));
    }
  }

  private void run() {
    try {
      while (!closed) {
        try (KernelBalancer kernel = new KernelBalancer()) {
          serve(kernel);
        } catch (RuntimeException e) {
          failed(e);
        }
        var _ =
            closed
                || wakeups.tryAcquire(
                    failure.isEmpty() ? Long.MAX_VALUE : TICK_NANOS, TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns once the last service is gone from the kernel. */
  private void serve(KernelBalancer kernel) throws InterruptedException {
    while (!closed) {
      wakeups.drainPermits();
      List<ServiceNetwork> networks = desired;
      try {
        if (kernel.apply(networks)) {
          inputs.accept(new HostInput.Mended("the table weft-services was modified or deleted"));
        }
        sample(kernel);
        failure = "";
        if (networks.isEmpty()) {
          return;
        }
      } catch (RuntimeException e) {
        failed(e);
      }
      Thread.sleep(PAUSE_MILLIS);
      var _ =
          closed
              || wakeups.tryAcquire(
                  kernel.needsSamples() && failure.isEmpty()
                      ? sampleNanos - System.nanoTime()
                      : TICK_NANOS,
                  TimeUnit.NANOSECONDS);
    }
  }

  /** Reports a sample that differs, and the next one too, which shows that the change is over. */
  private void sample(KernelBalancer kernel) {
    if (System.nanoTime() - sampleNanos < 0) {
      return;
    }
    sampleNanos = System.nanoTime() + SAMPLE_NANOS;
    ServiceTraffic sample = kernel.sample();
    boolean changed = !sample.equals(lastSample) || !sample.refused().isEmpty();
    if (changed || sampleChanged) {
      inputs.accept(new ServiceInput.Sampled(sample));
    }
    lastSample = sample;
    sampleChanged = changed;
  }

  private void failed(RuntimeException e) {
    String cause = Objects.requireNonNullElse(e.getMessage(), e.toString());
    if (!cause.equals(failure)) {
      LOG.warn("event=services-incomplete cause=\"{}\"", cause);
    }
    failure = cause;
  }

  /** Stops, and removes the services from the kernel, as the host has left its cluster. */
  public void clear() {
    close();
    try (Kernel kernel = LinuxKernel.open()) {
      KernelBalancer.removeAll(kernel);
    } catch (RuntimeException e) {
      failed(e);
    }
  }

  @Override
  public void close() {
    closed = true;
    wakeups.release();
    try {
      thread.join(TimeUnit.SECONDS.toMillis(5));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
