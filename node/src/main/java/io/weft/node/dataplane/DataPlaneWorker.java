package io.weft.node.dataplane;

import static java.util.stream.Collectors.toSet;

import io.weft.gossip.PeerAddress;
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
import io.weft.vxlan.driver.ApplyFailure;
import io.weft.vxlan.driver.ApplyReport;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.driver.Scope;
import io.weft.vxlan.driver.TunnelStats;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkWatch;
import io.weft.vxlan.relay.SidebandMessage;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that changes the kernel. Plans that come while one is applied are merged: only the
 * newest counts, as each is whole. A pass runs for each plan and after rtnetlink notifications, and
 * costs only as much as has changed. Tunnels and firewalls, whose state does not grow with the
 * endpoints, are checked on a tick.
 */
public final class DataPlaneWorker implements AutoCloseable {
  private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Notifications come in bursts, mostly from Weft's own changes. */
  private static final long DEBOUNCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** One who breaks the same thing again and again is told of so often. */
  private static final long TELL_AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int MOST_TOLD = 5;

  private static final Logger LOG = LoggerFactory.getLogger(DataPlaneWorker.class);

  private record Plan(long version, DesiredState desired) {}

  private record Sent(long packets, long bytes) {}

  private final DataPlane plane;
  private final PortWirer ports;
  private final Managers managers;
  private final Consumer<HostInput> inputs;
  private final Consumer<String> failed;
  private final AtomicReference<@Nullable Plan> next = new AtomicReference<>();
  private final BlockingQueue<Runnable> work = new LinkedBlockingQueue<>();
  private final Map<InetAddress, Sent> told = new HashMap<>();
  private final Thread thread;
  private final TunnelActivity activity = new TunnelActivity();
  private final AtomicBoolean woken = new AtomicBoolean();
  private @Nullable Plan current;
  private @Nullable NetlinkWatch watch;
  private long resyncedNanos = System.nanoTime();
  private Set<InetAddress> keysPending = Set.of();
  private volatile String lastFailure = "";
  private String lastMended = "";
  private long mendedToldNanos;
  private volatile boolean closed;

  /**
   * A worker that has yet to be started.
   *
   * @param failed told when nothing can be applied or carried any more, and why: a host without a
   *     data plane must not stand in the cluster as one that has it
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

  public void start() {
    watch =
        NetlinkWatch.open(
            Netlink.PROTOCOL_ROUTE,
            NetlinkWatch.LINKS | NetlinkWatch.NEIGHBOURS,
            () -> {
              LockSupport.parkNanos(DEBOUNCE_NANOS);
              wake();
            });
    thread.start();
  }

  /** Requests a pass because the kernel has changed. Thread-safe. */
  public void wake() {
    if (woken.compareAndSet(false, true)) {
      work.add(() -> {});
    }
  }

  public void plan(long version, DesiredState desired) {
    next.set(new Plan(version, desired));
    work.add(() -> {});
  }

  /** Turns the packet path's probes and demand into inputs, and passes on its packets for links. */
  public void listen(Consumer<SidebandMessage.Frames> links) {
    plane.listen(
        message -> {
          switch (message) {
            case SidebandMessage.Frames frames -> links.accept(frames);
            case SidebandMessage.Sources(var byPeer) -> {
              Map<InetAddress, PeerAddress> sources = new HashMap<>();
              byPeer.forEach((peer, source) -> sources.put(peer, PeerAddress.of(source)));
              inputs.accept(new UnderlayInput.FrameSources(sources));
            }
            case SidebandMessage.Demand demand ->
                inputs.accept(new TrafficInput.Demand(demand.peer()));
            case SidebandMessage.Probe probe ->
                inputs.accept(
                    new HostInput.PathProbe(PeerAddress.of(probe.remote()), probe.payload()));
          }
        });
  }

  /** Sends a datagram from the ESP port, on the caller's thread. */
  public void sendPathProbe(PeerAddress to, byte[] payload) {
    plane.inject(new SidebandMessage.Probe(to.socketAddress(), payload));
  }

  public void wire(WireOrder order) {
    work.add(
        () -> {
          String error = null;
          try {
            ports.attach(order);
          } catch (RuntimeException e) {
            error = line(e);
          }
          inputs.accept(new HostInput.Wired(order.endpointId(), error));
        });
  }

  public void unwire(String endpointId) {
    work.add(
        () -> {
          String error = null;
          try {
            ports.detach(endpointId);
          } catch (RuntimeException e) {
            error = line(e);
            LOG.warn("event=detach-failed endpoint={} cause=\"{}\"", endpointId, error);
          }
          inputs.accept(new HostInput.Unwired(endpointId, error));
        });
  }

  public void forgetNeighbour(InetAddress ip, List<String> namespaces) {
    for (String netns : namespaces) {
      work.add(
          () -> {
            try {
              EndpointInterface.forgetNeighbour(Path.of(netns), ip);
            } catch (LibcException | KernelException e) {
              LOG.debug("event=neighbour-not-removed netns={} cause=\"{}\"", netns, line(e));
            }
          });
    }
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
    long tickNanos = System.nanoTime() + TICK_NANOS;
    while (!closed) {
      try {
        Runnable task = work.poll(tickNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (task != null) {
          task.run();
        }
        boolean tick = System.nanoTime() - tickNanos >= 0;
        if (tick) {
          tickNanos = System.nanoTime() + TICK_NANOS;
        }
        if (!pass(tick)) {
          continue;
        }
        List<TunnelStats> tunnels = plane.tunnels();
        tellCarried(tunnels);
        if (tick) {
          reportActive(tunnels);
        }
        Optional<String> broken = plane.failure();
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

  /** Returns whether the tunnels were due for a check. */
  private boolean pass(boolean tick) {
    Plan before = current;
    Plan fresh = next.getAndSet(null);
    Plan plan = fresh != null ? fresh : before;
    // A retry that fails may itself cause notifications, so it waits for the tick.
    boolean notified = woken.getAndSet(false) && lastFailure.isEmpty();
    if (plan == null || (fresh == null && !notified && !tick)) {
      return tick;
    }
    Scope scope = tick ? Scope.DRIFT : Scope.CHANGES;
    if (System.nanoTime() - resyncedNanos >= DataPlane.RESYNC.toNanos()) {
      resyncedNanos = System.nanoTime();
      scope = Scope.RESYNC;
    }
    current = plan;
    boolean tunnels =
        tick
            || before == null
            || !lastFailure.isEmpty()
            || !keysPending.isEmpty()
            || !plan.desired().differsOnlyInEndpoints(before.desired());
    apply(plan, fresh != null, scope);
    return tunnels;
  }

  private void apply(Plan plan, boolean tell, Scope scope) {
    List<PlanFailure> failures = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    Set<InetAddress> pendingBefore = keysPending;
    try {
      ApplyReport report = managers.apply(plan.desired(), scope);
      keysPending = report.keysPending();
      for (ApplyFailure failure : report.failures()) {
        lines.add(failure.text());
        String device = failure.device();
        if (device != null) { // tunnels come up by themselves, whenever their peers can
          failures.add(new PlanFailure(device, failure.text()));
        }
      }
      // Most of what a fresh plan changes is merely new.
      List<String> mended = tell ? report.damage() : report.found();
      if (!mended.isEmpty()) {
        tellMended(mended);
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
    if (tell || !keysPending.equals(pendingBefore)) {
      inputs.accept(new HostInput.PlanApplied(plan.version(), failures, keysPending));
    }
  }

  private void tellMended(List<String> found) {
    String text = String.join("; ", found.subList(0, Math.min(MOST_TOLD, found.size())));
    if (found.size() > MOST_TOLD) {
      text += "; and " + (found.size() - MOST_TOLD) + " more";
    }
    long now = System.nanoTime();
    if (!text.equals(lastMended) || now - mendedToldNanos > TELL_AGAIN_NANOS) {
      lastMended = text;
      mendedToldNanos = now;
      inputs.accept(new HostInput.Mended(text));
    }
  }

  private void reportActive(List<TunnelStats> tunnels) {
    Map<InetAddress, Long> frames = new HashMap<>();
    for (TunnelStats tunnel : tunnels) {
      frames.put(
          tunnel.peer(),
          tunnel.txPackets() + tunnel.rxPackets() - plane.probeLink().packets(tunnel.peer()));
    }
    Set<InetAddress> active = activity.sample(frames);
    if (!active.isEmpty()) {
      inputs.accept(new TrafficInput.Active(active));
    }
  }

  /** The key exchange wants to know how much went under a key. */
  private void tellCarried(List<TunnelStats> tunnels) {
    for (TunnelStats tunnel : tunnels) {
      Sent now = new Sent(tunnel.txPackets(), tunnel.txBytes());
      Sent before = told.getOrDefault(tunnel.peer(), now); // what a former run sent does not count
      if (now.packets() > before.packets()) {
        inputs.accept(
            new HostInput.Carried(
                tunnel.peer(), now.packets() - before.packets(), now.bytes() - before.bytes()));
      }
      told.put(tunnel.peer(), now);
    }
  }

  @Override
  public void close() {
    closed = true;
    if (watch != null) {
      watch.close();
    }
    work.add(() -> {});
    try {
      thread.join(TimeUnit.SECONDS.toMillis(5));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
