package io.weft.node.dns.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.dns.upstream.Upstream;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.ResponseWriter;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Relays one namespace's queries upstream, over the transport they arrived on. Each attempt uses a
 * new socket: that randomizes the source port, and leaves no conntrack entry pinned to the port of
 * a Docker resolver that has restarted. Runs on the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Every outcome ends in the channel's close future.
public final class Forwarder {
  private static final int FAILOVER_SECONDS = 2;

  /** The timeout for the last server. Docker's resolver needs time for its own failover. */
  private static final int LAST_SERVER_SECONDS = 10;

  private final DnsLoop loop;
  private final ChannelGroup channels;
  private final Quota quota;
  private final NetworkNamespace container;

  public Forwarder(DnsLoop loop, ChannelGroup channels, NetworkNamespace container) {
    this.loop = loop;
    this.channels = channels;
    this.quota = loop.forwardQuota();
    this.container = container;
  }

  public Forwarder withOwnQuota() {
    return new Forwarder(loop, channels, container);
  }

  /** Tries the servers in order and replies exactly once, with SERVFAIL if none responds. */
  public void forward(Query query, boolean tcp, List<Upstream> servers, Consumer<ByteBuf> reply) {
    forward(query, tcp, servers, _ -> {}, reply);
  }

  /** Also passes each attempt's socket to {@code opened}. Closing it abandons the attempt. */
  public void forward(
      Query query,
      boolean tcp,
      List<Upstream> servers,
      Consumer<Channel> opened,
      Consumer<ByteBuf> reply) {
    Channel channel = servers.isEmpty() ? null : open(tcp, servers.getFirst().inside());
    if (channel == null) {
      reply.accept(
          new ResponseWriter(query, ByteBufAllocator.DEFAULT).finish(DnsResponseCode.SERVFAIL));
      return;
    }
    List<Upstream> rest = servers.subList(1, servers.size());
    Attempt attempt = new Attempt(query, rest.isEmpty());
    if (tcp) {
      TcpHandler.addFraming(channel, ResponseWriter.MAX_TCP_BYTES);
    } else {
      int size = Math.max(Query.MAX_BYTES, query.udpPayloadSize());
      channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(size));
    }
    channel.pipeline().addLast(attempt);
    loop.eventLoop().register(channel);
    channels.add(channel);
    opened.accept(channel);
    int seconds = rest.isEmpty() ? LAST_SERVER_SECONDS : FAILOVER_SECONDS;
    Future<?> timeout =
        loop.eventLoop()
            .schedule(
                () -> {
                  channel.close();
                },
                seconds,
                TimeUnit.SECONDS);
    channel
        .closeFuture()
        .addListener(
            _ -> {
              timeout.cancel(false);
              quota.release();
              if (attempt.response != null) {
                reply.accept(attempt.response);
              } else {
                forward(query, tcp, rest, opened, reply);
              }
            });

    // After a failed connect the write fails too, which closes the channel.
    channel
        .connect(servers.getFirst().server(), servers.getFirst().source())
        .addListener(
            _ ->
                channel
                    .writeAndFlush(query.forwarded())
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE));
  }

  private @Nullable Channel open(boolean tcp, boolean inside) {
    if (!quota.tryAcquire()) {
      return null;
    }
    Supplier<Channel> factory = tcp ? NioSocketChannel::new : NioDatagramChannel::new;
    try {
      return inside ? loop.openIn(container, factory) : factory.get();
    } catch (RuntimeException e) { // Out of descriptors, or the namespace was just closed.
      quota.release();
      return null;
    }
  }

  private static final class Attempt extends SimpleChannelInboundHandler<Object> {
    private final short id;
    private final boolean last;
    private @Nullable ByteBuf response;

    Attempt(Query query, boolean last) {
      super(Object.class);
      this.id = query.message().readShort();
      this.last = last;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object message) {
      ByteBuf in = message instanceof DatagramPacket packet ? packet.content() : (ByteBuf) message;
      if (!context.channel().isOpen() || in.readableBytes() < Query.HEADER_BYTES) {
        return;
      }
      int flags = in.getUnsignedShort(in.readerIndex() + 2);
      if (in.getShort(in.readerIndex()) != id || (flags & Query.FLAG_RESPONSE) == 0) {
        return;
      }
      DnsResponseCode code = DnsResponseCode.valueOf(flags & 0xf);
      if (last
          || !(code.equals(DnsResponseCode.SERVFAIL) || code.equals(DnsResponseCode.REFUSED))) {
        response = in.retain();
      }
      context.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }
}
