package io.weft.hostnet.flow;

import io.weft.linux.ip.IpAddress;
import io.weft.vxlan.desired.PolicyDirection;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The first packet of a connection, or a denied packet.
 *
 * @param device the bridge port or gateway link that it came in on; the bridge, if it came from the
 *     host. For a published port, the device that it left by
 * @param protocol the IP protocol number
 * @param port the destination port; 0 if the protocol has none
 * @param midstream a TCP segment with ACK, which opens no connection
 * @param denied the direction that denied it; null if it passed
 * @param hostSocket whether a program on this host sent it through a gateway
 */
public record FlowSample(
    String device,
    InetAddress source,
    InetAddress destination,
    int protocol,
    int port,
    boolean midstream,
    @Nullable PolicyDirection denied,
    boolean hostSocket,
    Arrival arrival) {
  /** How a packet reached its destination. */
  public enum Arrival {
    /** Not through a container's published port, or else under the usual ingress rules. */
    DIRECT,
    /** Through a container's published port, from the client's own address. */
    PUBLISHED,
    /** Likewise, but docker-proxy or masquerading has replaced that address. */
    PROXIED
  }

  private static final int IPV4_BYTES = 20;
  private static final int IPV6_BYTES = 40;
  private static final int TCP = 6;
  private static final int TCP_FLAGS = 13;
  private static final int ACK = 0x10;
  private static final Set<Integer> WITH_PORTS = Set.of(TCP, 17, 132);
  private static final Set<Integer> EXTENSION_HEADERS = Set.of(0, 43, 44, 60);

  public FlowSample(
      String device,
      InetAddress source,
      InetAddress destination,
      int protocol,
      int port,
      boolean midstream,
      @Nullable PolicyDirection denied,
      boolean hostSocket) {
    this(
        device, source, destination, protocol, port, midstream, denied, hostSocket, Arrival.DIRECT);
  }

  public FlowSample arriving(Arrival way) {
    return new FlowSample(
        device, source, destination, protocol, port, midstream, denied, hostSocket, way);
  }

  /** Decodes the start of an IP packet, which an endpoint may have crafted. */
  static Optional<FlowSample> decode(
      String device, byte[] packet, @Nullable PolicyDirection denied, boolean hostSocket) {
    boolean ipv6 = at(packet, 0) >> 4 == 6;
    if (packet.length < (ipv6 ? IPV6_BYTES : IPV4_BYTES)) {
      return Optional.empty();
    }
    int protocol = at(packet, ipv6 ? 6 : 9);
    int offset = ipv6 ? IPV6_BYTES : (at(packet, 0) & 0xf) * 4;
    while (ipv6 && EXTENSION_HEADERS.contains(protocol) && offset < packet.length) {
      protocol = at(packet, offset);
      offset += (at(packet, offset + 1) + 1) * 8;
    }
    return Optional.of(
        new FlowSample(
            device,
            ipv6 ? address(packet, 8, 24) : address(packet, 12, 16),
            ipv6 ? address(packet, 24, 40) : address(packet, 16, 20),
            protocol,
            WITH_PORTS.contains(protocol)
                ? at(packet, offset + 2) << 8 | at(packet, offset + 3)
                : 0,
            protocol == TCP && (at(packet, offset + TCP_FLAGS) & ACK) != 0,
            denied,
            hostSocket));
  }

  static int at(byte[] packet, int offset) {
    return offset < packet.length ? packet[offset] & 0xff : 0;
  }

  private static InetAddress address(byte[] packet, int from, int to) {
    return IpAddress.ofBytes(Arrays.copyOfRange(packet, from, to)).toInetAddress();
  }
}
