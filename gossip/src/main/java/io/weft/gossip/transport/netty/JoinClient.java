package io.weft.gossip.transport.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.Transport;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A blocking client for join requests from a host without a certificate. The TLS context pins the
 * cluster's CA, so nothing is sent until the server is authenticated.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures arrive as channel events
public final class JoinClient {
  private JoinClient() {}

  /**
   * Sends one request on {@link Channel#JOIN} and waits for the response.
   *
   * @param tls from {@code TlsContexts.joiner}
   * @param request at most {@link Transport#MAX_ANONYMOUS_MESSAGE_BYTES} bytes
   * @throws NotReachedException if the connection fails or the request times out
   * @throws CutOffException if the connection is lost first; retry only idempotent requests
   * @throws IOException on other errors, such as a CA that does not match the pin
   */
  public static byte[] ask(PeerAddress member, SslContext tls, byte[] request, long timeoutMillis)
      throws IOException {
    if (request.length > Transport.MAX_ANONYMOUS_MESSAGE_BYTES) {
      throw new IllegalArgumentException(
          "join request too large: "
              + request.length
              + " bytes; at most "
              + Transport.MAX_ANONYMOUS_MESSAGE_BYTES);
    }
    EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    try {
      connect(loops, member, tls, request, timeoutMillis, response);
      return response.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new NotReachedException(
          "no response from " + member + " within " + timeoutMillis / 1_000 + " s", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof NotReachedException notReached) {
        throw notReached;
      }
      String line = "cannot join through " + member + ": " + LinkHandler.rootMessage(e);
      throw e.getCause() instanceof CutOffException
          ? new CutOffException(line, e)
          : new IOException(line, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while joining through " + member, e);
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }

  private static void connect(
      EventLoopGroup loops,
      PeerAddress member,
      SslContext tls,
      byte[] request,
      long timeoutMillis,
      CompletableFuture<byte[]> response) {
    LinkHandler handler = new LinkHandler(new Request(request, response), true, null);
    new Bootstrap()
        .group(loops)
        .channel(NioSocketChannel.class)
        .option(
            ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(timeoutMillis, Integer.MAX_VALUE))
        .handler(
            new ChannelInitializer<NioSocketChannel>() {
              @Override
              protected void initChannel(NioSocketChannel channel) {
                NettyTransport.pipeline(channel, tls.newHandler(channel.alloc()), handler);
              }
            })
        .connect(member.socketAddress())
        .addListener((ChannelFuture f) -> {
          if (!f.isSuccess()) {
            // Netty's message would repeat the address.
            String why =
                f.cause() instanceof ConnectTimeoutException
                    ? "connection timed out"
                    : LinkHandler.rootMessage(f.cause()).toLowerCase(Locale.ROOT);
            response.completeExceptionally(
                new NotReachedException(
                    "cannot connect to " + member + " (" + why + ")", f.cause()));
          }
        });
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Request(byte[] request, CompletableFuture<byte[]> response)
      implements LinkHandler.Owner {
    @Override
    public void ready(LinkHandler link, @Nullable NodeId peer) {
      ChannelHandlerContext ctx = link.context();
      if (ctx != null) {
        ctx.writeAndFlush(LinkFrames.frame(ctx.alloc(), Channel.JOIN, request));
      }
    }

    @Override
    public void message(LinkHandler link, Channel channel, byte[] payload) {
      if (channel == Channel.JOIN) {
        response.complete(payload);
        link.end("answered");
      }
    }

    @Override
    public void ended(LinkHandler link, boolean wasReady, String cause) {
      response.completeExceptionally(
          link.lost() ? new CutOffException(cause, null) : new IOException(cause));
    }
  }
}
