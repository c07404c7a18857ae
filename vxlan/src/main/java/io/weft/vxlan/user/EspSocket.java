package io.weft.vxlan.user;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.ffi.UdpOptions;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Map;

/** The UDP socket for ESP (RFC 3948), bound to the host's underlay address. */
final class EspSocket implements AutoCloseable {
  private static final int SOL_SOCKET = 1;

  private static final int SO_SNDTIMEO = 21;

  private static final int SO_REUSEPORT = 15;
  private static final int SO_ATTACH_REUSEPORT_CBPF = 51;
  private static final int SOL_UDP = 17;
  private static final int UDP_GRO = 104;

  /** Send timeout, so that a stalled link drops packets instead of blocking the encryptor. */
  private static final long SEND_LIMIT_MICROS = 100_000;

  private final int fd;

  private EspSocket(int fd) {
    this.fd = fd;
  }

  int fd() {
    return fd;
  }

  /**
   * Opens a socket in the calling thread's network namespace. The nth that is opened for one port
   * gets the datagrams of the nth queue (socket(7), SO_ATTACH_REUSEPORT_CBPF).
   *
   * @throws LibcException from bind(2) when the port is taken or the address is not this host's
   */
  static EspSocket open(InetAddress local, int port, Steering steering, Offloads offloads) {
    boolean ipv6 = local instanceof Inet6Address;
    EspSocket made =
        new EspSocket(
            Sockets.socket(
                SocketAddresses.family(local), Sockets.SOCK_DGRAM | Sockets.SOCK_CLOEXEC, 0));
    try (Arena arena = Arena.ofConfined()) {
      UdpOptions.apply(made.fd, ipv6);
      UdpOptions.receiveTrafficClass(made.fd, ipv6);
      if (offloads != Offloads.NONE) {
        // Unsupported before Linux 5.0, where datagrams arrive singly.
        int _ =
            Sockets.trySetsockopt(
                made.fd, SOL_UDP, UDP_GRO, arena.allocateFrom(ValueLayout.JAVA_INT, 1));
      }

      MemorySegment limit = arena.allocate(16, 8);
      limit.set(ValueLayout.JAVA_LONG, 8, SEND_LIMIT_MICROS);
      Sockets.setsockopt(made.fd, SOL_SOCKET, SO_SNDTIMEO, limit);
      if (steering.queues() > 1) {
        Sockets.setsockopt(made.fd, SOL_SOCKET, SO_REUSEPORT, 1);
      }
      Sockets.bind(made.fd, SocketAddresses.encode(arena, local, port));
      if (steering.queues() > 1) {
        made.steer(steering, ipv6, Map.of());
      }
      return made;
    } catch (RuntimeException | Error e) {
      made.close();
      throw e;
    }
  }

  /** Sets the filter that distributes datagrams among all sockets of the port. */
  void steer(Steering steering, boolean ipv6, Map<Integer, Integer> queueBySpi) {
    try (Arena arena = Arena.ofConfined()) {
      Sockets.setsockopt(
          fd, SOL_SOCKET, SO_ATTACH_REUSEPORT_CBPF, steering.program(arena, ipv6, queueBySpi));
    }
  }

  @Override
  public void close() {
    Descriptors.close(fd);
  }
}
