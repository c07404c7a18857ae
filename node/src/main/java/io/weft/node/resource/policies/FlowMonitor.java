package io.weft.node.resource.policies;

import io.weft.hostnet.flow.FlowLog;
import io.weft.hostnet.flow.FlowSample;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.linux.ffi.PollThread;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.policy.ScanDetector;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this host's recent flows, and reports port scans. Thread-safe. */
public final class FlowMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FlowMonitor.class);

  /** Of each verdict, so that busy traffic does not push out the denials. */
  private static final int RETAINED = 1_000;

  /** The pause after a batch, since each one interrupts the control thread. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final CoreClient core;
  private final PolicyEnforcer enforcer;
  private final ScanDetector scans = new ScanDetector();
  private final Deque<FlowView> allowed = new ArrayDeque<>();
  private final Deque<FlowView> denied = new ArrayDeque<>();
  private long index;
  private volatile @Nullable String unavailable;
  private Runnable stop = () -> {};

  public FlowMonitor(CoreClient core, PolicyEnforcer enforcer) {
    this.core = core;
    this.enforcer = enforcer;
  }

  /** Starts reading samples, if the kernel provides them. */
  public void start(Consumer<HostEvent> events) {
    if (enforcer.kernel().flowLog()) {
      subscribe(events);
    } else {
      unavailable = "this kernel cannot log bridged packets; run 'weft doctor'";
    }
  }

  private void subscribe(Consumer<HostEvent> events) {
    try {
      FlowLog log = new FlowLog();
      PollThread reader =
          new PollThread(
              "weft-flows",
              log.fd(),
              () -> {
                process(log.take(), events);
                return PollThread.FOREVER;
              });
      stop =
          () -> {
            var _ = reader.stop().thenRun(log::close);
          };
    } catch (RuntimeException e) {
      unavailable = String.valueOf(e.getMessage());
      LOG.warn("event=flows-unavailable cause=\"{}\"", unavailable);
    }
  }

  private void process(List<FlowSample> samples, Consumer<HostEvent> events) {
    if (samples.isEmpty()) {
      return;
    }
    try {
      FlowNames names = core.look(FlowNames::new);
      for (FlowSample sample : samples) {
        add(names, sample)
            .filter(
                flow ->
                    sample.denied() != null
                        && !sample.midstream()
                        && scans.denied(
                            System.nanoTime(),
                            flow.network() + " " + flow.fromIp(),
                            flow.toIp() + " " + flow.port()))
            .ifPresent(flow -> events.accept(scan(flow)));
      }
    } catch (ApiException e) {
      LOG.debug("event=flows-skipped cause=\"{}\"", e.getMessage()); // the control loop is busy
    }
    LockSupport.parkNanos(PAUSE_NANOS);
  }

  private static HostEvent scan(FlowView last) {
    return new HostEvent(
        "port-scan",
        last.from(),
        "%s in network %s was denied on %d ports or addresses within %d s, last %s %s"
            .formatted(
                last.fromIp(),
                last.network(),
                ScanDetector.TARGETS,
                ScanDetector.WINDOW.toSeconds(),
                last.to(),
                last.port()));
  }

  private synchronized Optional<FlowView> add(FlowNames names, FlowSample sample) {
    Optional<FlowView> described =
        names.describe(++index, enforcer.portOf(sample.device()), sample);
    described.ifPresent(
        flow -> {
          Deque<FlowView> recent = flow.direction() == null ? allowed : denied;
          recent.addLast(flow);
          if (recent.size() > RETAINED) {
            recent.removeFirst();
          }
        });
    return described;
  }

  synchronized FlowsView after(long after, boolean deniedOnly) {
    if (unavailable != null) {
      throw new ApiException(ErrorKind.REFUSED, "flows are unavailable: " + unavailable);
    }
    long seen = after > index ? 0 : after; // the agent has restarted
    return new FlowsView(
        Stream.concat(denied.stream(), deniedOnly ? Stream.of() : allowed.stream())
            .filter(flow -> flow.index() > seen)
            .sorted(Comparator.comparingLong(FlowView::index))
            .toList(),
        index);
  }

  @Override
  public void close() {
    stop.run();
  }
}
