package io.weft.chaos.underlay;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/**
 * An NFQUEUE in the creating thread's network namespace. The kernel holds each packet until its
 * verdict. Not thread-safe.
 */
final class PacketQueue implements AutoCloseable {
  /** The queue's capacity. Packets that arrive while it is full pass undisturbed. */
  private static final int MOST_HELD = 16_384;

  private static final int NFQNL_MSG_PACKET = 0x300;
  private static final int NFQNL_MSG_VERDICT = 0x301;
  private static final int NFQNL_MSG_CONFIG = 0x302;
  private static final int NFQNL_MSG_VERDICT_BATCH = 0x303;
  private static final int NFQA_PACKET_HDR = 1;
  private static final int NFQA_VERDICT_HDR = 2;
  private static final int NFQA_PAYLOAD = 10;
  private static final int NFQA_CFG_CMD = 1;
  private static final int NFQA_CFG_PARAMS = 2;
  private static final int NFQA_CFG_QUEUE_MAXLEN = 3;
  private static final int NFQA_CFG_MASK = 4;
  private static final int NFQA_CFG_FLAGS = 5;
  private static final int NFQA_CFG_F_FAIL_OPEN = 1;
  private static final byte NFQNL_CFG_CMD_BIND = 1;
  private static final byte NFQNL_COPY_PACKET = 2;
  private static final int NF_ACCEPT = 1;
  private static final int NFGENMSG_BYTES = 4;
  private static final int SOL_SOCKET = 1;
  private static final int SO_RCVBUFFORCE = 33;
  private static final int SOCKET_BYTES = 16 << 20;
  private static final int PACKET_BYTES = 0xffff;

  /**
   * A queued packet.
   *
   * @param bytes from its IP header on, as on a wire: segmented, and with its checksums
   */
  record Packet(int id, ByteBuffer bytes) {}

  private final Arena arena = Arena.ofAuto();
  private final MemorySegment buffer = arena.allocate(2L * PACKET_BYTES, 8);
  private final MemorySegment pollfd = arena.allocate(8, 4);
  private final int number;
  private final int fd;

  PacketQueue(int number) {
    this.number = number;
    fd =
        Sockets.socket(
            Sockets.AF_NETLINK,
            Sockets.SOCK_RAW | Sockets.SOCK_CLOEXEC,
            Netlink.PROTOCOL_NETFILTER);
    pollfd.set(ValueLayout.JAVA_INT, 0, fd);
    pollfd.set(ValueLayout.JAVA_SHORT, 4, (short) Descriptors.POLLIN);
    // In a user namespace the kernel's own limit has to do.
    int _ =
        Sockets.trySetsockopt(
            fd, SOL_SOCKET, SO_RCVBUFFORCE, arena.allocateFrom(ValueLayout.JAVA_INT, SOCKET_BYTES));
    send(
        message(NFQNL_MSG_CONFIG)
            .attribute(NFQA_CFG_CMD, new byte[] {NFQNL_CFG_CMD_BIND, 0, 0, 0})
            .attribute(
                NFQA_CFG_PARAMS,
                ByteBuffer.allocate(5).putInt(PACKET_BYTES).put(NFQNL_COPY_PACKET).array())
            .attributeBe32(NFQA_CFG_QUEUE_MAXLEN, MOST_HELD)
            .attributeBe32(NFQA_CFG_MASK, NFQA_CFG_F_FAIL_OPEN)
            .attributeBe32(NFQA_CFG_FLAGS, NFQA_CFG_F_FAIL_OPEN));
  }

  /** Returns the next queued packets, or an empty list on timeout. */
  List<Packet> take(int waitMillis) {
    int _ = Descriptors.tryPoll(pollfd, 1, waitMillis);
    long length =
        Sockets.tryRecvfrom(fd, buffer, buffer.byteSize(), Sockets.MSG_DONTWAIT, null, null);
    byte[] datagram = buffer.asSlice(0, Math.max(0, length)).toArray(ValueLayout.JAVA_BYTE);
    return NetlinkMessage.split(datagram).stream()
        .filter(message -> message.type() == NFQNL_MSG_PACKET)
        .map(message -> message.attributes(NFGENMSG_BYTES))
        .map(all -> new Packet(part(all, NFQA_PACKET_HDR).getInt(), part(all, NFQA_PAYLOAD)))
        .toList();
  }

  private static ByteBuffer part(Attributes all, int type) {
    return ByteBuffer.wrap(Objects.requireNonNull(all.octets(type)));
  }

  /** Releases a held packet. */
  void release(Packet packet) {
    send(accept(NFQNL_MSG_VERDICT, packet.id()));
  }

  /** Releases all held packets in order, including unread ones, and stops holding new ones. */
  void open() {
    // The second time for those that came meanwhile. In one call: later ones pass as soon as the
    // length is 0, and this thread may have to wait for a processor between two.
    send(
        accept(NFQNL_MSG_VERDICT_BATCH, Integer.MAX_VALUE),
        message(NFQNL_MSG_CONFIG).attributeBe32(NFQA_CFG_QUEUE_MAXLEN, 0),
        accept(NFQNL_MSG_VERDICT_BATCH, Integer.MAX_VALUE));
  }

  private MessageWriter accept(int type, int id) {
    byte[] verdict = ByteBuffer.allocate(8).putInt(NF_ACCEPT).putInt(id).array();
    return message(type).attribute(NFQA_VERDICT_HDR, verdict);
  }

  private MessageWriter message(int type) {
    return new MessageWriter(type, Netlink.REQUEST).u8(0).u8(0).be16(number);
  }

  private void send(MessageWriter... messages) {
    long length = 0;
    for (MessageWriter message : messages) {
      byte[] bytes = message.finish(0);
      MemorySegment.copy(bytes, 0, buffer, ValueLayout.JAVA_BYTE, length, bytes.length);
      length += bytes.length;
    }
    Sockets.sendto(fd, buffer, length, 0, null);
  }

  @Override
  public void close() {
    Descriptors.close(fd);
  }
}
