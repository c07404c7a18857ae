package io.weft.vxlan.xfrm;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * A NAT mapping change: an authentic, fresh ESP-in-UDP packet came from an unexpected address or
 * port ({@code struct xfrm_user_mapping} of {@code linux/xfrm.h}).
 *
 * @param peer the SA's source
 * @param from the packet's source, which is not authenticated
 */
public record Mapping(InetAddress peer, InetSocketAddress from) {
  /**
   * Creates a mapping; empty if the families differ, as with an IPv4-mapped source.
   *
   * @throws IllegalArgumentException if the port is out of range
   */
  public static Optional<Mapping> of(InetAddress peer, InetAddress from, int port) {
    return peer.getAddress().length == from.getAddress().length
        ? Optional.of(new Mapping(peer, new InetSocketAddress(from, port)))
        : Optional.empty();
  }
}
