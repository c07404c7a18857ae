package io.weft.vxlan.xfrm;

import io.weft.linux.ip.AddressOrder;
import java.net.InetAddress;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * One of Weft's SAs, as the kernel reports it.
 *
 * @param source the sender's underlay address
 * @param destination the receiver's underlay address
 * @param encapsulation the ports for ESP in UDP; null for an SA that has none
 * @param replayDrops packets dropped as replayed
 * @param authDrops packets dropped for an invalid ICV, which with ESN includes those behind the
 *     window
 * @param larval whether it is the kernel's keyless placeholder for a missing SA
 */
public record SaState(
    InetAddress source,
    InetAddress destination,
    int spi,
    @Nullable UdpEncapsulation encapsulation,
    long packets,
    long bytes,
    long replayDrops,
    long authDrops,
    boolean larval) {

  /** By addresses, then SPI. */
  public static final Comparator<SaState> ORDER =
      Comparator.comparing(SaState::source, AddressOrder.BY_OCTETS)
          .thenComparing(SaState::destination, AddressOrder.BY_OCTETS)
          .thenComparingInt(SaState::spi);
}
