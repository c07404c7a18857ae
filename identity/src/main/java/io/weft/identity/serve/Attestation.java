package io.weft.identity.serve;

import io.weft.linux.ip.MacAddress;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkSocket;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;

/** Proves that a namespace is an endpoint's, whatever path led to it (INV-ID-1). */
final class Attestation {
  private static final int RTM_GETNSID = 90;
  private static final int NETNSA_NSID = 1;
  private static final int NETNSA_FD = 3;

  /** {@code struct rtgenmsg}, padded. */
  private static final int HEADER_BYTES = 4;

  private Attestation() {}

  /** Whether the far end of the endpoint's veth pair is there. Call it in the host's namespace. */
  static boolean holds(NetworkNamespace namespace, String endpointId, MacAddress mac) {
    try (LinuxKernel host = LinuxKernel.open();
        LinuxKernel inside = LinuxKernel.open(namespace)) {
      LinkState port = host.link(DeviceNames.port(endpointId)).orElse(null);
      LinkState.Peer peer = port == null ? null : port.peer();
      // A workload can choose its interfaces' indexes and MACs, but not the host's ID for it.
      return port != null
          && peer != null
          && peer.namespace() == idOf(namespace)
          && inside
              .link(peer.index())
              .filter(link -> mac.equals(link.mac()))
              .map(LinkState::peer)
              .filter(back -> back.index() == port.index())
              .isPresent();
    }
  }

  /** The host's ID for a namespace; -1 if it has none. */
  private static int idOf(NetworkNamespace namespace) {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE)) {
      MessageWriter request = new MessageWriter(RTM_GETNSID, Netlink.ACK).zeros(HEADER_BYTES);
      return socket
          .get(request.attributeU32(NETNSA_FD, namespace.fd()))
          .attributes(HEADER_BYTES)
          .u32(NETNSA_NSID, -1);
    }
  }
}
