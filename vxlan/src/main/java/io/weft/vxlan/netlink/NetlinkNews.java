package io.weft.vxlan.netlink;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.weft.vxlan.ffi.Descriptors;
import io.weft.vxlan.ffi.Errno;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.ffi.Sockets;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * What the kernel tells a multicast group, kept in a socket until somebody asks. What finds no room
 * there is lost. For one thread at a time.
 */
public final class NetlinkNews implements AutoCloseable {
  private static final int RECEIVE_BYTES = 16_384;

  /** More than the socket holds; a kernel that goes on telling must not keep the asker for ever. */
  private static final int MOST_A_TIME = 8192;

  private final MemorySegment buffer = Arena.ofAuto().allocate(RECEIVE_BYTES, 8);
  private final int fd;
  private boolean closed;

  /**
   * Hears the calling thread's network namespace from now on.
   *
   * @param groups a bit each
   * @throws LibcException EPROTONOSUPPORT when the kernel lacks the protocol
   */
  public NetlinkNews(int protocol, int groups) {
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

  /** What has come since the last time, the oldest first. Does not wait. */
  public List<NetlinkMessage> take() {
    return take(() -> {});
  }

  /** The same, calling {@code lost} if the result is incomplete. */
  public List<NetlinkMessage> take(Runnable lost) {
    if (closed) {
      throw new IllegalStateException("the netlink socket is closed");
    }
    List<NetlinkMessage> news = new ArrayList<>();
    for (int i = 0; i < MOST_A_TIME; i++) {
      long length =
          Sockets.tryRecvfrom(
              fd, buffer, RECEIVE_BYTES, Sockets.MSG_DONTWAIT | Sockets.MSG_TRUNC, null, null);
      if (length == -Errno.EAGAIN) {
        return news;
      }
      if (length == -Errno.ENOBUFS || length > RECEIVE_BYTES) {
        lost.run();
      } else if (length >= 0) {
        news.addAll(NetlinkMessage.split(buffer.asSlice(0, length).toArray(JAVA_BYTE)));
      } else if (length != -Errno.EINTR) {
        throw new LibcException("receive from netlink", (int) -length);
      }
    }
    lost.run();
    return news;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      Descriptors.close(fd);
    }
  }
}
