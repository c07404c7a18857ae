package io.weft.node.services;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

/**
 * Copies one direction of a connection. It reads again only once the peer has taken the last read.
 */
final class TcpProxy extends ChannelInboundHandlerAdapter {
  private static final int BUFFER_BYTES = 16 * 1024;

  private final SocketChannel peer;

  private TcpProxy(SocketChannel peer) {
    this.peer = peer;
  }

  static ChannelFuture listen(
      EventLoop loop, ProxyFlows.Port port, int localPort, ProxyFlows flows) {
    return new ServerBootstrap()
        .group(loop)
        .channel(NioServerSocketChannel.class)
        .childHandler(
            new ChannelInitializer<SocketChannel>() {
              @Override
              protected void initChannel(SocketChannel client) {
                connect(client, port, flows);
              }
            })
        .bind(port.ip().toInetAddress(), localPort);
  }

  private static void connect(SocketChannel client, ProxyFlows.Port port, ProxyFlows flows) {
    configure(client);
    Bootstrap upstream =
        new Bootstrap()
            .group(client.eventLoop())
            .channel(NioSocketChannel.class)
            .handler(new TcpProxy(client));
    ChannelFuture connected = flows.openTcp(port, client.remoteAddress(), upstream);
    if (connected == null) {
      var _ = client.close();
      return;
    }
    SocketChannel service = (SocketChannel) connected.channel();
    client.pipeline().addLast(new TcpProxy(service));
    closeAfter(service, client);
    closeAfter(client, service);
    var _ =
        connected.addListener(result -> {
          if (result.isSuccess()) {
            configure(service);
            client.read();
            service.read();
          }
        });
  }

  /**
   * Sets a proxied socket's options. Until both directions have ended, a close is a reset, so that
   * a cut stream never looks complete.
   */
  private static void configure(SocketChannel channel) {
    channel
        .config()
        .setAutoRead(false)
        .setAllowHalfClosure(true)
        .setKeepAlive(true)
        .setSoLinger(0)
        .setRecvByteBufAllocator(new FixedRecvByteBufAllocator(BUFFER_BYTES));
  }

  private static void closeAfter(SocketChannel first, SocketChannel second) {
    var _ =
        first
            .closeFuture()
            .addListener(_ -> {
              var _ = second.close();
            });
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object data) {
    var _ =
        peer.writeAndFlush(data)
            .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
            .addListener(_ -> context.read());
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (!(event instanceof ChannelInputShutdownEvent) || !peer.isOpen()) {
      return;
    }
    if (peer.isInputShutdown()) {
      ((SocketChannel) context.channel()).config().setSoLinger(-1);
      peer.config().setSoLinger(-1);
      var _ = context.close();
    } else {
      var _ = peer.shutdownOutput().addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }
}
