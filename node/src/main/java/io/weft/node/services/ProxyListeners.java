package io.weft.node.services;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.weft.linux.ip.IpAddress;
import io.weft.vxlan.desired.PortRange.Protocol;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A proxy's listening sockets, and its thread. There is a socket for each address, since a wildcard
 * socket would send UDP replies from any address. Use it from one thread.
 */
final class ProxyListeners implements AutoCloseable {
  private final Map<ProxyFlows.Port, Channel> listeners = new HashMap<>();
  private final ProxyFlows flows;
  private Map<ProxyFlows.Port, ProxyFlows.Target> targets = Map.of();
  private @Nullable EventLoop loop;

  ProxyListeners(int maxFlows) {
    flows = new ProxyFlows(maxFlows);
  }

  /** Sets where the ports lead, and stops listening on all others. */
  void route(Map<ProxyFlows.Port, ProxyFlows.Target> next) {
    if (!next.equals(targets)) {
      List.copyOf(listeners.keySet()).stream()
          .filter(p -> !next.containsKey(p))
          .forEach(this::stop);
      loop().submit(() -> flows.route(next)).syncUninterruptibly();
      targets = next;
    }
  }

  /**
   * Serves a published port, if it does not yet.
   *
   * @param localPort the port to bind, or 0 for any
   * @return the cause of a failure
   */
  Optional<String> listen(ProxyFlows.Port port, int localPort) {
    Channel open = listeners.get(port);
    if (open != null && open.isOpen()) {
      return Optional.empty();
    }
    listeners.remove(port);
    ChannelFuture bound =
        port.protocol() == Protocol.TCP
            ? TcpProxy.listen(loop(), port, localPort, flows)
            : UdpProxy.listen(loop(), port, localPort, flows);
    if (bound.awaitUninterruptibly().isSuccess()) {
      listeners.put(port, bound.channel());
      return Optional.empty();
    }
    return Optional.of(String.valueOf(bound.cause().getMessage()))
        .filter(_ -> !isTentative(port.ip()));
  }

  void stop(ProxyFlows.Port port) {
    Channel listener = listeners.remove(port);
    if (listener != null) {
      var _ = listener.close().addListener(_ -> flows.closeUdp(port)).awaitUninterruptibly();
      // The kernel frees the port only when the selector has dropped the socket, in its next turn.
      loop().schedule(() -> {}, 1, TimeUnit.MILLISECONDS).syncUninterruptibly();
    }
  }

  /** The bound port of each published one. */
  Map<ProxyFlows.Port, Integer> localPorts() {
    Map<ProxyFlows.Port, Integer> bound = new HashMap<>();
    listeners.forEach((port, listener) ->
        bound.put(port, ((InetSocketAddress) listener.localAddress()).getPort()));
    return bound;
  }

  boolean isFull() {
    return flows.isFull();
  }

  /**
   * Whether the address cannot be bound yet. The end of duplicate address detection causes another
   * pass.
   */
  private static boolean isTentative(IpAddress address) {
    try (var _ = new DatagramSocket(0, address.toInetAddress())) {
      return false;
    } catch (IOException e) {
      return e instanceof BindException;
    }
  }

  /**
   * The proxy's event loop. Its thread starts on first use, and inherits the caller's network
   * namespace.
   */
  private EventLoop loop() {
    if (loop == null) {
      loop =
          new MultiThreadIoEventLoopGroup(
                  1, new DefaultThreadFactory("weft-proxy", true), NioIoHandler.newFactory())
              .next();
    }
    return loop;
  }

  @Override
  public void close() {
    if (loop != null) {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }
}
