package io.weft.hostnet.policy;

import io.weft.hostnet.flow.FlowLog;
import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.PollThread;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkSubscription;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Responds to the packets that {@link RejectRules} logs, through the interface that they came from.
 *
 * <p>The nftables {@code reject} statement cannot do this. The bridge family lacks it in the
 * forward hook, and the inet family needs a route to the sender, which a host need not have.
 */
final class Rejector implements AutoCloseable {
  static final int GROUP = FlowLog.GROUP + 1;

  private static final int NLMSG_ERROR = 2;
  private static final int NFULNL_MSG_PACKET = 0x400;
  private static final int NFULNL_MSG_CONFIG = 0x401;
  private static final int NFULNL_CFG_CMD_BIND = 1;
  private static final int NFULA_CFG_CMD = 1;
  private static final int NFULA_CFG_QTHRESH = 5;
  private static final int NFULA_IFINDEX_INDEV = 4;
  private static final int NFULA_IFINDEX_PHYSINDEV = 6;
  private static final int NFULA_HWADDR = 8;
  private static final int NFULA_PAYLOAD = 9;
  private static final int NFGENMSG_BYTES = 4;
  private static final int SOCKADDR_LL_BYTES = 20;

  private final NetlinkSubscription log = new NetlinkSubscription(Netlink.PROTOCOL_NETFILTER, 0);
  private final int socket;
  private final PollThread thread;

  /** Starts in the calling thread's network namespace. */
  Rejector() {
    try {
      log.send(
          new MessageWriter(NFULNL_MSG_CONFIG, 0)
              .u16(0)
              .be16(GROUP)
              .attributeU8(NFULA_CFG_CMD, NFULNL_CFG_CMD_BIND)
              .attributeBe32(NFULA_CFG_QTHRESH, 1));
      if (log.take().stream().anyMatch(message -> message.type() == NLMSG_ERROR)) {
        throw new IllegalStateException("NFLOG group " + GROUP + " is in use");
      }
      socket = Sockets.socket(Sockets.AF_PACKET, Sockets.SOCK_DGRAM | Sockets.SOCK_CLOEXEC, 0);
    } catch (RuntimeException e) {
      log.close();
      throw e;
    }
    thread = new PollThread("weft-reject", log.fd(), this::drain);
  }

  private int drain() {
    log.take().stream()
        .filter(message -> message.type() == NFULNL_MSG_PACKET)
        .forEach(message -> respond(message.attributes(NFGENMSG_BYTES)));
    return PollThread.FOREVER;
  }

  private void respond(Attributes logged) {
    byte[] denied = logged.octets(NFULA_PAYLOAD);
    byte[] sender = logged.octets(NFULA_HWADDR);
    byte[] port = logged.octets(NFULA_IFINDEX_PHYSINDEV);
    byte[] device = port != null ? port : logged.octets(NFULA_IFINDEX_INDEV);
    byte[] response = denied == null ? null : RejectPacket.responseTo(denied);
    if (response == null || sender == null || device == null) {
      return;
    }
    ByteBuffer to = ByteBuffer.allocate(SOCKADDR_LL_BYTES);
    to.putShort(
        2, (short) (RejectPacket.isIpv6(response) ? Protocols.ETH_IPV6 : Protocols.ETH_IPV4));
    to.order(ByteOrder.nativeOrder())
        .putShort(0, (short) Sockets.AF_PACKET)
        .putInt(4, ByteBuffer.wrap(device).getInt());
    to.put(11, (byte) MacAddress.BYTES).put(12, sender, 4, MacAddress.BYTES);
    try (Arena arena = Arena.ofConfined()) {
      // If this fails, the endpoint is gone or will retransmit.
      long _ =
          Sockets.trySendto(
              socket,
              arena.allocateFrom(ValueLayout.JAVA_BYTE, response),
              response.length,
              Sockets.MSG_DONTWAIT,
              arena.allocateFrom(ValueLayout.JAVA_BYTE, to.array()));
    }
  }

  @Override
  public void close() {
    thread.close();
    log.close();
    Descriptors.close(socket);
  }
}
