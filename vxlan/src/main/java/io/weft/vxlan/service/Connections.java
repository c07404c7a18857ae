package io.weft.vxlan.service;

import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.ffi.Sockets;
import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.ip.IpPort;
import io.weft.vxlan.netlink.Attributes;
import io.weft.vxlan.netlink.MessageWriter;
import io.weft.vxlan.netlink.Netlink;
import io.weft.vxlan.netlink.NetlinkSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
  private static final int GET = 0x101;
  private static final int DELETE = 0x102;
  private static final int NESTED = 0x8000;
  private static final int ORIGINAL = 1;
  private static final int REPLY = 2;
  private static final int STATUS = 3;
  private static final int MARK = 8;
  private static final int ZONE = 18;
  private static final int MARK_MASK = 21;
  private static final int FILTER = 25;
  private static final int STATUS_MASK = 26;
  private static final int FILTER_PROTOCOL = 8;
  private static final int UDP = PortRange.Protocol.UDP.number();
  private static final int MAX_DUMP_BYTES = 32 << 20;

  private record Entry(int family, Attributes attributes) {
    IpPort frontend() {
      return end(ORIGINAL, 1);
    }

    IpPort backend() {
      return end(REPLY, 0);
    }

    IpAddress client() {
      return IpAddress.of(end(ORIGINAL, 0).ip());
    }

    int protocol() {
      return attributes.nested(ORIGINAL).nested(2).u8(1, 0);
    }

    int status() {
      return ByteBuffer.wrap(Objects.requireNonNull(attributes.octets(STATUS))).getInt();
    }

    /** The source (0) or destination (1) of a tuple. */
    private IpPort end(int direction, int side) {
      Attributes tuple = attributes.nested(direction);
      byte[] ip = tuple.nested(1).octets((family == Sockets.AF_INET ? 1 : 3) + side);
      return new IpPort(
          IpAddress.ofBytes(Objects.requireNonNull(ip)).toInetAddress(),
          tuple.nested(2).be16(2 + side, 0));
    }

    MessageWriter deletion() {
      return new MessageWriter(DELETE, Netlink.ACK)
          .u8(family)
          .zeros(3)
          .attribute(ORIGINAL | NESTED, Objects.requireNonNull(attributes.octets(ORIGINAL)))
          .attributeBe16(ZONE, attributes.be16(ZONE, 0));
    }
  }

  /** Who may use a published port; see {@link Frontend#sources}. */
  record Admission(boolean ipv6, int protocol, int port, List<List<IpBlock>> sources) {
    private boolean denies(Entry entry) {
      IpAddress client = entry.client();
      return client.isIpv6() == ipv6
          && entry.protocol() == protocol
          && entry.frontend().port() == port
          && sources.stream()
              .anyMatch(blocks -> blocks.stream().noneMatch(b -> b.contains(client)));
    }
  }

  private final NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_NETFILTER);

  /** The connections marked {@link ServiceRuleset#OPEN}, by backend. */
  Map<IpPort, Integer> countOpen() {
    return dump(marked(ServiceRuleset.OPEN))
        .collect(Collectors.toMap(Entry::backend, _ -> 1, Integer::sum));
  }

  /** Deletes the UDP flows to these frontends that lead elsewhere than to their backends. */
  void deleteStaleUdp(Map<IpPort, Set<IpPort>> backends) {
    for (int family : List.of(Sockets.AF_INET, Sockets.AF_INET6)) {
      MessageWriter request = request(family);
      int tuple = request.begin(ORIGINAL | NESTED);
      int protocol = request.begin(2 | NESTED);
      int filter = request.attributeU8(1, UDP).end(protocol).end(tuple).begin(FILTER | NESTED);
      request.attributeU32(1, FILTER_PROTOCOL).end(filter);
      delete(
          request,
          entry -> {
            Set<IpPort> current = backends.get(entry.frontend());
            return entry.protocol() == UDP && current != null && !current.contains(entry.backend());
          });
    }
  }

  /** Deletes unanswered connections to these backends, so that the next SYN is balanced again. */
  void deleteUnanswered(Set<InetAddress> backends) {
    delete(
        request(0).attributeBe32(STATUS, DNAT).attributeBe32(STATUS_MASK, DNAT | SEEN_REPLY),
        entry ->
            (entry.status() & (DNAT | SEEN_REPLY)) == DNAT
                && backends.contains(entry.backend().ip()));
  }

  /** Deletes the connections to these published ports from clients that are not allowed. */
  void deleteDenied(Set<Admission> ports) {
    delete(
        marked(ServiceRuleset.MASQUERADE),
        entry -> ports.stream().anyMatch(port -> port.denies(entry)));
  }

  private static MessageWriter marked(int bit) {
    return request(0).attributeBe32(MARK, bit).attributeBe32(MARK_MASK, bit);
  }

  /** Older kernels filter only by mark, so the predicate must repeat any other filter. */
  private void delete(MessageWriter request, Predicate<Entry> stale) {
    var _ = socket.execute(dump(request).filter(stale).map(Entry::deletion).toList());
  }

  private static MessageWriter request(int family) {
    return new MessageWriter(GET, Netlink.DUMP).u8(family).zeros(3);
  }

  private Stream<Entry> dump(MessageWriter request) {
    return socket.dump(request, MAX_DUMP_BYTES).stream()
        .map(message -> new Entry(message.payload().get(0), message.attributes(Integer.BYTES)));
  }

  @Override
  public void close() {
    socket.close();
  }
}
