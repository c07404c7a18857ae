package io.weft.vxlan.hold;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSubscription;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Bridged frames that wait in the kernel for a verdict ({@code nfnetlink_queue.h}). */
final class BridgeQueue implements AutoCloseable {
  static final int NUMBER = 7940;

  /** A queued frame that is about to leave by the bridge port with index {@code port}. */
  record Frame(int id, int port, MacAddress destination, int bytes) {}

  private static final int NLMSG_ERROR = 2;
  private static final int MSG_PACKET = 0x300;
  private static final int MSG_VERDICT = 0x301;
  private static final int MSG_CONFIG = 0x302;
  private static final int CFG_CMD = 1;
  private static final int CFG_PARAMS = 2;
  private static final int CFG_QUEUE_MAXLEN = 3;
  private static final int CFG_MASK = 4;
  private static final int CFG_FLAGS = 5;
  private static final byte CMD_BIND = 1;
  private static final byte COPY_PACKET = 2;
  private static final int FAIL_OPEN_AND_GSO = 1 | 4;
  private static final int MAX_FRAMES = 8192;
  private static final int HEADER_BYTES = 4;
  private static final int NFQA_PACKET_HDR = 1;
  private static final int NFQA_VERDICT_HDR = 2;
  private static final int NFQA_OUTDEV = 6;
  private static final int NFQA_PHYSOUTDEV = 8;
  private static final int NFQA_CAP_LEN = 13;
  private static final int NFQA_L2HDR = 20;
  private static final int NF_ACCEPT = 1;

  private final NetlinkSubscription socket = new NetlinkSubscription(Netlink.PROTOCOL_NETFILTER, 0);

  /** Binds the queue in the calling thread's network namespace. */
  BridgeQueue() {
    socket.send(
        message(MSG_CONFIG)
            .attribute(CFG_CMD, new byte[] {CMD_BIND, 0, 0, 0})
            // Copying one byte makes the kernel report the full length.
            .attribute(CFG_PARAMS, new byte[] {0, 0, 0, 1, COPY_PACKET})
            .attributeBe32(CFG_QUEUE_MAXLEN, MAX_FRAMES)
            .attributeBe32(CFG_MASK, FAIL_OPEN_AND_GSO)
            .attributeBe32(CFG_FLAGS, FAIL_OPEN_AND_GSO));
    for (NetlinkMessage response : socket.take()) {
      if (response.type() == NLMSG_ERROR) {
        socket.close();
        throw new LibcException("bind NFQUEUE " + NUMBER, -response.payload().getInt(0));
      }
    }
  }

  private static MessageWriter message(int type) {
    return new MessageWriter(type, 0).u16(0).be16(NUMBER);
  }

  int fd() {
    return socket.fd();
  }

  /** The frames queued since the last call. Does not wait. */
  List<Frame> take() {
    return socket.take().stream()
        .filter(message -> message.type() == MSG_PACKET)
        .map(message -> decode(message.attributes(HEADER_BYTES)))
        .toList();
  }

  private static Frame decode(Attributes packet) {
    byte[] ethernet = packet.octets(NFQA_L2HDR);
    return new Frame(
        be32(packet, NFQA_PACKET_HDR),
        be32(packet, packet.find(NFQA_PHYSOUTDEV) != null ? NFQA_PHYSOUTDEV : NFQA_OUTDEV),
        ethernet == null
            ? MacAddress.ZERO
            : MacAddress.of(Arrays.copyOf(ethernet, MacAddress.BYTES)),
        be32(packet, NFQA_CAP_LEN));
  }

  private static int be32(Attributes packet, int type) {
    byte[] value = packet.octets(type);
    return value == null ? 0 : ByteBuffer.wrap(value).getInt();
  }

  /** Lets a frame continue. If it still has no key, the IPsec policies drop it. */
  void accept(Frame frame) {
    byte[] verdict = ByteBuffer.allocate(Long.BYTES).putInt(NF_ACCEPT).putInt(frame.id()).array();
    socket.send(message(MSG_VERDICT).attribute(NFQA_VERDICT_HDR, verdict));
  }

  @Override
  public void close() {
    socket.close();
  }
}
