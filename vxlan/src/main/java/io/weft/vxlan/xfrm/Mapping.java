package io.weft.vxlan.xfrm;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * An authentic packet of ESP in UDP, no replay, came from another address or port than its
 * association names ({@code struct xfrm_user_mapping} of {@code linux/xfrm.h}).
 *
 * @param peer the association's source
 * @param from the packet's, for which nothing vouches
 */
public record Mapping(InetAddress peer, InetSocketAddress from) {
  /**
   * One; none where the families differ, as when IPv6 has a source that stands for one of IPv4.
   *
   * @throws IllegalArgumentException when there is no such port
   */
  public static Optional<Mapping> of(InetAddress peer, InetAddress from, int port) {
    return peer.getAddress().length == from.getAddress().length
        ? Optional.of(new Mapping(peer, new InetSocketAddress(from, port)))
        : Optional.empty();
  }
}
