package io.weft.identity.serve;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * The Workload API in one namespace, which its sockets keep alive. Use it on the event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // nothing waits for a channel to close
final class Listener {
  private static final int BACKLOG = 64;

  /** The most that one client is served before the others get their turn. */
  private static final int READ_BYTES = 4_096;

  private static final int UNREAD_BYTES = 32_768;

  private final Limits limits;
  private final Semaphore hostConnections;
  private final Channel server;
  private final Set<Connection> connections = new HashSet<>();
  private Offer offer = new Offer.Refused(Status.UNAVAILABLE, "the agent is starting; try again");

  Listener(EventLoop loop, ServerSocketChannel socket, Limits limits, Semaphore hostConnections) {
    this.limits = limits;
    this.hostConnections = hostConnections;
    ChannelFactory<ServerChannel> factory = () -> new NioServerSocketChannel(socket);
    server =
        new ServerBootstrap()
            .group(loop)
            .channelFactory(factory)
            .childOption(ChannelOption.SO_SNDBUF, UNREAD_BYTES)
            .childOption(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(UNREAD_BYTES / 2, UNREAD_BYTES))
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel client) {
                    accept(client);
                  }
                })
            .register()
            .channel();
  }

  /** Binds a socket in the calling thread's namespace. */
  static ServerSocketChannel bind(InetSocketAddress address) {
    try {
      ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.INET);
      try {
        return socket.bind(address, BACKLOG);
      } catch (IOException e) {
        socket.close();
        throw e;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(
          "cannot listen on %s (%s); check that lo is up and port %d is free in the namespace"
              .formatted(address.getHostString(), e.getMessage(), address.getPort()),
          e);
    }
  }

  private void accept(SocketChannel client) {
    InetSocketAddress remote = client.remoteAddress();
    // With route_localnet, a neighbour can reach a loopback address.
    if (remote == null
        || !remote.getAddress().isLoopbackAddress()
        || connections.size() >= limits.connectionsPerNamespace()
        || !hostConnections.tryAcquire()) {
      client.close();
      return;
    }
    client.closeFuture().addListener(_ -> hostConnections.release());
    client.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(READ_BYTES));
    Connection connection = new Connection(client, limits, () -> offer);
    connections.add(connection);
    client.closeFuture().addListener(_ -> connections.remove(connection));
  }

  void offer(Offer next) {
    if (!next.equals(offer)) {
      offer = next;
      List.copyOf(connections).forEach(Connection::push);
    }
  }

  void close() {
    server.close();
    List.copyOf(connections).forEach(Connection::close);
  }
}
