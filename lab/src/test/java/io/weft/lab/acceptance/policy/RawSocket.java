package io.weft.lab.acceptance.policy;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.linux.ffi.Sockets;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Sends and receives what ordinary sockets cannot: SCTP without its module, and whole frames. */
record RawSocket(int fd) implements AutoCloseable {
  private static final short ETH_P_ALL = 3;

  static RawSocket ip(PolicyRig.Pod pod, boolean ipv6, int protocol) {
    return new RawSocket(
        pod.namespace()
            .call(() ->
                Sockets.socket(
                    ipv6 ? Sockets.AF_INET6 : Sockets.AF_INET,
                    Sockets.SOCK_RAW | Sockets.SOCK_CLOEXEC,
                    protocol)));
  }

  static RawSocket frames(PolicyRig.Pod pod) {
    return pod.namespace()
        .call(() -> {
          int fd = Sockets.socket(Sockets.AF_PACKET, Sockets.SOCK_RAW | Sockets.SOCK_CLOEXEC, 0);
          byte[] address =
              ByteBuffer.allocate(20)
                  .putShort(2, ETH_P_ALL)
                  .order(ByteOrder.nativeOrder())
                  .putShort(0, (short) Sockets.AF_PACKET)
                  .putInt(4, Sockets.ifNameToIndex("eth0"))
                  .array();
          Sockets.bind(fd, Arena.ofAuto().allocateFrom(JAVA_BYTE, address));
          return new RawSocket(fd);
        });
  }

  /** Ignores errors, since a filter in the sender's own namespace fails the call. */
  void send(byte[] data, @Nullable InetAddress to) {
    try (Arena arena = Arena.ofConfined()) {
      long _ =
          Sockets.trySendto(
              fd,
              arena.allocateFrom(JAVA_BYTE, data),
              data.length,
              0,
              to == null ? null : SocketAddresses.encode(arena, to, 0));
    }
  }

  /** Whether a packet with this ending has arrived. Waits only for one that is expected. */
  boolean received(byte[] ending, boolean expected) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(256);
      for (int waits = expected ? 5_000 : 0; waits >= 0; ) {
        long length =
            Sockets.tryRecvfrom(fd, buffer, buffer.byteSize(), Sockets.MSG_DONTWAIT, null, null);
        if (length >= ending.length
            && Arrays.equals(
                buffer.asSlice(length - ending.length, ending.length).toArray(JAVA_BYTE), ending)) {
          return true;
        }
        if (length < 0 && waits-- > 0) {
          LockSupport.parkNanos(1_000_000);
        }
      }
      return false;
    }
  }

  @Override
  public void close() {
    Descriptors.close(fd);
  }
}
