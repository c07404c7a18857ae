package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.underlay.UnderlayInput;
import io.weft.overlay.tunnelhealth.PathState;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.overlay.tunnelhealth.WatchedPeer;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.RelayEntry;
import io.weft.vxlan.desired.TunnelPath;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The network between the ESP sockets: carries path probes, and follows frames through the plans.
 */
final class ModelUnderlay {
  private static final int ESP_PORT = 7942;

  private record Fault(int lossPercent, long delayMillis) {}

  private final HostWorld world;
  private final Map<Set<Integer>, Fault> faults = new HashMap<>();

  /** Who has reached whom, which lets the responses through a NAT. */
  private final Set<List<Integer>> opened = new HashSet<>();

  long probes;

  ModelUnderlay(HostWorld world) {
    this.world = world;
  }

  void impair(int a, int b, int lossPercent, long delayMillis) {
    faults.put(Set.of(a, b), new Fault(lossPercent, delayMillis));
  }

  void cut(int a, int b) {
    impair(a, b, 100, 0);
  }

  void heal() {
    faults.clear();
  }

  private Fault fault(SimHost a, SimHost b) {
    return faults.getOrDefault(Set.of(a.number, b.number), new Fault(0, 1));
  }

  void probe(SimHost from, PeerAddress to, byte[] bytes) {
    probes++;
    var input = new HostInput.PathProbe(new PeerAddress(from.address.ip(), ESP_PORT), bytes);
    for (SimHost host : world.live()) {
      if (host != from
          && (receives(host, to)
              || (host.nat == null
                  && host.address.ip().equals(to.ip())
                  && opened.contains(List.of(host.number, from.number))))
          && world.clock.random().nextInt(100) >= fault(from, host).lossPercent()) {
        opened.add(List.of(from.number, host.number));
        world.clock.afterMillis(fault(from, host).delayMillis(), () -> host.put(input));
      }
    }
  }

  private static boolean receives(SimHost host, PeerAddress to) {
    return (!host.hidden && host.address.ip().equals(to.ip()))
        || (host.nat != null && host.nat.ip().equals(to.ip()));
  }

  /** The hosts that a frame visits after its origin; empty if it is lost. */
  List<Integer> walk(SimHost from, SimHost to) {
    DesiredTunnel tunnel = tunnel(from, to);
    if (tunnel == null || tunnel.outbound() == null) {
      return List.of();
    }
    int spi = tunnel.outbound().spi();
    if (!(tunnel.path() instanceof TunnelPath.Hop hop)) {
      return fault(from, to).lossPercent() < 100 ? List.of(to.number) : List.of();
    }
    List<Integer> visited = new ArrayList<>();
    for (SimHost at = from; at != to; ) {
      if (hop == null) {
        return List.of();
      }
      SimHost next = host(hop);
      boolean udp = hop instanceof TunnelPath.Udp;
      if (udp && fault(at, next).lossPercent() == 100) {
        return List.of();
      }
      assertThat(visited).as("a forwarding loop").doesNotContain(next.number);
      visited.add(next.number);
      TunnelPath.Hop source = hopTo(at, udp);
      hop =
          Objects.requireNonNull(next.applied).forwarding().relays().stream()
              .filter(e -> e.spi() == spi && e.from().equals(source))
              .map(RelayEntry::to)
              .findFirst()
              .orElse(null);
      at = next;
    }
    return Collections.unmodifiableList(visited);
  }

  static @Nullable DesiredTunnel tunnel(SimHost from, SimHost to) {
    return Objects.requireNonNull(from.applied).tunnels().stream()
        .filter(t -> t.peer().equals(to.address.ip()))
        .findFirst()
        .orElse(null);
  }

  private static TunnelPath.Hop hopTo(SimHost host, boolean udp) {
    return udp
        ? new TunnelPath.Udp(new InetSocketAddress(host.address.ip(), ESP_PORT))
        : new TunnelPath.Link(host.id.toString());
  }

  private SimHost host(TunnelPath.Hop hop) {
    return world.hosts.values().stream()
        .filter(h -> hop.equals(hopTo(h, hop instanceof TunnelPath.Udp)))
        .findFirst()
        .orElseThrow();
  }

  /** From now on, reports what the probes inside active tunnels would find. */
  void monitor() {
    for (SimHost host : world.live()) {
      host.put(
          new UnderlayInput.Paths(
              host.core().watchedPeers().stream().map(peer -> status(host, peer)).toList()));
    }
    world.clock.afterMillis(500, this::monitor);
  }

  private PathStatus status(SimHost host, WatchedPeer peer) {
    SimHost other = host(new TunnelPath.Link(peer.id().toString()));
    boolean silent =
        peer.ready()
            && (!other.isRunning() || walk(host, other).isEmpty() || walk(other, host).isEmpty());
    Fault fault = peer.path().isDirect() ? fault(host, other) : new Fault(0, 1);
    return new PathStatus(
        peer,
        PathState.UP,
        peer.fullBytes(),
        fault.delayMillis() * 2_000_000,
        fault.lossPercent(),
        false,
        false,
        silent,
        true);
  }
}
