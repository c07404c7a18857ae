package io.weft.node.dns.socket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.weft.node.dns.pipeline.Pipeline;
import io.weft.node.dns.wire.Query;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves DNS over UDP. */
@SuppressWarnings("FutureReturnValueIgnored") // Clients retry after a lost response.
final class UdpHandler extends SimpleChannelInboundHandler<DatagramPacket> {
  private static final Logger LOG = LoggerFactory.getLogger(UdpHandler.class);

  private final Pipeline pipeline;

  UdpHandler(Pipeline pipeline) {
    this.pipeline = pipeline;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
    Query query = context.channel().isWritable() ? Query.parse(packet.content()) : null;
    if (query != null) {
      InetSocketAddress client = packet.sender();
      pipeline
          .respond(query, false)
          .thenAccept(
              response -> context.writeAndFlush(new DatagramPacket(response.message(), client)));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("event=dns-query-failed", cause);
  }
}
