package io.weft.node.services;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCounted;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.BiConsumer;

/** Forwards datagrams, with one upstream socket for each client. */
final class UdpProxy extends SimpleChannelInboundHandler<DatagramPacket> {
  private static final int MAX_DATAGRAM_BYTES = 65_535;

  /** Conntrack's default for a UDP stream. */
  private static final int IDLE_SECONDS = 120;

  private final BiConsumer<Channel, DatagramPacket> receiver;

  private UdpProxy(BiConsumer<Channel, DatagramPacket> receiver) {
    this.receiver = receiver;
  }

  static ChannelFuture listen(
      EventLoop loop, ProxyFlows.Port port, int localPort, ProxyFlows flows) {
    return socket(loop)
        .handler(new UdpProxy((listener, request) -> forward(listener, request, port, flows)))
        .bind(port.ip().toInetAddress(), localPort);
  }

  private static void forward(
      Channel listener, DatagramPacket request, ProxyFlows.Port port, ProxyFlows flows) {
    InetSocketAddress client = request.sender();
    ChannelFuture connected = flows.openUdp(port, client, () -> upstream(listener, client));
    if (connected != null) {
      ByteBuf data = request.content().retain();
      var _ = connected.addListener(_ -> send(connected.channel(), data));
    }
  }

  private static Bootstrap upstream(Channel listener, InetSocketAddress client) {
    UdpProxy replies =
        new UdpProxy(
            (_, reply) -> send(listener, new DatagramPacket(reply.content().retain(), client)));
    return socket(listener.eventLoop())
        .handler(
            new ChannelInitializer<Channel>() {
              @Override
              protected void initChannel(Channel channel) {
                channel.pipeline().addLast(new IdleStateHandler(0, 0, IDLE_SECONDS), replies);
              }
            });
  }

  /** Configures an upstream socket, for which at most one datagram waits outside its own buffer. */
  private static Bootstrap socket(EventLoop loop) {
    return new Bootstrap()
        .group(loop)
        .channel(NioDatagramChannel.class)
        .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(MAX_DATAGRAM_BYTES))
        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(1, 1));
  }

  private static void send(Channel channel, ReferenceCounted datagram) {
    if (channel.isWritable()) {
      var _ = channel.writeAndFlush(datagram);
    } else {
      datagram.release();
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
    receiver.accept(context.channel(), packet);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent) {
      var _ = context.close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    // An ICMP error about an earlier datagram does not end the flow.
    if (!(cause instanceof IOException)) {
      context.fireExceptionCaught(cause);
    }
  }
}
