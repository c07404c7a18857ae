package io.weft.vxlan.policy;

import io.weft.vxlan.conntrack.ConntrackEntry;
import io.weft.vxlan.netlink.MessageWriter;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.netlink.NetlinkSocket;
import io.weft.vxlan.netns.NetworkNamespace;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the host's conntrack entries in step with its endpoints. */
final class ConntrackEntries {
  private static final Logger LOG = LoggerFactory.getLogger(ConntrackEntries.class);

  private ConntrackEntries() {}

  /**
   * Copies the connections that the endpoint opened into a zone of the calling thread's namespace.
   */
  static void outbound(NetworkNamespace endpoint, Predicate<InetAddress> isOwn, int zone) {
    try (NetlinkSocket from = endpoint.call(() -> NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER));
        NetlinkSocket to = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER)) {
      List<MessageWriter> copies =
          dump(from)
              .filter(
                  e ->
                      isOwn.test(e.source().ip())
                          && e.source().ip().equals(e.translatedSource().ip()))
              .map(e -> e.copyWithoutNat(zone))
              .toList();
      var _ = to.execute(copies); // an entry that exists already is fine
    }
  }

  /**
   * Deletes the connections of released addresses, which the next owner would inherit as replies.
   */
  static void delete(Set<InetAddress> addresses, List<Integer> zones) {
    try (NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER)) {
      List<MessageWriter> deletions =
          dump(socket)
              .filter(e -> zones.contains(e.zone()))
              .filter(
                  e ->
                      addresses.contains(e.source().ip())
                          || addresses.contains(e.destination().ip()))
              .map(ConntrackEntry::deletion)
              .toList();
      var _ = socket.execute(deletions); // some may have expired since
    } catch (NetlinkException e) {
      LOG.warn("event=conntrack-cleanup-failed cause=\"{}\"", e.getMessage());
    }
  }

  private static Stream<ConntrackEntry> dump(NetlinkSocket socket) {
    return ConntrackEntry.dump(socket, ConntrackEntry.dumpRequest(0));
  }
}
