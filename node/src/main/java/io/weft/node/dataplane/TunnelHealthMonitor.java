package io.weft.node.dataplane;

import io.weft.node.metrics.TunnelMetrics;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.TrafficInput;
import io.weft.overlay.agent.query.PeerQueries;
import io.weft.overlay.agent.underlay.UnderlayInput;
import io.weft.overlay.tunnelhealth.PathCore;
import io.weft.overlay.tunnelhealth.PathEffects;
import io.weft.overlay.tunnelhealth.PathInput;
import io.weft.overlay.tunnelhealth.PathState;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.overlay.tunnelhealth.WatchedPeer;
import io.weft.vxlan.driver.ProbeLink;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that probes the tunnels and feeds the responses to a {@link PathCore}. It is separate
 * from the control thread, whose work would inflate each round-trip time.
 */
public final class TunnelHealthMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TunnelHealthMonitor.class);

  /** How often statuses are reported while a tunnel is busy, changing or not up. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long IDLE_REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The minimum time between listings of the peers, which are too costly for every step of the
   * control plane.
   */
  private static final long LIST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ProbeLink link;
  private final TunnelPinger pinger;
  private final PathMessages text;
  private final TunnelMetrics metrics;
  private final PathCore core = new PathCore(new SecureRandom());
  private final Queue<PathInput> inputs = new ConcurrentLinkedQueue<>();
  private final Thread thread =
      Thread.ofPlatform().name("weft-paths").daemon(true).unstarted(this::run);

  private Consumer<HostEvent> events = event -> {};
  private Consumer<HostInput> results = _ -> {};
  private long reportAt = System.nanoTime();
  private volatile List<PathStatus> statuses = List.of();
  private long busyUntil = Long.MIN_VALUE;
  private volatile boolean closed;

  // For the control thread.
  private List<WatchedPeer> peers = List.of();
  private long listAt = Long.MIN_VALUE;
  private long listedVersion;
  private int stretch = 1;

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
          announce(status);
        }

        @Override
        public void wentSilent() {
          reportNow();
        }
      };

  public TunnelHealthMonitor(ProbeLink link, PathMessages text, TunnelMetrics metrics) {
    this.link = link;
    this.pinger = new TunnelPinger(link);
    this.text = text;
    this.metrics = metrics;
  }

  /**
   * Starts probing.
   *
   * @param listener is told when a path has changed
   * @param controlPlane receives the status of all paths
   */
  public void start(Consumer<HostEvent> listener, Consumer<HostInput> controlPlane) {
    results = controlPlane;
    events = listener;
    thread.start();
  }

  /** Receives a copy of what the data plane reports. */
  public void heed(HostInput input) {
    if (input instanceof TrafficInput.Active active) {
      active.peers().forEach(peer -> inputs.add(new PathInput.Active(peer)));
      link.wake();
    }
  }

  /** Passes on changes of the peers. For the control thread, after each step. */
  public void observe(PeerQueries host) {
    long version = host.appliedPlanVersion();
    if (version == listedVersion && System.nanoTime() < listAt) {
      return;
    }
    listedVersion = version;
    listAt = System.nanoTime() + LIST_NANOS;
    List<WatchedPeer> all = host.watchedPeers();
    metrics.peers(all);
    if (!all.equals(peers) || stretch != host.stretch()) {
      stretch = host.stretch();
      peers = all;
      inputs.add(new PathInput.Peers(all, stretch));
      link.wake();
    }
  }

  private void reportNow() {
    reportAt = System.nanoTime();
    busyUntil = reportAt + BUSY_NANOS;
  }

  public TunnelPinger pinger() {
    return pinger;
  }

  public PathMessages text() {
    return text;
  }

  /** Each tunnel's status, by address. */
  public List<PathStatus> statuses() {
    return statuses;
  }

  private void announce(PathStatus status) {
    reportNow();
    if (status.state() != PathState.CONNECTING) {
      events.accept(
          new HostEvent(
              "tunnel-" + status.state().label(), status.peer().name(), text.cause(status)));
    }
  }

  private void run() {
    while (!closed) {
      try {
        pinger.flush();
        long due = Math.min(core.nextDeadlineNanos(), reportAt) - System.nanoTime();
        // What has arrived comes first: after a pause an answer may lie beside its own deadline.
        ProbeLink.Packet packet = link.receive(inputs.isEmpty() ? millis(due) : 0);
        for (; packet != null; packet = link.receive(0)) {
          pinger.received(packet.bytes());
          step(new PathInput.Packet(packet.from(), packet.bytes()));
        }
        for (PathInput input = inputs.poll(); input != null; input = inputs.poll()) {
          step(input);
          busyUntil = System.nanoTime() + BUSY_NANOS;
          reportAt = Math.min(reportAt, System.nanoTime() + REPORT_NANOS);
        }
        step(new PathInput.Timer());
        statuses = core.statuses();
        if (System.nanoTime() - reportAt >= 0) {
          boolean idle =
              System.nanoTime() > busyUntil
                  && statuses.stream()
                      .allMatch(
                          path -> path.state() == PathState.UP && !path.silent() && !path.poor());
          reportAt = System.nanoTime() + (idle ? IDLE_REPORT_NANOS : REPORT_NANOS);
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

  private static void pause() {
    try {
      Thread.sleep(TimeUnit.NANOSECONDS.toMillis(REPORT_NANOS));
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
