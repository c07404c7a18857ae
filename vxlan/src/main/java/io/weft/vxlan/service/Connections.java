package io.weft.vxlan.service;

import static io.weft.vxlan.conntrack.ConntrackEntry.MARK;
import static io.weft.vxlan.conntrack.ConntrackEntry.NESTED;
import static io.weft.vxlan.conntrack.ConntrackEntry.ORIGINAL;
import static io.weft.vxlan.conntrack.ConntrackEntry.STATUS;
import static io.weft.vxlan.conntrack.ConntrackEntry.dumpRequest;

import io.weft.vxlan.conntrack.ConntrackEntry;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.ffi.Sockets;
import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.ip.IpPort;
import io.weft.vxlan.netlink.MessageWriter;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Counts and deletes services' conntrack entries. Numbers are from {@code nfnetlink_conntrack.h}.
 */
final class Connections implements AutoCloseable {
  static final int ASSURED = 4;
  private static final int DNAT = 32;
  private static final int SEEN_REPLY = 2;

  private static final int MARK_MASK = 21;
  private static final int FILTER = 25;
  private static final int STATUS_MASK = 26;
  private static final int FILTER_PROTOCOL = 8;
  private static final int UDP = PortRange.Protocol.UDP.number();

  /** Who may use a published port; see {@link Frontend#sources}. */
  record Admission(boolean ipv6, int protocol, List<HostPort> ports, List<List<IpBlock>> sources) {
    private boolean denies(ConntrackEntry entry) {
      IpAddress client = IpAddress.of(entry.source().ip());
      IpPort called = entry.destination();
      return client.isIpv6() == ipv6
          && entry.protocol() == protocol
          && ports.stream()
              .anyMatch(p -> p.port() == called.port() && p.covers(IpAddress.of(called.ip())))
          && sources.stream()
              .anyMatch(blocks -> blocks.stream().noneMatch(b -> b.contains(client)));
    }
  }

  private final NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER);

  /** The connections marked {@link ServiceRuleset#OPEN}, by backend. */
  Map<IpPort, Integer> countOpen() {
    return dump(marked(ServiceRuleset.OPEN))
        .collect(Collectors.toMap(ConntrackEntry::translatedDestination, _ -> 1, Integer::sum));
  }

  /** Deletes the UDP flows to these frontends that lead elsewhere than to their backends. */
  void deleteStaleUdp(Map<IpPort, Set<IpPort>> backends) {
    for (int family : List.of(Sockets.AF_INET, Sockets.AF_INET6)) {
      MessageWriter request = dumpRequest(family);
      int tuple = request.begin(ORIGINAL | NESTED);
      int protocol = request.begin(2 | NESTED);
      int filter = request.attributeU8(1, UDP).end(protocol).end(tuple).begin(FILTER | NESTED);
      request.attributeU32(1, FILTER_PROTOCOL).end(filter);
      delete(
          request,
          entry -> {
            Set<IpPort> current = backends.get(entry.destination());
            return entry.protocol() == UDP
                && current != null
                && !current.contains(entry.translatedDestination());
          });
    }
  }

  /** Deletes unanswered connections to these backends, so that the next SYN is balanced again. */
  void deleteUnanswered(Set<InetAddress> backends) {
    delete(
        dumpRequest(0).attributeBe32(STATUS, DNAT).attributeBe32(STATUS_MASK, DNAT | SEEN_REPLY),
        entry ->
            (entry.status() & (DNAT | SEEN_REPLY)) == DNAT
                && backends.contains(entry.translatedDestination().ip()));
  }

  /** Deletes the connections to these published ports from clients that are not allowed. */
  void deleteDenied(Set<Admission> ports) {
    delete(
        marked(ServiceRuleset.PUBLISHED),
        entry -> ports.stream().anyMatch(port -> port.denies(entry)));
  }

  private static MessageWriter marked(int bit) {
    return dumpRequest(0).attributeBe32(MARK, bit).attributeBe32(MARK_MASK, bit);
  }

  /** Older kernels filter only by mark, so the predicate must repeat any other filter. */
  private void delete(MessageWriter request, Predicate<ConntrackEntry> stale) {
    var _ = socket.execute(dump(request).filter(stale).map(ConntrackEntry::deletion).toList());
  }

  private Stream<ConntrackEntry> dump(MessageWriter request) {
    return ConntrackEntry.dump(socket, request);
  }

  @Override
  public void close() {
    socket.close();
  }
}
