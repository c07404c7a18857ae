package io.weft.gossip.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.Transport;
import io.weft.security.identity.CertifiedRole;
import io.weft.security.identity.NodeId;
import io.weft.security.tls.PeerIdentity;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a link's peer, exchanges hellos and decodes frames, on the channel's event loop. A
 * peer without a certificate is disconnected unless it sends only short {@link Channel#JOIN}
 * messages.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures arrive as channel events
final class LinkHandler extends ByteToMessageDecoder {

  /** Callbacks, run on the link's event loop. */
  interface Owner {
    /** How many keepalive timeouts in a row close the link. */
    default int stretch() {
      return 1;
    }

    /** The link has timed out, and only the stretch keeps it open. */
    default void overdue(LinkHandler link) {}

    /** The handshake and hello are complete; {@code peer} is null without a certificate. */
    void ready(LinkHandler link, @Nullable NodeId peer);

    void message(LinkHandler link, Channel channel, byte[] payload);

    /** The link closed; {@code wasReady} is true if {@link #ready} was called. */
    void ended(LinkHandler link, boolean wasReady, String cause);
  }

  private static final String TIMED_OUT = "peer keepalive timed out";

  private final Owner owner;
  private final boolean dialled;
  private final @Nullable NodeId expected;
  private @Nullable NodeId peer;
  private Optional<CertifiedRole> role = Optional.empty();
  private boolean authenticated;
  private boolean ready;
  private boolean ended;
  private int timeouts;
  private byte @Nullable [] incomplete;
  private int receivedBytes;
  private int channelCode;
  private String cause = "the peer closed the link";
  private boolean lost = true;
  private @Nullable ChannelHandlerContext context;

  LinkHandler(Owner owner, boolean dialled, @Nullable NodeId expected) {
    this.owner = owner;
    this.dialled = dialled;
    this.expected = expected;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
  }

  Optional<CertifiedRole> role() {
    return role;
  }

  @Nullable ChannelHandlerContext context() {
    return context;
  }

  /** Whether a peer or network failure closed the link, so that a retry may succeed. */
  boolean lost() {
    return lost;
  }

  /** Closes the link deliberately, after earlier writes. */
  void end(String why) {
    lost = false;
    close(why);
  }

  /** Closes an overdue link and discards its unsent data. May be called on any thread. */
  void abortIfOverdue() {
    ChannelHandlerContext ctx = context;
    if (ctx != null) {
      ctx.executor()
          .execute(() -> {
            if (timeouts > 0 && ctx.channel().isActive()) {
              ctx.channel().config().setOption(ChannelOption.SO_LINGER, 0);
              close(TIMED_OUT);
            }
          });
    }
  }

  private void close(String why) {
    ChannelHandlerContext ctx = context;
    if (!ended && ctx != null) {
      cause = why;
      ctx.close();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
    if (event instanceof SslHandshakeCompletionEvent done) {
      if (done.isSuccess()) {
        authenticate(ctx);
      } else {
        switch (done.cause()) {
          case ClosedChannelException e -> {
            // The peer closed the connection; channelInactive follows.
          }
          case SslHandshakeTimeoutException e -> close("the TLS handshake timed out");
          default -> end("the TLS handshake failed: " + rootMessage(done.cause()));
        }
      }
    } else if (event instanceof IdleStateEvent idle) {
      if (idle.state() == IdleState.READER_IDLE) {
        timeouts++;
        if (!ready || timeouts >= owner.stretch()) {
          close(TIMED_OUT);
        } else {
          owner.overdue(this);
        }
      } else if (ready) {
        ctx.writeAndFlush(LinkFrames.keepalive(ctx.alloc()));
      }
    }
    super.userEventTriggered(ctx, event);
  }

  private void authenticate(ChannelHandlerContext ctx) {
    SslHandler tls = ctx.pipeline().get(SslHandler.class);
    SSLSession session = tls.engine().getSession();
    Optional<NodeId> id = PeerIdentity.of(session);
    peer = id.orElse(null);
    role = PeerIdentity.roleOf(session);
    if (dialled && peer == null) {
      end("the peer presented no certificate");
    } else if (expected != null && !expected.equals(peer)) {
      end(
          "unexpected node at that address: "
              + (peer == null ? "one without a certificate" : peer.shortForm()));
    } else {
      authenticated = true;
      ctx.writeAndFlush(LinkFrames.hello(ctx.alloc()));
    }
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    timeouts = 0;
    if (!authenticated || ended) {
      in.skipBytes(in.readableBytes());
      return;
    }
    if (!ready) {
      if (in.readableBytes() < LinkFrames.HELLO_BYTES) {
        return;
      }
      String error = LinkFrames.helloError(in);
      if (error != null) {
        in.skipBytes(in.readableBytes());
        end(error);
        return;
      }
      ready = true;
      owner.ready(this, peer);
    }
    frame(in);
  }

  /** Copies a message straight from each TLS record, so that Netty need not merge the records. */
  private void frame(ByteBuf in) {
    byte[] payload = incomplete != null ? incomplete : header(in);
    if (payload == null) {
      return;
    }
    int count = Math.min(in.readableBytes(), payload.length - receivedBytes);
    in.readBytes(payload, receivedBytes, count);
    receivedBytes += count;
    incomplete = receivedBytes < payload.length ? payload : null;
    if (incomplete == null) {
      deliver(payload);
    }
  }

  /** Reads a frame's header, and returns the array for its message. */
  private byte @Nullable [] header(ByteBuf in) {
    if (in.readableBytes() < LinkFrames.LENGTH_BYTES) {
      return null;
    }
    int length = in.getInt(in.readerIndex());
    int limit =
        1 + (peer == null ? Transport.MAX_ANONYMOUS_MESSAGE_BYTES : Transport.MAX_MESSAGE_BYTES);
    if (length < 1 || length > limit) {
      in.skipBytes(in.readableBytes());
      end(
          "a frame of "
              + Integer.toUnsignedString(length)
              + " bytes; 1 to "
              + limit
              + " are allowed");
      return null;
    }
    if (in.readableBytes() == LinkFrames.LENGTH_BYTES) {
      return null;
    }
    in.skipBytes(LinkFrames.LENGTH_BYTES);
    channelCode = in.readUnsignedByte();
    receivedBytes = 0;
    return new byte[length - 1];
  }

  private void deliver(byte[] payload) {
    Channel channel = Channel.ofCode(channelCode);
    if (channel == null) {
      return; // a keepalive, or a newer peer's channel
    }
    if (peer == null && channel != Channel.JOIN) {
      end("a peer without a certificate may only join");
      return;
    }
    owner.message(this, channel, payload);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable error) {
    if (error instanceof IOException && !(error instanceof SSLException)) {
      close(rootMessage(error));
    } else {
      end(rootMessage(error));
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    super.channelInactive(ctx);
    if (!ended) {
      ended = true;
      owner.ended(this, ready, cause);
    }
  }

  static String rootMessage(Throwable error) {
    Throwable root = error;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String message = root.getMessage();
    return message == null ? root.getClass().getSimpleName() : message;
  }
}
