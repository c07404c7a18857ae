package io.weft.lab;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Sockets;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/** Scatter-gather offload. Without it, a device gets a copy of each packet's pages. */
final class ScatterGather {
  /** linux/sockios.h and linux/ethtool.h. */
  private static final long SIOCETHTOOL = 0x8946;

  private static final int ETHTOOL_SSG = 0x19;
  private static final int IFREQ_BYTES = 40;
  private static final int IFREQ_DATA_AT = 16;

  private ScatterGather() {}

  /** As {@code ethtool -K DEVICE sg on} or {@code off}, in the calling thread's namespace. */
  static void set(String device, boolean on) {
    int socket = Sockets.socket(Sockets.AF_INET, Sockets.SOCK_DGRAM | Sockets.SOCK_CLOEXEC, 0);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment request = arena.allocate(IFREQ_BYTES, Long.BYTES);
      request.setString(0, device);
      request.set(ADDRESS, IFREQ_DATA_AT, arena.allocateFrom(JAVA_INT, ETHTOOL_SSG, on ? 1 : 0));
      Descriptors.ioctl(socket, SIOCETHTOOL, request);
    } finally {
      Descriptors.close(socket);
    }
  }
}
