package io.weft.hostnet.flow;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A DNS response on its way from outside to an endpoint.
 *
 * @param device the bridge port or gateway link that it leaves by
 * @param message may be cut short, or be no DNS message at all
 */
public record DnsSample(String device, ByteBuffer message) {
  private static final int IPV6_BYTES = 40;
  private static final int UDP_BYTES = 8;
  private static final int TCP = 6;
  private static final int TCP_DATA_OFFSET = 12;

  /** Decodes a UDP datagram, or a TCP segment that starts with a message's length. */
  static Optional<DnsSample> decode(String device, byte[] packet) {
    boolean ipv6 = FlowSample.at(packet, 0) >> 4 == 6;
    int start = ipv6 ? IPV6_BYTES : (FlowSample.at(packet, 0) & 0xf) * 4;
    boolean tcp = FlowSample.at(packet, ipv6 ? 6 : 9) == TCP;
    start +=
        tcp ? (FlowSample.at(packet, start + TCP_DATA_OFFSET) >> 4) * 4 + Short.BYTES : UDP_BYTES;
    return start < packet.length
        ? Optional.of(new DnsSample(device, ByteBuffer.wrap(packet, start, packet.length - start)))
        : Optional.empty();
  }
}
