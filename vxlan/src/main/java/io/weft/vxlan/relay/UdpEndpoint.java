package io.weft.vxlan.relay;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.PollThread;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.ffi.UdpOptions;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet6Address;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** A non-blocking UDP socket with a thread that reads it. */
public final class UdpEndpoint implements AutoCloseable {
  /** Receives a packet. */
  @FunctionalInterface
  public interface Handler {
    void packet(MemorySegment source, NativeBuffer buffer, int at, int length);
  }

  private static final int DATAGRAM_BYTES = 65_536;

  private final int fd;
  private final NativeBuffer buffer = new NativeBuffer(2 * DATAGRAM_BYTES);
  private final NativeBuffer source = new NativeBuffer(SocketAddresses.INET6_BYTES);
  private final NativeBuffer sourceLength = new NativeBuffer(Integer.BYTES);
  private @Nullable PollThread reader;

  /**
   * Binds in the calling thread's network namespace.
   *
   * @throws LibcException if the port is taken
   */
  public UdpEndpoint(InetAddress local, int port) {
    int type = Sockets.SOCK_DGRAM | Sockets.SOCK_NONBLOCK | Sockets.SOCK_CLOEXEC;
    fd = Sockets.socket(SocketAddresses.family(local), type, 0);
    try (Arena arena = Arena.ofConfined()) {
      UdpOptions.apply(fd, local instanceof Inet6Address);
      Sockets.bind(fd, SocketAddresses.encode(arena, local, port));
    } catch (LibcException e) {
      Descriptors.close(fd);
      throw e;
    }
  }

  public int fd() {
    return fd;
  }

  /**
   * Starts reading. The packets of a burst are adjacent, and valid until {@code afterBurst} ends.
   */
  public void start(String threadName, Handler handler, Runnable afterBurst) {
    reader =
        new PollThread(
            threadName,
            fd,
            () -> {
              readBurst(handler);
              afterBurst.run();
              return PollThread.FOREVER;
            });
  }

  private void readBurst(Handler handler) {
    int at = 0;
    while (at < DATAGRAM_BYTES) {
      sourceLength.putHost32(0, source.size());
      MemorySegment free = buffer.segment().asSlice(at);
      int length =
          (int)
              Sockets.tryRecvfrom(
                  fd, free, DATAGRAM_BYTES, 0, source.segment(), sourceLength.segment());
      if (length <= 0) {
        return;
      }
      handler.packet(source.segment(), buffer, at, length);
      at += length;
    }
  }

  @Override
  public void close() {
    if (reader != null) {
      reader.close();
    }
    Descriptors.close(fd);
  }
}
