package io.weft.vxlan.kernel;

import io.weft.vxlan.netlink.MessageWriter;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkMessage;
import io.weft.vxlan.netlink.NetlinkSocket;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;

/** Finds the device that has an address, without dumping all devices. */
public final class AddressOwner {

  private AddressOwner() {}

  /**
   * Looks in the calling thread's network namespace.
   *
   * @throws io.weft.vxlan.netlink.NetlinkException if the kernel refuses
   */
  public static Optional<LinkState> of(InetAddress address) {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE)) {
      for (NetlinkMessage message : socket.dump(EntryCodec.dumpAddresses())) {
        int index = message.payload().getInt(4);
        if (EntryCodec.decodeAddress(message, Map.of(index, ""))
            .filter(found -> found.prefix().address().equals(address))
            .isPresent()) {
          MessageWriter get =
              new MessageWriter(Rtnetlink.RTM_GETLINK, Netlink.ACK).u32(0).u32(index).u32(0).u32(0);
          return Optional.of(LinkCodec.decode(socket.get(get), Map.of()));
        }
      }
      return Optional.empty();
    }
  }
}
