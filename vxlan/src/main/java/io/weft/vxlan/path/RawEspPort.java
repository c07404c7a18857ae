package io.weft.vxlan.path;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.relay.SidebandMessage;
import io.weft.vxlan.relay.UdpEndpoint;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges path probes over IP protocol 50, under a fixed SPI. The kernel clones every ESP packet
 * for a raw socket, so it is open only while this host sends probes. Thread-safe.
 */
public final class RawEspPort implements AutoCloseable {
  private static final long IDLE_NANOS = 15_000_000_000L;

  /** "WEFT". Firewalls may drop the reserved SPI 0, which marks probes in UDP. */
  private static final int SPI = 0x57454654;

  private static final int IPPROTO_ESP = 50;
  private static final int SOL_SOCKET = 1;
  private static final int SO_ATTACH_FILTER = 26;

  private final NetworkNamespace host;
  private final InetAddress local;
  private final Consumer<SidebandMessage> agent;
  private @Nullable UdpEndpoint socket;
  private long sentNanos;

  public RawEspPort(NetworkNamespace host, InetAddress local, Consumer<SidebandMessage> agent) {
    this.host = host;
    this.local = local;
    this.agent = agent;
  }

  /** Sends a probe, or drops it if it cannot be sent. */
  public synchronized void send(InetAddress to, byte[] payload) {
    try (Arena arena = Arena.ofConfined()) {
      if (socket == null) {
        socket = host.call(this::open);
      }
      sentNanos = System.nanoTime();
      MemorySegment packet = arena.allocate((long) Integer.BYTES + payload.length);
      packet.asByteBuffer().putInt(SPI).put(payload);
      Sockets.sendto(
          socket.fd(), packet, packet.byteSize(), 0, SocketAddresses.encode(arena, to, 0));
    } catch (LibcException _) {
      // No route, or a local firewall: the path does not work.
    }
  }

  private UdpEndpoint open() {
    int type = Sockets.SOCK_RAW | Sockets.SOCK_NONBLOCK | Sockets.SOCK_CLOEXEC;
    int fd = Sockets.socket(SocketAddresses.family(local), type, IPPROTO_ESP);
    boolean hasHeader = local instanceof Inet4Address;
    try (Arena arena = Arena.ofConfined()) {
      Sockets.setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, filter(arena, hasHeader));
      Sockets.bind(fd, SocketAddresses.encode(arena, local, 0));
    } catch (LibcException e) {
      Descriptors.close(fd);
      throw e;
    }
    UdpEndpoint opened = new UdpEndpoint(fd);
    opened.start(
        "weft-esp-probes",
        (source, in, at, length) -> {
          int header = hasHeader ? 4 * (in.u8(at) & 0xf) : 0;
          int bytes = length - header - Integer.BYTES;
          // Frames may have arrived before the filter was attached.
          if (bytes > 0 && bytes <= SidebandMessage.Probe.MAX_BYTES && in.u32(at + header) == SPI) {
            agent.accept(
                new SidebandMessage.Probe(
                    SocketAddresses.decode(source), in.toArray(at + length - bytes, bytes)));
          }
        },
        () -> {});
    return opened;
  }

  /** A {@code struct sock_fprog} that accepts only the probes' SPI. */
  private static MemorySegment filter(Arena arena, boolean hasHeader) {
    int[][] program = { // opcode, jump if false, operand
      {hasHeader ? 0xb1 : 0x01, 0, 0}, // X = the IP header's length
      {0x40, 0, 0}, // A = the word at X
      {0x15, 1, SPI}, // if A == SPI
      {0x06, 0, -1}, // accept
      {0x06, 0, 0} // drop
    };
    MemorySegment code = arena.allocate(ValueLayout.JAVA_LONG, program.length);
    ByteBuffer out = code.asByteBuffer().order(ByteOrder.nativeOrder());
    for (int[] step : program) {
      out.putChar((char) step[0]).put((byte) 0).put((byte) step[1]).putInt(step[2]);
    }
    MemorySegment filter = arena.allocate(ValueLayout.ADDRESS, 2);
    filter.set(ValueLayout.JAVA_CHAR, 0, (char) program.length);
    filter.setAtIndex(ValueLayout.ADDRESS, 1, code);
    return filter;
  }

  public synchronized void closeIfIdle(long nowNanos) {
    if (nowNanos - sentNanos >= IDLE_NANOS) {
      close();
    }
  }

  @Override
  public synchronized void close() {
    if (socket != null) {
      socket.close();
      socket = null;
    }
  }
}
