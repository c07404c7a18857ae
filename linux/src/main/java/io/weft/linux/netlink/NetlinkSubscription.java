package io.weft.linux.netlink;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.Sockets;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * A polled subscription to netlink multicast groups. Notifications are lost if the socket buffer
 * overflows. Not thread-safe.
 */
public final class NetlinkSubscription implements AutoCloseable {
  private static final int RECEIVE_BYTES = 16_384;

  /**
   * The most notifications to read at once. The limit exceeds the socket's capacity, and stops a
   * steady stream from blocking the caller.
   */
  private static final int MAX_BATCH = 8192;

  private final MemorySegment buffer = Arena.ofAuto().allocate(RECEIVE_BYTES, 8);
  private final int fd;
  private boolean closed;

  /**
   * Subscribes in the calling thread's network namespace.
   *
   * @param groups a bit mask
   * @throws LibcException EPROTONOSUPPORT if the kernel lacks the protocol
   */
  public NetlinkSubscription(int protocol, int groups) {
    fd = NetlinkSocket.bound(protocol, groups, NetlinkSocket.ANSWER_TIMEOUT_SECONDS);
  }

  /** The socket, for poll(2). */
  public int fd() {
    return fd;
  }

  /** Sends a request, such as a subscription. Only an error gets a response. */
  public void send(MessageWriter request) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment datagram = arena.allocateFrom(JAVA_BYTE, request.finish(0));
      Descriptors.write(fd, datagram, datagram.byteSize());
    }
  }

  /** Returns the pending notifications in order, without blocking. */
  public List<NetlinkMessage> take() {
    return take(() -> {});
  }

  /** Reads a batch of pending notifications, calling {@code lost} if the result is incomplete. */
  public List<NetlinkMessage> take(Runnable lost) {
    if (closed) {
      throw new IllegalStateException("the netlink socket is closed");
    }
    List<NetlinkMessage> messages = new ArrayList<>();
    for (int i = 0; i < MAX_BATCH; i++) {
      long length =
          Sockets.tryRecvfrom(
              fd, buffer, RECEIVE_BYTES, Sockets.MSG_DONTWAIT | Sockets.MSG_TRUNC, null, null);
      if (length == -Errno.EAGAIN) {
        return messages;
      }
      if (length == -Errno.ENOBUFS || length > RECEIVE_BYTES) {
        lost.run();
      } else if (length >= 0) {
        messages.addAll(NetlinkMessage.split(buffer.asSlice(0, length).toArray(JAVA_BYTE)));
      } else if (length != -Errno.EINTR) {
        throw new LibcException("receive from netlink", (int) -length);
      }
    }
    lost.run();
    return messages;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      Descriptors.close(fd);
    }
  }
}
