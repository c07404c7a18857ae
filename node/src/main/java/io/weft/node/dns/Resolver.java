package io.weft.node.dns;

import io.netty.bootstrap.AbstractBootstrap;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.weft.vxlan.netns.NetworkNamespace;
import io.weft.vxlan.nftables.TableOwner;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The listening sockets in one namespace. They keep the namespace alive until closed. */
final class Resolver implements AutoCloseable {
  static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.11"), 53);

  private static final int DATAGRAMS_PER_READ = 16;

  private final DnsLoop loop;
  private final NetworkNamespace namespace;
  private final ChannelGroup channels;
  private final Responder responder;
  private @Nullable TableOwner redirect;

  /** Starts serving. Takes ownership of {@code namespace}, even on failure. */
  Resolver(DnsLoop loop, NetworkNamespace namespace, boolean docker, Responder.Scope scope) {
    this.loop = loop;
    this.namespace = namespace;
    channels = new DefaultChannelGroup(loop.eventLoop(), true);
    responder = new Responder(new Forwarder(loop, channels, docker ? namespace : null), scope);
    try {
      // Like Docker, leave port 53 free for a DNS server in the container.
      InetSocketAddress local = docker ? new InetSocketAddress(ADDRESS.getAddress(), 0) : ADDRESS;
      List<ChannelFuture> binds =
          loop.eventLoop()
              .submit(() -> List.of(bindUdp(local), bindTcp(local)))
              .syncUninterruptibly()
              .getNow();
      InetSocketAddress udp = await(binds.getFirst());
      InetSocketAddress tcp = await(binds.getLast());
      if (docker) {
        redirect = namespace.call(() -> DockerRedirect.install(ADDRESS, udp, tcp));
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private ChannelFuture bindUdp(InetSocketAddress local) {
    return bind(
        new Bootstrap()
            .group(loop.eventLoop())
            .option(
                ChannelOption.RECVBUF_ALLOCATOR,
                new FixedRecvByteBufAllocator(Query.MAX_BYTES)
                    .maxMessagesPerRead(DATAGRAMS_PER_READ))
            .handler(new UdpHandler(responder)),
        () -> new NioDatagramChannel(SocketProtocolFamily.INET),
        local);
  }

  private ChannelFuture bindTcp(InetSocketAddress local) {
    return bind(
        new ServerBootstrap()
            .group(loop.eventLoop())
            .childHandler(TcpHandler.initializer(responder, loop.connectionQuota(), channels)),
        NioServerSocketChannel::new,
        local);
  }

  private <C extends Channel> ChannelFuture bind(
      AbstractBootstrap<?, C> bootstrap, Supplier<C> socket, InetSocketAddress local) {
    C channel = loop.openIn(namespace, socket);
    ChannelFactory<C> factory = () -> channel;
    ChannelFuture bound = bootstrap.channelFactory(factory).bind(local);
    channels.add(channel);
    return bound;
  }

  private static InetSocketAddress await(ChannelFuture bind) {
    if (!bind.awaitUninterruptibly().isSuccess()) {
      throw new IllegalStateException(
          "cannot listen on 127.0.0.11 ("
              + bind.cause().getMessage()
              + "); check that lo is up and port 53 is free in the namespace",
          bind.cause());
    }
    return (InetSocketAddress) bind.channel().localAddress();
  }

  void update(Responder.Scope scope) {
    responder.update(scope);
  }

  /** May block for an RCU grace period while the kernel removes the table. */
  @Override
  public void close() {
    if (redirect != null) {
      redirect.close();
    }
    channels.close().awaitUninterruptibly();
    // On the event loop, which may be using the descriptor.
    loop.eventLoop().submit(namespace::close).awaitUninterruptibly();
  }
}
