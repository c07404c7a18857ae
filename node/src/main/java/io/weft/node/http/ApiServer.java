package io.weft.node.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.weft.gossip.transport.netty.EventLoops;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The API on a Unix socket: HTTP/1.1 and JSON, paths under {@code /v1/}, errors as {@code
 * {"error":{"kind","message"}}}. The socket has mode 0660 and belongs to the group {@code weft}
 * where there is one.
 */
public final class ApiServer implements AutoCloseable {
  public static final int MAX_BODY_BYTES = 1 << 20;

  /** The connection limit. Further connections are closed. */
  public static final int MAX_CONNECTIONS = 256;

  /** The send buffer limit per client. */
  public static final int MAX_UNSENT_BYTES = 4 << 20;

  private static final int IDLE_SECONDS = 60;
  private static final int DRAIN_POLL_MILLIS = 5;

  private final Path socket;
  private final EventLoopGroup loop;
  private final ExecutorService workers;
  private final ChannelGroup connections =
      new DefaultChannelGroup("weft-api", GlobalEventExecutor.INSTANCE);
  private final Channel listener;

  private ApiServer(Path socket, Function<ExecutorService, ChannelHandler> handlers)
      throws IOException {
    this.socket = socket;
    this.workers = Executors.newVirtualThreadPerTaskExecutor();
    this.loop = EventLoops.create("weft-api", 1, true);
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerDomainSocketChannel.class)
            .childOption(
                ChannelOption.WRITE_BUFFER_WATER_MARK,
                new WriteBufferWaterMark(MAX_UNSENT_BYTES / 2, MAX_UNSENT_BYTES))
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    accept(channel, handlers);
                  }
                });
    try {
      listener = bootstrap.bind(UnixDomainSocketAddress.of(socket)).syncUninterruptibly().channel();
    } catch (RuntimeException | Error e) {
      shutDownThreads();
      throw e;
    }
  }

  /**
   * Starts listening.
   *
   * @throws ApiException if a running agent owns the socket (REFUSED) or it cannot be created
   *     (NOT_PERMITTED)
   */
  public static ApiServer start(Path socket, Router router) {
    return serve(socket, workers -> new ApiHandler(router, workers));
  }

  /**
   * As {@link #start}, for another HTTP protocol: each connection gets a handler of whole requests.
   */
  public static ApiServer serve(Path socket, Function<ExecutorService, ChannelHandler> handlers) {
    SocketFile.claim(socket);
    try {
      ApiServer server = new ApiServer(socket, handlers);
      try {
        SocketFile.restrict(socket);
        return server;
      } catch (IOException e) {
        server.close();
        throw e;
      }
    } catch (Exception e) {
      // Netty rethrows checked exceptions from bind() undeclared.
      throw new ApiException(
          ErrorKind.NOT_PERMITTED, "cannot listen on " + socket + ": " + e.getMessage(), e);
    }
  }

  // A failed write closes the connection.
  @SuppressWarnings("FutureReturnValueIgnored")
  private void accept(Channel channel, Function<ExecutorService, ChannelHandler> handlers) {
    if (connections.size() >= MAX_CONNECTIONS) {
      channel.close();
      return;
    }
    connections.add(channel);
    channel
        .pipeline()
        .addLast(new IdleStateHandler(IDLE_SECONDS, 0, 0))
        .addLast(new HttpServerCodec())
        .addLast(new BoundedBody())
        .addLast(handlers.apply(workers));
  }

  public Path socket() {
    return socket;
  }

  /**
   * Turns new clients away, and waits until the present connections have closed. That includes
   * those in the listen queue, which closing the listener would reset.
   */
  public void drain(Duration timeout) {
    removeSocketFile();
    long start = System.nanoTime();
    // The loop accepts what is queued between two timers, however slow it is.
    for (int idle = 0; idle < 2 && System.nanoTime() - start < timeout.toNanos(); ) {
      loop.schedule(() -> {}, DRAIN_POLL_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly();
      idle = connections.isEmpty() ? idle + 1 : 0;
    }
  }

  /** Closes the listener and all connections, and removes the socket file. */
  @Override
  public void close() {
    listener.close().awaitUninterruptibly();
    connections.close().awaitUninterruptibly();
    shutDownThreads();
    removeSocketFile();
  }

  private void removeSocketFile() {
    try {
      Files.deleteIfExists(socket);
    } catch (IOException e) {
      // The next agent finds a stale file and replaces it.
      org.slf4j.LoggerFactory.getLogger(ApiServer.class).debug("cannot remove the socket file", e);
    }
  }

  private void shutDownThreads() {
    workers.shutdownNow();
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
