package io.weft.vxlan.path;

import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.GsoSender;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.vxlan.relay.Forwarder;
import io.weft.vxlan.relay.Injector;
import io.weft.vxlan.relay.RelayTable;
import io.weft.vxlan.relay.SidebandMessage;
import io.weft.vxlan.relay.UdpEndpoint;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The socket for what XFRM cannot handle: path probes, relayed packets and TLS hops. {@link
 * PathTable} makes it appear on the ESP port.
 */
final class SidePort implements AutoCloseable {
  /**
   * The first port to try. It is above the default ephemeral range, since the table's rules outlive
   * this process.
   */
  private static final int FIRST_PORT = 61_942;

  private static final int LAST_PORT = FIRST_PORT + 63;

  private final UdpEndpoint socket;
  private final int port;
  private final Injector injector;
  private volatile RelayTable table = RelayTable.EMPTY;
  private boolean closed;

  private SidePort(
      InetSocketAddress esp, int port, Consumer<SidebandMessage> agent, LongAdder dropped) {
    this.port = port;
    socket = new UdpEndpoint(esp.getAddress(), port);
    Supplier<Forwarder> forwarders =
        () -> new Forwarder(new GsoSender(socket.fd(), true), () -> table, agent, dropped);
    Forwarder fromAgent = forwarders.get();
    MemorySegment xfrm = SocketAddresses.encode(Arena.ofAuto(), esp.getAddress(), esp.getPort());
    injector =
        new Injector(fromAgent, (in, at, length) -> fromAgent.send(xfrm, in, at, length, length));
    Forwarder fromWire = forwarders.get();
    socket.start(
        "weft-relay",
        (source, in, at, length) -> {
          if (!fromWire.offer(source, in, at, length)) {
            dropped.increment();
          }
        },
        fromWire::flush);
  }

  /** Binds the first free port in the calling thread's network namespace. */
  static SidePort open(InetSocketAddress esp, Consumer<SidebandMessage> agent, LongAdder dropped) {
    for (int port = FIRST_PORT; ; port++) {
      try {
        return new SidePort(esp, port, agent, dropped);
      } catch (LibcException e) {
        if (e.errno() != Errno.EADDRINUSE || port == LAST_PORT) {
          throw e;
        }
      }
    }
  }

  int port() {
    return port;
  }

  void relay(RelayTable next) {
    table = next;
  }

  synchronized void inject(SidebandMessage message) {
    if (!closed) {
      injector.inject(message);
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    socket.close();
  }
}
