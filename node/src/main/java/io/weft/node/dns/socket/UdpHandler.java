package io.weft.node.dns.socket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.weft.node.dns.pipeline.Responder;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves DNS over UDP. */
@SuppressWarnings("FutureReturnValueIgnored") // Clients retry after a lost response.
final class UdpHandler extends SimpleChannelInboundHandler<DatagramPacket> {
  private static final Logger LOG = LoggerFactory.getLogger(UdpHandler.class);

  private final Responder responder;

  UdpHandler(Responder responder) {
    this.responder = responder;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
    if (context.channel().isWritable()) {
      InetSocketAddress client = packet.sender();
      responder.respond(
          packet.content(),
          false,
          response -> context.writeAndFlush(new DatagramPacket(response, client)));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("event=dns-query-failed", cause);
  }
}
