package io.weft.vxlan.kernel;

import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;

/** Finds the device that has an address, without dumping all devices. */
public final class AddressOwner {

  private static final int RTM_F_FIB_MATCH = 0x2000;
  private static final int RTN_LOCAL = 2;

  private AddressOwner() {}

  /**
   * Looks in the calling thread's network namespace.
   *
   * @throws io.weft.linux.netlink.NetlinkException if the kernel refuses
   */
  public static Optional<LinkState> of(InetAddress address) {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE)) {
      return byLocalRoute(socket, address)
          .or(() -> byDump(socket, address))
          .map(index -> LinkCodec.decode(socket.get(LinkCodec.get(index)), Map.of()));
    }
  }

  /**
   * Finds the device by the address's local route. Unlike a dump, this does not visit every
   * endpoint's port. It misses a tentative address.
   */
  private static Optional<Integer> byLocalRoute(NetlinkSocket socket, InetAddress address) {
    byte[] octets = address.getAddress();
    int bits = octets.length * Byte.SIZE;
    MessageWriter request =
        new MessageWriter(Rtnetlink.RTM_GETROUTE, Netlink.ACK)
            .u8(EntryCodec.family(address))
            .u8(bits)
            .zeros(6)
            .u32(RTM_F_FIB_MATCH)
            .attribute(Rtnetlink.RTA_DST, octets);
    try {
      NetlinkMessage route = socket.get(request);
      boolean own = route.payload().get(7) == RTN_LOCAL && route.payload().get(1) == (byte) bits;
      return own
          ? Optional.of(route.attributes(Rtnetlink.RTMSG_BYTES).u32(Rtnetlink.RTA_OIF, 0))
          : Optional.empty();
    } catch (NetlinkException _) {
      return Optional.empty();
    }
  }

  private static Optional<Integer> byDump(NetlinkSocket socket, InetAddress address) {
    return socket.dump(EntryCodec.dumpAddresses()).stream()
        .filter(
            m -> EntryCodec.decodePrefix(m).filter(p -> p.address().equals(address)).isPresent())
        .map(EntryCodec::index)
        .findFirst();
  }
}
