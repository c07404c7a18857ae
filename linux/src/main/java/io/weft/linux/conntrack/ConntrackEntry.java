package io.weft.linux.conntrack;

import io.weft.linux.ip.IpPort;
import io.weft.linux.netlink.Attributes;
import java.net.InetAddress;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A tracked connection. Ports are 0 if the protocol has none.
 *
 * @param tcpState 0 for other protocols
 * @param encoded as the kernel dumped it
 */
public record ConntrackEntry(
    int zone,
    int protocol,
    IpPort source,
    IpPort destination,
    IpPort translatedSource,
    IpPort translatedDestination,
    int status,
    int mark,
    int tcpState,
    Attributes encoded) {
  // Status bits.
  public static final int SEEN_REPLY = 2;
  public static final int ASSURED = 4;
  public static final int CONFIRMED = 8;
  public static final int DNAT = 32;

  private static final int CTA_ID = 12;

  /** The tuple that identifies an entry within a zone. */
  public record Flow(int protocol, IpPort source, IpPort destination) {}

  /** The bytes that a rule loads as {@code ct id}. */
  public byte[] id() {
    return Objects.requireNonNull(encoded.octets(CTA_ID));
  }

  public Flow flow() {
    return new Flow(protocol, source, destination);
  }

  /** Both ends, before and after NAT. */
  public Stream<InetAddress> addresses() {
    return Stream.of(source, destination, translatedSource, translatedDestination).map(IpPort::ip);
  }
}
