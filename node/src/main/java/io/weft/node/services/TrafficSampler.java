package io.weft.node.services;

import io.weft.hostnet.service.ServiceManager;
import io.weft.hostnet.service.TrafficReader;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.ServiceTraffic;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a sampling thread while a service needs one. That only reads, and is apart from the kernel
 * worker because conntrack dumps can be slow.
 */
public final class TrafficSampler implements Manager, AutoCloseable {
  private static final long INTERVAL_MILLIS = 250;

  private final Consumer<HostInput> inputs;
  private TrafficReader.Needs needs = TrafficReader.Needs.of(List.of());
  private volatile @Nullable Thread thread;
  private volatile List<ApplyFailure> failures = List.of();

  public TrafficSampler(Consumer<HostInput> inputs) {
    this.inputs = inputs;
  }

  @Override
  public String name() {
    return "service-samples";
  }

  @Override
  public boolean critical() {
    return false;
  }

  @Override
  public Degradation describe(ApplyFailure failure, String cause) {
    return ServiceManager.incomplete(cause);
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    TrafficReader.Needs next = desired.services().map(TrafficReader.Needs::of).orElse(needs);
    if (!next.equals(needs)) {
      needs = next;
      thread = Thread.ofPlatform().name("weft-services").daemon().unstarted(() -> run(next));
      thread.start();
    }
    return ApplyReport.UNCHANGED.and(needs.any() ? failures : List.of());
  }

  /** Reports a sample that differs, and the next one too, which shows that the change is over. */
  private void run(TrafficReader.Needs wanted) {
    TrafficReader reader = new TrafficReader();
    ServiceTraffic last = ServiceTraffic.NONE;
    boolean lastChanged = true;
    try (Kernel kernel = LinuxKernel.open()) {
      while (Thread.currentThread().equals(thread) && (wanted.any() || lastChanged)) {
        try {
          ServiceTraffic sample = reader.sample(kernel, wanted);
          boolean changed = !sample.equals(last) || !sample.refused().isEmpty();
          if (changed || lastChanged) {
            inputs.accept(new ServiceInput.Sampled(sample));
          }
          last = sample;
          lastChanged = changed;
          failures = List.of();
        } catch (RuntimeException e) {
          failures = List.of(new ApplyFailure(null, "cannot count connections: " + e.getMessage()));
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS));
      }
    }
  }

  @Override
  public void close() {
    thread = null;
  }
}
