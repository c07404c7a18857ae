package io.weft.node.admin;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.weft.gossip.IpText;
import io.weft.gossip.transport.netty.EventLoops;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.config.WeftConfig;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The read-only HTTP port for metrics, health checks and the dashboard. */
public final class AdminServer implements AutoCloseable {
  private static final int MAX_BODY_BYTES = 4096;
  private static final int CONNECTION_SECONDS = 30;

  /** Remote clients must not exhaust the agent's file descriptors. */
  private static final int MAX_CONNECTIONS = 128;

  private final EventLoopGroup loop = EventLoops.create("weft-admin", 1, true);
  private final ChannelGroup listeners = new DefaultChannelGroup(loop.next());
  private final ChannelGroup connections = new DefaultChannelGroup(loop.next());

  // Requests wait for the control loop. Local ones must not queue behind remote ones.
  private final ExecutorService localRequests = worker("weft-admin-local");
  private final ExecutorService remoteRequests = worker("weft-admin-remote");

  private final WeftConfig.Admin config;
  private final int port;
  private volatile @Nullable AdminContent content;

  /**
   * Listens on loopback and on {@code admin.bind}. Until {@link #serve}, the agent is "starting".
   *
   * @throws ApiException if an address cannot be bound
   */
  public AdminServer(WeftConfig.Admin config) {
    this.config = config;
    InetAddress loopback = InetAddress.getLoopbackAddress();
    InetAddress address = config.bind().isEmpty() ? loopback : InetAddress.ofLiteral(config.bind());
    port = listen(address, config.port());
    if (!address.isAnyLocalAddress() && !address.equals(loopback)) {
      listen(loopback, port);
    }
  }

  public void serve(AdminContent started) {
    content = started;
  }

  public int port() {
    return port;
  }

  private static ExecutorService worker(String name) {
    return Executors.newSingleThreadExecutor(Thread.ofPlatform().name(name).daemon().factory());
  }

  private int listen(InetAddress address, int wanted) {
    // Java's default dual-stack socket would widen 0.0.0.0 to all IPv6 addresses.
    ChannelFactory<NioServerSocketChannel> sockets =
        () ->
            new NioServerSocketChannel(
                SelectorProvider.provider(),
                address instanceof Inet6Address
                    ? SocketProtocolFamily.INET6
                    : SocketProtocolFamily.INET);
    var bound =
        new ServerBootstrap()
            .group(loop)
            .channelFactory(sockets)
            // A client may shut down its output before the worker responds.
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel);
                  }
                })
            .bind(address, wanted)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      close();
      throw new ApiException(
          ErrorKind.REFUSED,
          "cannot open the admin port %d on %s (%s): free it or change admin.port%s"
              .formatted(
                  wanted,
                  IpText.of(address),
                  bound.cause().getMessage(),
                  config.bind().isEmpty() ? "" : " or admin.bind"),
          bound.cause());
    }
    listeners.add(bound.channel());
    return ((InetSocketAddress) bound.channel().localAddress()).getPort();
  }

  private void accept(Channel channel) {
    boolean local = ((InetSocketAddress) channel.remoteAddress()).getAddress().isLoopbackAddress();
    if (!local && connections.size() >= MAX_CONNECTIONS) {
      var _ = channel.close();
      return;
    }
    connections.add(channel);
    var deadline =
        loop.schedule(
            () -> {
              var _ = channel.close();
            },
            CONNECTION_SECONDS,
            TimeUnit.SECONDS);
    var _ = channel.closeFuture().addListener(_ -> deadline.cancel(false));
    channel
        .pipeline()
        .addLast(
            new HttpServerCodec(),
            new HttpObjectAggregator(MAX_BODY_BYTES),
            new AdminHandler(
                this::content, config.dashboard(), local, local ? localRequests : remoteRequests));
  }

  private AdminContent content() {
    AdminContent started = content;
    if (started == null) {
      throw new ApiException(ErrorKind.REFUSED, "the agent is starting");
    }
    return started;
  }

  @Override
  public void close() {
    listeners.close().awaitUninterruptibly();
    localRequests.shutdownNow();
    remoteRequests.shutdownNow();
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
