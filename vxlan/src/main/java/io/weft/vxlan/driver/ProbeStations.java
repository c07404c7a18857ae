package io.weft.vxlan.driver;

import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.ProbeMacs;
import io.weft.vxlan.desired.SecurityAssociation;
import io.weft.vxlan.desired.TunnelPath;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Maps the MAC addresses of tunnel probes to peers, and counts the probes. Thread-safe.
 *
 * <p>A station's MAC derives from its tunnel address, but a host cannot know which alias a peer
 * uses for it. Away from home it therefore sends from a MAC derived from the outbound SPI.
 */
final class ProbeStations {

  private final MacAddress own;
  private final Map<MacAddress, InetAddress> peers = new HashMap<>();
  private final Map<InetAddress, MacAddress> sources = new HashMap<>();
  private final Map<InetAddress, Long> packets = new HashMap<>();
  private List<DesiredTunnel> tunnels = List.of();

  ProbeStations(MacAddress own) {
    this.own = own;
  }

  synchronized void update(List<DesiredTunnel> next) {
    if (next.equals(tunnels)) {
      return;
    }
    tunnels = next;
    peers.clear();
    sources.clear();
    for (DesiredTunnel tunnel : next) {
      ProbeMacs.inbound(tunnel).forEach(mac -> peers.put(mac, tunnel.peer()));
      SecurityAssociation out = tunnel.outbound();
      sources.put(
          tunnel.peer(),
          out != null && tunnel.path() instanceof TunnelPath.Hop ? ProbeMacs.of(out) : own);
    }
    packets.keySet().retainAll(sources.keySet());
  }

  /** Counts a probe to a peer, and returns its source address. */
  synchronized MacAddress sending(InetAddress peer) {
    packets.merge(peer, 1L, Long::sum);
    return sources.getOrDefault(peer, own);
  }

  /** Counts a received probe, and returns its sender if that is a peer. */
  synchronized @Nullable InetAddress received(MacAddress source) {
    InetAddress peer = peers.get(source);
    if (peer != null) {
      packets.merge(peer, 1L, Long::sum);
    }
    return peer;
  }

  synchronized long packets(InetAddress peer) {
    return packets.getOrDefault(peer, 0L);
  }
}
