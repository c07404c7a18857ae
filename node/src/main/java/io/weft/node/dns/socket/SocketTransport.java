package io.weft.node.dns.socket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.dns.upstream.Outcome;
import io.weft.node.dns.upstream.Transport;
import io.weft.node.dns.upstream.Upstream;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.Response;
import io.weft.node.dns.wire.ResponseWriter;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends one namespace's queries upstream. Each exchange uses a new socket: that randomizes the
 * source port, and leaves no conntrack entry pinned to the port of a Docker resolver that has
 * restarted. Runs on the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Every outcome ends in the channel's close future.
final class SocketTransport implements Transport {
  private final DnsLoop loop;
  private final ChannelGroup channels;
  private final NetworkNamespace container;

  SocketTransport(DnsLoop loop, ChannelGroup channels, NetworkNamespace container) {
    this.loop = loop;
    this.channels = channels;
    this.container = container;
  }

  @Override
  public Transport withOwnQuota() {
    return new SocketTransport(loop, channels, container);
  }

  @Override
  public CompletableFuture<Outcome> exchange(
      Upstream server, Query query, boolean tcp, int timeoutMillis) {
    Object owner = Map.entry(this, server);
    Channel channel = loop.forwards().makeRoom(owner) ? open(tcp, server.inside()) : null;
    if (channel == null) {
      return CompletableFuture.completedFuture(Outcome.Failure.NO_SOCKET);
    }
    if (tcp) {
      TcpHandler.addFraming(channel, ResponseWriter.MAX_TCP_BYTES);
    } else {
      int size = Math.max(Query.MAX_BYTES, query.udpPayloadSize());
      channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(size));
    }
    Receiver receiver = new Receiver(query);
    channel.pipeline().addLast(receiver);
    loop.eventLoop().register(channel);
    // After a failed connect the write fails too, which closes the channel.
    channel
        .connect(server.server(), server.source())
        .addListener(_ ->
            channel
                .writeAndFlush(query.forwarded())
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE));
    // The bookkeeping overlaps with the server's work.
    channels.add(channel);
    loop.forwards().add(owner, channel, () -> receiver.result.complete(Outcome.Failure.NO_SOCKET));
    Runnable expire = () -> receiver.result.complete(Outcome.Failure.TIMEOUT);
    Future<?> timeout = loop.eventLoop().schedule(expire, timeoutMillis, TimeUnit.MILLISECONDS);
    CompletableFuture<Outcome> result = receiver.result;
    result.whenComplete((_, _) -> channel.close());
    channel
        .closeFuture()
        .addListener(_ -> {
          timeout.cancel(false);
          result.complete(Outcome.Failure.UNREACHABLE);
        });
    return result;
  }

  private @Nullable Channel open(boolean tcp, boolean inside) {
    Supplier<Channel> factory = tcp ? NioSocketChannel::new : NioDatagramChannel::new;
    try {
      return inside ? loop.openIn(container, factory) : factory.get();
    } catch (RuntimeException e) { // Out of descriptors, or the namespace was just closed.
      return null;
    }
  }

  @Override
  public CompletableFuture<Void> after(int millis) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    Future<?> timer =
        loop.eventLoop().schedule(() -> result.complete(null), millis, TimeUnit.MILLISECONDS);
    result.whenComplete((_, _) -> timer.cancel(false));
    return result;
  }

  @Override
  public void execute(Runnable task) {
    loop.eventLoop().execute(task);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public int nextQueryId() {
    return loop.nextQueryId();
  }

  private static final class Receiver extends SimpleChannelInboundHandler<Object> {
    private final Query query;
    private final CompletableFuture<Outcome> result = new CompletableFuture<>();

    Receiver(Query query) {
      super(Object.class);
      this.query = query;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {
      ByteBuf in = message instanceof DatagramPacket packet ? packet.content() : (ByteBuf) message;
      Response response = context.channel().isOpen() ? Response.read(query, in) : null;
      if (response != null) {
        result.complete(new Outcome.Responded(response));
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }
}
