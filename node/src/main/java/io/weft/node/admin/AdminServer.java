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
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.config.WeftConfig;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The read-only HTTP port for metrics, health checks and the dashboard. */
public final class AdminServer implements AutoCloseable {
  /** The code of the problem that an address without a listener causes. */
  public static final String UNAVAILABLE = "admin-unavailable";

  /** A port that another program had must stay free for this many retries: it may be restarting. */
  private static final int GRACE_RETRIES = 30;

  private static final int MAX_BODY_BYTES = 4096;
  private static final int CONNECTION_SECONDS = 30;

  /** The connection limit, so that remote clients cannot exhaust the agent's file descriptors. */
  private static final int MAX_CONNECTIONS = 128;

  private final EventLoopGroup loop = EventLoops.create("weft-admin", 1, true);
  private final ChannelGroup listeners = new DefaultChannelGroup(loop.next(), true);
  private final ChannelGroup connections = new DefaultChannelGroup(loop.next());

  // Requests wait for the control loop. Local ones must not queue behind remote ones.
  private final ScheduledExecutorService localRequests = worker("weft-admin-local");
  private final ExecutorService remoteRequests = worker("weft-admin-remote");

  private final WeftConfig.Admin config;
  private final Duration retry;
  private final Map<InetAddress, String> failures = new ConcurrentHashMap<>();
  private volatile int port;
  private volatile @Nullable AdminContent content;

  /**
   * Listens on loopback and on {@code admin.bind}. Until {@link #serve}, the agent is "starting".
   * An address that cannot be bound is reported and retried.
   */
  public AdminServer(WeftConfig.Admin config) {
    this(config, Duration.ofSeconds(1));
  }

  AdminServer(WeftConfig.Admin config, Duration retry) {
    this.config = config;
    this.retry = retry;
    port = config.port();
    InetAddress loopback = InetAddress.getLoopbackAddress();
    InetAddress address = config.bind().isEmpty() ? loopback : InetAddress.ofLiteral(config.bind());
    listen(address);
    if (!address.isAnyLocalAddress() && !address.equals(loopback)) {
      listen(loopback);
    }
  }

  public void problems(Consumer<Problem> report) {
    failures.forEach((address, cause) ->
        report.accept(
            Problem.warn(
                UNAVAILABLE,
                "cannot open the admin port %d on %s (%s)"
                    .formatted(port, IpText.of(address), cause),
                config.bind().isEmpty()
                    ? "free the port or change admin.port"
                    : "add the address or free the port, or change admin.bind or admin.port")));
  }

  public void serve(AdminContent started) {
    content = started;
  }

  public int port() {
    return port;
  }

  private static ScheduledExecutorService worker(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        Thread.ofPlatform().name(name).daemon().factory());
  }

  private void listen(InetAddress address) {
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
            .bind(address, port)
            .awaitUninterruptibly();
    if (bound.isSuccess()) {
      listeners.add(bound.channel());
      port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
      failures.remove(address);
    } else {
      failures.put(address, String.valueOf(bound.cause().getMessage()));
      boolean taken = canBind(address, 0) && !canBind(address, port);
      retryLater(address, taken ? GRACE_RETRIES : 0);
    }
  }

  private void retryLater(InetAddress address, int grace) {
    Runnable attempt =
        () -> {
          if (grace == 0) {
            listen(address);
          } else {
            retryLater(address, canBind(address, port) ? grace - 1 : GRACE_RETRIES);
          }
        };
    var _ = localRequests.schedule(attempt, retry.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Whether the port is free. The test socket has SO_REUSEADDR and never listens, so it does not
   * keep a server from binding.
   */
  private static boolean canBind(InetAddress address, int port) {
    try (Socket probe = new Socket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(address, port));
      return true;
    } catch (IOException _) {
      return false;
    }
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
