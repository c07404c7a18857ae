package io.weft.node.dataplane;

import io.weft.node.metrics.TunnelMetrics;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.TrafficInput;
import io.weft.overlay.agent.underlay.UnderlayInput;
import io.weft.overlay.path.PathCore;
import io.weft.overlay.path.PathEffects;
import io.weft.overlay.path.PathInput;
import io.weft.overlay.path.PathState;
import io.weft.overlay.path.PathStatus;
import io.weft.overlay.path.WatchedPeer;
import io.weft.vxlan.driver.ProbeLink;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that probes the tunnels: it steps a {@link PathCore} with what comes out of them. It
 * is not the control thread, whose work would be measured with each round trip.
 */
public final class PathMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PathMonitor.class);

  /** So often the control plane is asked who the peers are, if nothing says sooner to ask. */
  private static final long ASK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ProbeLink link;
  private final TunnelPinger pinger;
  private final PathMessages text;
  private final TunnelMetrics metrics;
  private final PathCore core = new PathCore(new SecureRandom());
  private final Queue<PathInput> inputs = new ConcurrentLinkedQueue<>();
  private final Thread thread =
      Thread.ofPlatform().name("weft-paths").daemon(true).unstarted(this::run);
  private Supplier<CompletableFuture<List<WatchedPeer>>> peers =
      () -> CompletableFuture.completedFuture(List.of());
  private Consumer<HostEvent> events = event -> {};
  private Consumer<HostInput> results = _ -> {};
  private long reportAt = System.nanoTime();
  private volatile List<PathStatus> statuses = List.of();
  private volatile boolean askNow = true;
  private volatile boolean closed;

  private final PathEffects effects =
      new PathEffects() {
        @Override
        public void send(InetAddress peer, byte[] packet) {
          link.send(peer, packet);
        }

        @Override
        public void measured(WatchedPeer peer, long rttNanos) {
          metrics.measured(peer, rttNanos);
        }

        @Override
        public void changed(PathStatus status) {
          tell(status);
        }

        @Override
        public void wentSilent() {
          reportAt = System.nanoTime();
        }
      };

  /** A watch that has yet to be started. */
  public PathMonitor(ProbeLink link, PathMessages text, TunnelMetrics metrics) {
    this.link = link;
    this.pinger = new TunnelPinger(link);
    this.text = text;
    this.metrics = metrics;
  }

  /**
   * Begins; once.
   *
   * @param whoHasTunnels asks the control plane
   * @param listener is told when a path has changed
   * @param controlPlane receives the status of all paths
   */
  public void start(
      Supplier<CompletableFuture<List<WatchedPeer>>> whoHasTunnels,
      Consumer<HostEvent> listener,
      Consumer<HostInput> controlPlane) {
    results = controlPlane;
    peers = whoHasTunnels;
    events = listener;
    thread.start();
  }

  /** Hears what the data plane tells the control plane. */
  public void heed(HostInput input) {
    if (input instanceof TrafficInput.Active active) {
      active.peers().forEach(peer -> inputs.add(new PathInput.Active(peer)));
      link.wake();
    } else if (input instanceof HostInput.PlanApplied) {
      askNow = true;
      link.wake();
    }
  }

  public TunnelPinger pinger() {
    return pinger;
  }

  public PathMessages text() {
    return text;
  }

  /** How it stands with each tunnel, by address. */
  public List<PathStatus> statuses() {
    return statuses;
  }

  private void tell(PathStatus status) {
    reportAt = System.nanoTime();
    if (status.state() != PathState.CONNECTING) {
      events.accept(
          new HostEvent(
              "tunnel-" + status.state().label(), status.peer().name(), text.cause(status)));
    }
  }

  private void run() {
    long askAt = System.nanoTime();
    while (!closed) {
      try {
        if (askNow || System.nanoTime() - askAt >= 0) {
          askNow = false;
          askAt = System.nanoTime() + ASK_NANOS;
          ask();
        }
        pinger.flush();
        long due = Math.min(core.nextDeadlineNanos() - System.nanoTime(), ASK_NANOS);
        // What has arrived comes first: after a pause an answer may lie beside its own deadline.
        ProbeLink.Packet packet = link.receive(inputs.isEmpty() ? millis(due) : 0);
        for (; packet != null; packet = link.receive(0)) {
          pinger.received(packet.bytes());
          step(new PathInput.Packet(packet.from(), packet.bytes()));
        }
        for (PathInput input = inputs.poll(); input != null; input = inputs.poll()) {
          step(input);
        }
        step(new PathInput.Timer());
        statuses = core.statuses();
        if (System.nanoTime() - reportAt >= 0) {
          reportAt = System.nanoTime() + ASK_NANOS;
          results.accept(new UnderlayInput.Paths(statuses));
        }
      } catch (RuntimeException e) {
        LOG.error("event=tunnel-probe-failed", e);
        pause();
      }
    }
  }

  private static int millis(long nanos) {
    return nanos <= 0 ? 0 : (int) TimeUnit.NANOSECONDS.toMillis(nanos) + 1;
  }

  private void step(PathInput input) {
    core.step(System.nanoTime(), input, effects);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // its end comes back as an input
  private void ask() {
    peers
        .get()
        .thenAccept(
            all -> {
              inputs.add(new PathInput.Peers(all));
              metrics.peers(all);
              link.wake();
            });
  }

  private static void pause() {
    try {
      Thread.sleep(TimeUnit.NANOSECONDS.toMillis(ASK_NANOS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the thread; the link may be closed afterwards. */
  @Override
  public void close() {
    closed = true;
    if (!thread.isAlive()) {
      return;
    }
    link.wake();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
