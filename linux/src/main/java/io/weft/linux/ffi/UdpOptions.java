package io.weft.linux.ffi;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** Options of the UDP sockets that carry ESP. */
public final class UdpOptions {
  private static final int SOL_SOCKET = 1;
  private static final int SO_SNDBUF = 7;
  private static final int SO_RCVBUF = 8;
  private static final int SO_SNDBUFFORCE = 32;
  private static final int SO_RCVBUFFORCE = 33;
  private static final int IPPROTO_IP = 0;
  private static final int IP_MTU_DISCOVER = 10;
  private static final int IP_RECVTOS = 13;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPV6_MTU_DISCOVER = 23;
  private static final int IPV6_V6ONLY = 26;
  private static final int IPV6_RECVTCLASS = 66;

  /** Sets DF and ignores the cached path MTU, which anyone can forge (ip(7)). */
  private static final int PMTUDISC_PROBE = 3;

  private static final int BUFFER_BYTES = 4 << 20;

  private UdpOptions() {}

  /** Turns fragmentation off and enlarges the buffers. */
  public static void apply(int fd, boolean ipv6) {
    if (ipv6) {
      Sockets.setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, 1);
      Sockets.setsockopt(fd, IPPROTO_IPV6, IPV6_MTU_DISCOVER, PMTUDISC_PROBE);
    } else {
      Sockets.setsockopt(fd, IPPROTO_IP, IP_MTU_DISCOVER, PMTUDISC_PROBE);
    }
    enlarge(fd, SO_RCVBUFFORCE, SO_RCVBUF);
    enlarge(fd, SO_SNDBUFFORCE, SO_SNDBUF);
  }

  /** Adds each datagram's TOS or traffic class to its control messages. */
  public static void receiveTrafficClass(int fd, boolean ipv6) {
    Sockets.setsockopt(
        fd, ipv6 ? IPPROTO_IPV6 : IPPROTO_IP, ipv6 ? IPV6_RECVTCLASS : IP_RECVTOS, 1);
  }

  /** Enlarges a socket buffer, beyond the system's limit if permitted. */
  private static void enlarge(int fd, int forced, int limited) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment size = arena.allocateFrom(ValueLayout.JAVA_INT, BUFFER_BYTES);
      if (Sockets.trySetsockopt(fd, SOL_SOCKET, forced, size) < 0) {
        Sockets.setsockopt(fd, SOL_SOCKET, limited, size);
      }
    }
  }
}
