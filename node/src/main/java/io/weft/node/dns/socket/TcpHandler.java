package io.weft.node.dns.socket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.weft.node.dns.pipeline.Pipeline;
import io.weft.node.dns.wire.Query;
import java.util.concurrent.CompletableFuture;

/** Serves DNS over one TCP connection, with pipelining (RFC 7766). */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write closes the channel.
final class TcpHandler extends SimpleChannelInboundHandler<ByteBuf> {
  private static final int LENGTH_BYTES = 2;
  private static final int IDLE_SECONDS = 15;

  private final Pipeline pipeline;

  /** Completes with the first query, or without one when the connection closes. */
  private final CompletableFuture<Void> used = new CompletableFuture<>();

  private TcpHandler(Pipeline pipeline) {
    this.pipeline = pipeline;
    pipeline.expect(used);
  }

  /** Sets up accepted connections, and closes those beyond the namespace's share. */
  static ChannelHandler initializer(Pipeline pipeline, SocketPool pool, ChannelGroup channels) {
    return new ChannelInitializer<Channel>() {
      @Override
      protected void initChannel(Channel channel) {
        if (!pool.makeRoom(pipeline)) {
          channel.close();
          return;
        }
        pool.add(pipeline, channel, channel::close);
        addFraming(channel, Query.MAX_BYTES);
        // Behind the framing, so that a trickle of bytes does not reset the timeout.
        channel.pipeline().addLast(new ReadTimeoutHandler(IDLE_SECONDS), new TcpHandler(pipeline));
        channels.add(channel);
      }
    };
  }

  static void addFraming(Channel channel, int maxBytes) {
    channel
        .pipeline()
        .addLast(
            new LengthFieldBasedFrameDecoder(
                maxBytes + LENGTH_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES),
            new LengthFieldPrepender(LENGTH_BYTES));
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
    Query query = Query.parse(message);
    if (!context.channel().isWritable()) {
      context.close(); // The client is not reading its responses.
    } else if (query != null) {
      pipeline
          .respond(query, true)
          .thenAccept(response -> context.writeAndFlush(response.message()));
      used.complete(null);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    used.complete(null);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close();
  }
}
