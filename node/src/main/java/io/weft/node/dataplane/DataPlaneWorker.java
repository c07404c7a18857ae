package io.weft.node.dataplane;

import static java.util.stream.Collectors.toSet;

import io.weft.gossip.PeerAddress;
import io.weft.linux.ffi.LibcException;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.TrafficInput;
import io.weft.overlay.agent.underlay.UnderlayInput;
import io.weft.overlay.endpoint.PlanFailure;
import io.weft.overlay.endpoint.WireOrder;
import io.weft.overlay.input.InputText;
import io.weft.vxlan.attach.EndpointInterface;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.ReconcileDepth;
import io.weft.vxlan.relay.SidebandMessage;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that changes the kernel. Only the newest plan is applied. New interfaces come
 * before passes and cleanups, so an attach never waits for a backlog of either.
 */
public final class DataPlaneWorker implements AutoCloseable {
  /** Bounds how long a burst of attaches delays a pass. */
  private static final int MAX_ATTACHES = 16;

  /** A repair that keeps recurring is reported this often. */
  private static final long REPORT_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int MAX_REPORTED = 5;
  private static final int CALL_SECONDS = 20;

  private static final Logger LOG = LoggerFactory.getLogger(DataPlaneWorker.class);

  private record Plan(long version, DesiredState desired) {}

  private final DataPlane plane;
  private final PortWirer ports;
  private final Managers managers;
  private final Consumer<HostInput> inputs;
  private final Consumer<String> failed;
  private final AtomicReference<@Nullable Plan> next = new AtomicReference<>();
  private final Queue<WireOrder> attaches = new LinkedBlockingQueue<>();
  private final Queue<Runnable> calls = new LinkedBlockingQueue<>();
  private final Queue<Runnable> cleanups = new LinkedBlockingQueue<>();

  /** The endpoints that have a task among the cleanups, once for each task. */
  private final Queue<String> inCleanup = new LinkedBlockingQueue<>();

  private final Semaphore wakeups = new Semaphore(0);
  private final PassSchedule schedule = new PassSchedule(System.nanoTime());
  private final TrafficSampler traffic;
  private final Thread thread;
  private ObjLongConsumer<ReconcileDepth> timings = (_, _) -> {};
  private Runnable urgent = () -> {};
  private @Nullable Plan current;
  private Set<InetAddress> keysPending = Set.of();
  private List<PlanFailure> reportedFailures = List.of();
  private volatile String lastFailure = "";
  private String lastRepairs = "";
  private long reportedNanos;
  private volatile boolean closed;

  /**
   * A worker that has yet to be started.
   *
   * @param failed receives the cause when the data plane stops, so that the agent exits
   */
  public DataPlaneWorker(
      DataPlane plane,
      PortWirer ports,
      Managers managers,
      Consumer<HostInput> inputs,
      Consumer<String> failed) {
    this.plane = plane;
    this.ports = ports;
    this.managers = managers;
    this.inputs = inputs;
    this.failed = failed;
    this.traffic = new TrafficSampler(plane, inputs);
    this.thread = Thread.ofPlatform().name("weft-dataplane").daemon(true).unstarted(this::run);
  }

  /** Reports a plan that the kernel does not fully accept. */
  public void problems(Consumer<Problem> report) {
    String failure = lastFailure;
    if (!failure.isEmpty()) {
      report.accept(
          Problem.fail(
              "dataplane-incomplete",
              InputText.excerpt(failure),
              "remove the cause; the agent keeps retrying"));
    }
  }

  /** Sets the receiver of each pass's duration in nanoseconds; call it before {@link #start}. */
  public void onPass(ObjLongConsumer<ReconcileDepth> receiver) {
    timings = receiver;
  }

  /** Sets a task that runs first on every wake-up; call it before {@link #start}. */
  public void onWake(Runnable task) {
    urgent = task;
  }

  /** Wakes the worker. Thread-safe. */
  public void wake() {
    wakeups.release();
  }

  /** Runs a task before the next pass, waits for it, and throws if it fails or times out. */
  public void call(Runnable task) {
    FutureTask<Boolean> call = new FutureTask<>(task, true);
    calls.add(call);
    wakeups.release();
    try {
      call.get(CALL_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (TimeoutException e) {
      throw new IllegalStateException("the data plane did not respond; see the agent's log", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the agent is stopping", e);
    } finally {
      call.cancel(false); // an abandoned task must not undo a later plan
    }
  }

  public int queueDepth() {
    return attaches.size() + cleanups.size() + (next.get() == null ? 0 : 1);
  }

  public void start() {
    thread.start();
  }

  /** Requests a pass. Thread-safe. */
  public void kernelChanged(ReconcileDepth depth) {
    schedule.notified(System.nanoTime(), depth);
    wakeups.release();
  }

  public void plan(long version, DesiredState desired) {
    next.set(new Plan(version, desired));
    wakeups.release();
  }

  /** Turns the packet path's probes and demand into inputs, and passes on its packets for links. */
  public void listen(Consumer<SidebandMessage.Frames> links) {
    plane.listen(message -> {
      switch (message) {
        case SidebandMessage.Frames frames -> links.accept(frames);
        case SidebandMessage.Sources(var byPeer) -> {
          Map<InetAddress, PeerAddress> sources = new HashMap<>();
          byPeer.forEach((peer, source) -> sources.put(peer, PeerAddress.of(source)));
          inputs.accept(new UnderlayInput.FrameSources(sources));
        }
        case SidebandMessage.Demand demand -> inputs.accept(new TrafficInput.Demand(demand.peer()));
        case SidebandMessage.Probe probe ->
            inputs.accept(new HostInput.PathProbe(PeerAddress.of(probe.remote()), probe.payload()));
      }
    });
  }

  /** Sends a datagram from the ESP port, on the caller's thread. */
  public void sendPathProbe(PeerAddress to, byte[] payload) {
    plane.inject(new SidebandMessage.Probe(to.socketAddress(), payload));
  }

  public void wire(WireOrder order) {
    if (inCleanup.contains(order.endpointId())) {
      cleanUp(order.endpointId(), () -> attach(order, 0));
    } else {
      attaches.add(order);
      wakeups.release();
    }
  }

  /**
   * Attaches an endpoint ahead of the queued cleanups. One of those may have to free the
   * interface's name, so a failure is retried after them.
   */
  private void attach(WireOrder order, int overtaken) {
    String error = null;
    try {
      ports.attach(order);
    } catch (RuntimeException e) {
      error = line(e);
    }
    if (error != null && overtaken > 0 && !inCleanup.contains(order.endpointId())) {
      for (int i = 0; i < overtaken; i++) {
        cleanups.remove().run();
      }
      attach(order, 0);
    } else {
      inputs.accept(new HostInput.Wired(order.endpointId(), error));
    }
  }

  public void unwire(String endpointId) {
    cleanUp(endpointId, () -> detach(endpointId));
  }

  private void detach(String endpointId) {
    // An attach that this overtook would leave an interface with a freed address.
    for (WireOrder order : List.copyOf(attaches)) {
      if (order.endpointId().equals(endpointId)) {
        attaches.remove(order);
        attach(order, 0);
      }
    }
    String error = null;
    try {
      ports.detach(endpointId);
    } catch (RuntimeException e) {
      error = line(e);
      LOG.warn("event=detach-failed endpoint={} cause=\"{}\"", endpointId, error);
    }
    inputs.accept(new HostInput.Unwired(endpointId, error));
  }

  private void cleanUp(String endpointId, Runnable task) {
    inCleanup.add(endpointId);
    cleanups.add(() -> {
      task.run();
      inCleanup.remove(endpointId);
    });
    wakeups.release();
  }

  public void forgetNeighbour(InetAddress ip, List<String> namespaces) {
    for (String netns : namespaces) {
      cleanups.add(() -> {
        try {
          EndpointInterface.forgetNeighbour(Path.of(netns), ip);
        } catch (LibcException | KernelException e) {
          LOG.debug("event=neighbour-not-removed netns={} cause=\"{}\"", netns, line(e));
        }
      });
    }
    wakeups.release();
  }

  private static String line(RuntimeException e) {
    String message = e.getMessage();
    return message == null ? e.toString() : message;
  }

  private void run() {
    try {
      work();
    } catch (Error e) {
      failed.accept("the data plane thread exited: " + e);
      throw e;
    }
  }

  private void work() {
    while (!closed) {
      try {
        awaitWork();
        urgent.run();
        while (!calls.isEmpty()) {
          calls.remove().run();
        }
        for (int i = 0; i < MAX_ATTACHES && !attaches.isEmpty(); i++) {
          attach(attaches.remove(), cleanups.size());
        }
        if (!cleanups.isEmpty()) {
          cleanups.remove().run();
        }
        pass();
        Optional<String> broken =
            System.nanoTime() >= traffic.nextNanos() ? traffic.sample() : Optional.empty();
        if (broken.isPresent()) {
          failed.accept(broken.get());
          return;
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      } catch (RuntimeException e) {
        LOG.error("event=dataplane-failed", e);
      }
    }
  }

  private void awaitWork() throws InterruptedException {
    if (queueDepth() == 0) {
      long due = Math.min(schedule.nextPassNanos(), traffic.nextNanos());
      var _ = wakeups.tryAcquire(due - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
    wakeups.drainPermits();
  }

  private void pass() {
    Plan fresh = next.getAndSet(null);
    if (fresh != null) {
      current = fresh;
      traffic.expectTraffic();
    }
    Plan plan = current;
    long start = System.nanoTime();
    if (schedule.takeGuard(start) && managers.guard()) {
      schedule.notified(start, ReconcileDepth.CHANGES);
    }
    ReconcileDepth depth = schedule.take(start, fresh != null);
    if (plan == null || depth == null) {
      return;
    }
    apply(plan, fresh != null, depth);
    long end = System.nanoTime();
    timings.accept(depth, end - start);
    schedule.finished(end, managers.needsRetry(), fresh != null || managers.needsPolling());
  }

  private void apply(Plan plan, boolean fresh, ReconcileDepth depth) {
    List<PlanFailure> failures = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    Set<InetAddress> pendingBefore = keysPending;
    try {
      ApplyReport report = managers.apply(plan.desired(), depth);
      keysPending = report.keysPending();
      for (ApplyFailure failure : report.failures()) {
        lines.add(failure.text());
        String device = failure.device();
        if (device != null) { // tunnels come up by themselves, whenever their peers can
          failures.add(new PlanFailure(device, failure.text()));
        }
      }
      // Most of what a fresh plan changes is merely new.
      List<String> repairs = fresh ? report.damage() : report.found();
      if (!repairs.isEmpty()) {
        reportRepairs(repairs);
      }
      report.lostKeys().forEach((peer, spis) -> inputs.accept(new HostInput.KeysLost(peer, spis)));
    } catch (RuntimeException e) {
      LOG.debug("apply failed", e);
      lines.add(line(e));
      failures.add(new PlanFailure(null, line(e)));
      keysPending = plan.desired().tunnels().stream().map(DesiredTunnel::peer).collect(toSet());
    }
    String failure = String.join("; ", lines);
    if (!failure.equals(lastFailure)) {
      lastFailure = failure;
      if (!failure.isEmpty()) {
        LOG.warn("event=dataplane-incomplete cause=\"{}\"", failure);
      }
    }
    if (fresh || !keysPending.equals(pendingBefore) || !failures.equals(reportedFailures)) {
      reportedFailures = failures;
      inputs.accept(new HostInput.PlanApplied(plan.version(), failures, keysPending));
    }
  }

  private void reportRepairs(List<String> found) {
    String text = String.join("; ", found.subList(0, Math.min(MAX_REPORTED, found.size())));
    if (found.size() > MAX_REPORTED) {
      text += "; and " + (found.size() - MAX_REPORTED) + " more";
    }
    long now = System.nanoTime();
    if (!text.equals(lastRepairs) || now - reportedNanos > REPORT_AGAIN_NANOS) {
      lastRepairs = text;
      reportedNanos = now;
      inputs.accept(new HostInput.DriftRepaired(text));
    }
  }

  @Override
  public void close() {
    closed = true;
    wakeups.release();
    try {
      thread.join(TimeUnit.SECONDS.toMillis(5));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
