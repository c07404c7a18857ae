package io.weft.overlay.records;

import io.weft.vxlan.ip.AddressOrder;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;

/**
 * With which of the hosts that could do without it a host wants ESP in UDP (RFC 3948).
 *
 * @param always with all
 * @param with the tunnel addresses of those behind a NAT, or in front of its own; at most {@link
 *     RecordLimits#MAX_UDP_PEERS}
 */
public record UdpWish(boolean always, List<InetAddress> with) {
  /** With none. */
  public static final UdpWish NONE = new UdpWish(false, List.of());

  /** With all. */
  public static final UdpWish ALWAYS = new UdpWish(true, List.of());

  /** Copies the list. */
  public UdpWish {
    with = List.copyOf(with);
  }

  /** With these, or with all where they are more than a record can name. */
  public static UdpWish of(Collection<InetAddress> peers) {
    List<InetAddress> sorted = peers.stream().distinct().sorted(AddressOrder.BY_OCTETS).toList();
    int named = Math.min(sorted.size(), RecordLimits.MAX_UDP_PEERS);
    return new UdpWish(named < sorted.size(), sorted.subList(0, named));
  }

  /** Whether it is wanted with the host whose tunnels end there. */
  public boolean covers(InetAddress vtep) {
    return always || with.contains(vtep);
  }
}
