package io.weft.overlay.records;

import io.weft.linux.ip.AddressOrder;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;

/**
 * The peers with which a host requires ESP in UDP (RFC 3948) instead of raw ESP.
 *
 * @param with the tunnel addresses of peers across a NAT; at most {@link
 *     RecordLimits#MAX_UDP_PEERS}
 */
public record UdpPeers(boolean always, List<InetAddress> with) {
  public static final UdpPeers NONE = new UdpPeers(false, List.of());

  public static final UdpPeers ALWAYS = new UdpPeers(true, List.of());

  public UdpPeers {
    with = List.copyOf(with);
  }

  /** Covers these peers, or all peers if these exceed the limit. */
  public static UdpPeers of(Collection<InetAddress> peers) {
    List<InetAddress> sorted = peers.stream().distinct().sorted(AddressOrder.BY_OCTETS).toList();
    int named = Math.min(sorted.size(), RecordLimits.MAX_UDP_PEERS);
    return new UdpPeers(named < sorted.size(), sorted.subList(0, named));
  }

  public boolean covers(InetAddress vtep) {
    return always || with.contains(vtep);
  }
}
