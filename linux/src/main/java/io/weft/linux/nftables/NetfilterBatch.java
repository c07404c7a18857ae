package io.weft.linux.nftables;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkSocket;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;

/**
 * Sends one nf_tables transaction (linux/netfilter/nfnetlink.h). It has to be one datagram, and its
 * first and last message are acknowledged by newer kernels only; so the answers are counted here
 * and not by the general netlink socket.
 */
final class NetfilterBatch {

  private static final int SOCKADDR_NL_BYTES = 12;
  private static final int SOL_SOCKET = 1;
  private static final int SO_SNDBUF = 7;
  private static final int SO_SNDBUFFORCE = 32;

  private static final int TYPE_ERROR = 2;
  private static final int HEADER_BYTES = 16;
  private static final int RECEIVE_BYTES = 64 * 1024;

  private NetfilterBatch() {}

  /**
   * Commits the messages, or none of them, in the network namespace of the calling thread.
   *
   * @throws LibcException why the kernel refused
   */
  static void commit(List<MessageWriter> messages) {
    int fd = open();
    try {
      commit(fd, messages);
    } finally {
      Descriptors.close(fd);
    }
  }

  static int open() {
    return NetlinkSocket.bound(Netlink.PROTOCOL_NETFILTER, 0, NetlinkSocket.ANSWER_TIMEOUT_SECONDS);
  }

  static void commit(int fd, List<MessageWriter> messages) {
    try (Arena arena = Arena.ofConfined()) {
      discardResponses(fd, arena.allocate(1));
      MemorySegment datagram = join(arena, messages);
      makeRoom(fd, (int) (2 * datagram.byteSize()));
      long sent = Descriptors.tryWrite(fd, datagram, datagram.byteSize());
      if (sent < 0) {
        throw new LibcException("send to nf_tables", (int) -sent);
      }
      // The last but one asked for an acknowledgement; any refusal comes before that.
      await(arena, fd, messages.size() - 1);
    }
  }

  /**
   * Discards pending responses, since a failed transaction can leave further errors in the socket.
   */
  private static void discardResponses(int fd, MemorySegment buffer) {
    long length;
    do {
      length = Sockets.tryRecvfrom(fd, buffer, 1, Sockets.MSG_DONTWAIT, null, null);
    } while (length >= 0 || length == -Errno.ENOBUFS);
  }

  private static void makeRoom(int fd, int bytes) {
    try {
      Sockets.setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, bytes);
    } catch (LibcException e) {
      // In a user namespace nobody gets more than net.core.wmem_max.
      Sockets.setsockopt(fd, SOL_SOCKET, SO_SNDBUF, bytes);
    }
  }

  private static MemorySegment join(Arena arena, List<MessageWriter> messages) {
    byte[][] parts = new byte[messages.size()][];
    long length = 0;
    for (int i = 0; i < parts.length; i++) {
      parts[i] = messages.get(i).finish(i + 1);
      length += parts[i].length;
    }
    MemorySegment datagram = arena.allocate(length, 8);
    long at = 0;
    for (byte[] part : parts) {
      MemorySegment.copy(part, 0, datagram, JAVA_BYTE, at, part.length);
      at += part.length;
    }
    return datagram;
  }

  /** Waits for the acknowledgement of the last message that asked for one, or for a refusal. */
  private static void await(Arena arena, int fd, int lastSequence) {
    MemorySegment buffer = arena.allocate(RECEIVE_BYTES, 8);
    MemorySegment peer = arena.allocate(SOCKADDR_NL_BYTES, 8);
    MemorySegment peerLength = arena.allocate(JAVA_INT);
    while (true) {
      peerLength.set(JAVA_INT, 0, SOCKADDR_NL_BYTES);
      long length = Sockets.tryRecvfrom(fd, buffer, RECEIVE_BYTES, 0, peer, peerLength);
      if (length == -Errno.EINTR) {
        continue;
      }
      if (length < 0) {
        throw new LibcException("no response from nf_tables", (int) -length);
      }
      for (long at = 0; at + HEADER_BYTES + Integer.BYTES <= length; ) {
        int size = buffer.get(JAVA_INT, at);
        if (size < HEADER_BYTES) {
          throw new LibcException("malformed response from nf_tables", Errno.EINVAL);
        }
        if (Short.toUnsignedInt(buffer.get(JAVA_SHORT, at + 4)) == TYPE_ERROR) {
          int error = buffer.get(JAVA_INT, at + HEADER_BYTES);
          if (error != 0) {
            throw new LibcException("nf_tables message " + buffer.get(JAVA_INT, at + 8), -error);
          }
          if (buffer.get(JAVA_INT, at + 8) == lastSequence) {
            return;
          }
        }
        at += size + (-size & 3);
      }
    }
  }
}
