package io.weft.node.dataplane;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.TrafficInput;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.driver.TunnelState;
import io.weft.vxlan.driver.TunnelStats;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reads the tunnels' counters, which change without a notification, for rekeying and probing. */
final class TrafficSampler {
  private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int SAMPLES_UNTIL_IDLE = 10;

  private final DataPlane plane;
  private final Consumer<HostInput> inputs;
  private final TunnelActivity activity = new TunnelActivity();
  private Map<InetAddress, TunnelStats> last = Map.of();
  private Map<InetAddress, Long> lastFrames = Map.of();
  private long sampledNanos = System.nanoTime() - IDLE_NANOS;
  private int busySamples;

  TrafficSampler(DataPlane plane, Consumer<HostInput> inputs) {
    this.plane = plane;
    this.inputs = inputs;
  }

  void expectTraffic() {
    busySamples = SAMPLES_UNTIL_IDLE;
  }

  long nextNanos() {
    return sampledNanos + (busySamples > 0 ? BUSY_NANOS : IDLE_NANOS);
  }

  /** Takes a sample, and returns why the driver has stopped, if it has. */
  Optional<String> sample() {
    sampledNanos = System.nanoTime();
    Map<InetAddress, TunnelStats> tunnels = new HashMap<>();
    Map<InetAddress, Long> frames = new HashMap<>();
    for (TunnelStats now : plane.tunnels()) {
      InetAddress peer = now.peer();
      // A new tunnel without this run's keys has only a previous run's packets, which do not count.
      TunnelStats before =
          now.state() == TunnelState.UP ? last.get(peer) : last.getOrDefault(peer, now);
      long packets = now.txPackets() - (before == null ? 0 : before.txPackets());
      long bytes = now.txBytes() - (before == null ? 0 : before.txBytes());
      if (packets > 0) {
        inputs.accept(new HostInput.Carried(peer, packets, bytes));
      }
      tunnels.put(peer, now);
      frames.put(peer, now.txPackets() + now.rxPackets() - plane.probeLink().packets(peer));
    }
    busySamples = frames.equals(lastFrames) ? Math.max(0, busySamples - 1) : SAMPLES_UNTIL_IDLE;
    last = tunnels;
    lastFrames = frames;
    Set<InetAddress> active = activity.sample(frames);
    if (!active.isEmpty()) {
      inputs.accept(new TrafficInput.Active(active));
    }
    return tunnels.values().stream().anyMatch(tunnel -> tunnel.state() == TunnelState.UP)
        ? Optional.empty()
        : plane.failure();
  }
}
