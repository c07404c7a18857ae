package io.weft.vxlan.user;

import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.linux.ffi.Sockets;
import java.lang.foreign.MemorySegment;

/**
 * Receives with recvmmsg. Each message may hold several equally sized datagrams from one sender, of
 * which the last may be shorter (UDP_GRO, udp(7)).
 */
final class Receiver {
  /** The messages per system call. A larger batch would not fit the CPU cache. */
  static final int MESSAGES = 4;

  private static final int BUFFER_BYTES = 65_536;

  /** struct mmsghdr: a msghdr, and the length at 56. */
  private static final int MESSAGE_BYTES = 64;

  private static final int LENGTH_AT = 56;
  private static final int CONTROL_BYTES = 64;
  private static final int SOL_UDP = 17;
  private static final int UDP_GRO = 104;
  private static final int IPPROTO_IP = 0;
  private static final int IP_TOS = 1;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPV6_TCLASS = 67;
  private static final int CMSG_HEADER_BYTES = 16;

  /** CMSG_SPACE of each control message that the socket has enabled. */
  private static final int CMSG_BYTES = 24;

  private final int socket;
  private final NativeBuffer messages;
  private final NativeBuffer vectors;
  private final NativeBuffer controls;
  private final NativeBuffer[] sources = new NativeBuffer[MESSAGES];
  private final NativeBuffer[] buffers = new NativeBuffer[MESSAGES];

  Receiver(int socket) {
    this.socket = socket;
    messages = new NativeBuffer(MESSAGES * MESSAGE_BYTES);
    vectors = new NativeBuffer(MESSAGES * 16);
    controls = new NativeBuffer(MESSAGES * CONTROL_BYTES);
    for (int i = 0; i < MESSAGES; i++) {
      sources[i] = new NativeBuffer(SocketAddresses.INET6_BYTES);
      buffers[i] = new NativeBuffer(BUFFER_BYTES);
      vectors.putHost64(i * 16, buffers[i].address());
      vectors.putHost64(i * 16 + 8, BUFFER_BYTES);
      int at = i * MESSAGE_BYTES;
      messages.putHost64(at, sources[i].address());
      messages.putHost64(at + 16, vectors.address(i * 16, 16));
      messages.putHost64(at + 24, 1);
      messages.putHost64(at + 32, controls.address(i * CONTROL_BYTES, CONTROL_BYTES));
    }
  }

  /** Returns the number of messages, or -errno. Does not block. */
  int receive() {
    for (int i = 0; i < MESSAGES; i++) {
      // The kernel shortens both to what it wrote.
      messages.putHost32(i * MESSAGE_BYTES + 8, SocketAddresses.INET6_BYTES);
      messages.putHost64(i * MESSAGE_BYTES + 40, CONTROL_BYTES);
    }
    return Sockets.tryRecvmmsg(socket, messages.segment(), MESSAGES, Sockets.MSG_DONTWAIT);
  }

  NativeBuffer buffer(int message) {
    return buffers[message];
  }

  /** Bytes in all datagrams of the message. */
  int length(int message) {
    return messages.host32(message * MESSAGE_BYTES + LENGTH_AT);
  }

  /** Bytes in each datagram of the message but the last. */
  int size(int message) {
    int gro = control(message, SOL_UDP, UDP_GRO);
    return gro < 0 ? length(message) : controls.host32(gro);
  }

  /** The ECN field of the message's datagrams. GRO merges only those that agree in it. */
  int ecn(int message) {
    int tos = control(message, IPPROTO_IP, IP_TOS);
    if (tos >= 0) {
      return controls.u8(tos) & Ecn.MASK;
    }
    int trafficClass = control(message, IPPROTO_IPV6, IPV6_TCLASS);
    return trafficClass < 0 ? Ecn.NOT_ECT : controls.host32(trafficClass) & Ecn.MASK;
  }

  /** The offset of a control message's data, or -1. */
  private int control(int message, int level, int type) {
    int first = message * CONTROL_BYTES;
    int end = first + (int) messages.host64(message * MESSAGE_BYTES + 40);
    for (int at = first; at + CMSG_HEADER_BYTES < end; at += CMSG_BYTES) {
      if (controls.host32(at + 8) == level && controls.host32(at + 12) == type) {
        return at + CMSG_HEADER_BYTES;
      }
    }
    return -1;
  }

  /** The {@code struct sockaddr} that the message came from. */
  MemorySegment source(int message) {
    return sources[message].segment();
  }
}
