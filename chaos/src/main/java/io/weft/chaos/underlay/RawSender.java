package io.weft.chaos.underlay;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Sockets;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;

/**
 * Sends whole IPv4 packets as they are, from the network namespace that it was made in (raw(7)).
 */
final class RawSender implements AutoCloseable {
  /** The firewall mark on sent packets, which keeps a copy from being copied again. */
  static final int MARK = 0xc4a05;

  private static final int IPPROTO_RAW = 255;
  private static final int SOL_SOCKET = 1;
  private static final int SO_MARK = 36;
  private static final int DESTINATION_OFFSET = 16;

  private final MemorySegment buffer = Arena.ofAuto().allocate(1 << 16, 8);
  private final MemorySegment sockaddr = Arena.ofAuto().allocate(16, 8);
  private final int fd =
      Sockets.socket(Sockets.AF_INET, Sockets.SOCK_RAW | Sockets.SOCK_CLOEXEC, IPPROTO_RAW);

  RawSender() {
    Sockets.setsockopt(fd, SOL_SOCKET, SO_MARK, MARK);
    sockaddr.set(ValueLayout.JAVA_SHORT, 0, (short) Sockets.AF_INET);
  }

  /** Sends a packet, ignoring errors because another fault may block it. */
  void send(ByteBuffer packet) {
    buffer.copyFrom(MemorySegment.ofBuffer(packet));
    MemorySegment.copy(buffer, DESTINATION_OFFSET, sockaddr, 4, 4);
    long _ = Sockets.trySendto(fd, buffer, packet.remaining(), Sockets.MSG_DONTWAIT, sockaddr);
  }

  @Override
  public void close() {
    Descriptors.close(fd);
  }
}
