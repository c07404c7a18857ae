package io.weft.linux.sockets;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.Stream;

/**
 * A TCP socket as sock_diag(7) shows it. Unlike /proc/net/tcp, that says when it was last used.
 *
 * @param silentMillis the time since it last carried data, or was closed
 * @param owesResponse whether data is queued, or the peer was the last to send any
 */
public record TcpSocket(
    InetAddress address,
    int port,
    InetAddress peer,
    int peerPort,
    boolean listening,
    boolean established,
    long silentMillis,
    boolean owesResponse) {
  private static final int PROTOCOL_SOCK_DIAG = 4;
  private static final int SOCK_DIAG_BY_FAMILY = 20;
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int IPPROTO_TCP = 6;
  private static final int INET_DIAG_INFO = 2;
  private static final int ESTABLISHED = 1;
  private static final int SYN_RECV = 3;
  private static final int CLOSE_WAIT = 8;
  private static final int LISTEN = 10;

  /** Omits handshakes, which carry no request yet, and linger for a minute if the peer gives up. */
  private static final int STATES = 0xfff & ~(1 << SYN_RECV);

  private static final int TIMER_TIME_WAIT = 3;
  private static final int TIME_WAIT_MILLIS = 60_000;
  private static final int SOCKET_ID_BYTES = 48;
  private static final int MESSAGE_BYTES = 72;
  private static final int MAX_DUMP_BYTES = 64 << 20;

  // Offsets in struct tcp_info.
  private static final int LAST_DATA_SENT = 44;
  private static final int LAST_DATA_RECEIVED = 52;
  private static final int DATA_SEGMENTS_IN = 152;
  private static final int DATA_SEGMENTS_OUT = 156;

  private static final int DOUBT_MILLIS = 20_000;

  /** Lists the sockets of the calling thread's network namespace. */
  public static List<TcpSocket> all() {
    try (NetlinkSocket socket = NetlinkSocket.open(PROTOCOL_SOCK_DIAG)) {
      return Stream.of(AF_INET, AF_INET6)
          .flatMap(family -> socket.dump(request(family), MAX_DUMP_BYTES).stream())
          .map(message -> message.read(TcpSocket::decode))
          .toList();
    }
  }

  /** Writes struct inet_diag_req_v2. */
  private static MessageWriter request(int family) {
    return new MessageWriter(SOCK_DIAG_BY_FAMILY, Netlink.REQUEST | Netlink.DUMP)
        .u8(family)
        .u8(IPPROTO_TCP)
        .u8(1 << (INET_DIAG_INFO - 1))
        .u8(0)
        .u32(STATES)
        .zeros(SOCKET_ID_BYTES);
  }

  /** Reads struct inet_diag_msg. A socket in TIME_WAIT has no tcp_info. */
  private static TcpSocket decode(NetlinkMessage message) {
    ByteBuffer fixed = message.payload();
    ByteBuffer bigEndian = fixed.duplicate().order(ByteOrder.BIG_ENDIAN);
    ByteBuffer info = message.attributes(MESSAGE_BYTES).find(INET_DIAG_INFO);
    long closed = fixed.get(2) == TIMER_TIME_WAIT ? TIME_WAIT_MILLIS - fixed.getInt(52) : 0;
    long sent = info == null ? closed : Integer.toUnsignedLong(info.getInt(LAST_DATA_SENT));
    long received = info == null ? closed : Integer.toUnsignedLong(info.getInt(LAST_DATA_RECEIVED));
    boolean queued = fixed.getInt(56) > 1 || fixed.getInt(60) > 1; // a FIN counts as one byte
    boolean writable = fixed.get(1) == ESTABLISHED || fixed.get(1) == CLOSE_WAIT;
    return new TcpSocket(
        address(fixed, 8),
        bigEndian.getChar(4),
        address(fixed, 24),
        bigEndian.getChar(6),
        fixed.get(1) == LISTEN,
        fixed.get(1) == ESTABLISHED,
        Math.min(sent, received),
        queued || (writable && info != null && peerSentLast(info, sent, received)));
  }

  /**
   * The kernel counts both ages in timer ticks, and the handshake as sending, so they can be equal.
   * A surplus of received segments then suggests a request, but may stem from an earlier upload, so
   * it counts only for a while.
   */
  private static boolean peerSentLast(ByteBuffer info, long sentMillis, long receivedMillis) {
    int out = info.getInt(DATA_SEGMENTS_OUT);
    boolean surplus = info.getInt(DATA_SEGMENTS_IN) - out > 0;
    return receivedMillis < sentMillis
        || (receivedMillis == sentMillis && surplus && (out == 0 || sentMillis < DOUBT_MILLIS));
  }

  private static InetAddress address(ByteBuffer message, int offset) {
    byte[] octets = new byte[message.get(0) == AF_INET ? 4 : 16];
    message.get(offset, octets);
    return IpAddress.ofBytes(octets).toInetAddress();
  }
}
