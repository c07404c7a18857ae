package io.weft.gossip.transport.netty;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.Transport;
import io.weft.gossip.transport.TransportListener;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.tls.PeerCheck;
import io.weft.security.tls.SecureStream;
import io.weft.security.tls.TlsContexts;
import io.weft.security.tls.TlsStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The socket transport: UDP datagrams and TLS 1.3 links on one port. DF is not requested, so
 * datagrams may be fragmented. Idle links send a keepalive every {@value #KEEPALIVE_SECONDS} s and
 * time out after {@value #DEAD_LINK_SECONDS} s of silence.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures arrive as channel events
public final class NettyTransport implements Transport {
  static final int KEEPALIVE_SECONDS = 5;

  static final int DEAD_LINK_SECONDS = 15;

  static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  /** Generous, because the first handshake takes seconds on a slow host or a cold JVM. */
  static final int HANDSHAKE_TIMEOUT_MILLIS = DEAD_LINK_SECONDS * 1_000;

  /** A link closes if its outbound queue exceeds this. */
  static final long MAX_PENDING_BYTES = 16L * 1024 * 1024;

  /** The backlog above which {@link #offer} drops, so that other messages do not wait long. */
  private static final long MAX_OFFERED_BYTES = 256L * 1024;

  /** Limits concurrent inbound handshakes, which are unauthenticated. */
  static final int MAX_HANDSHAKES = 64;

  /**
   * Limits concurrent inbound handshakes per source. This does not slow a mass reconnect, since
   * each member has its own address.
   */
  static final int MAX_HANDSHAKES_PER_SOURCE = 16;

  /**
   * Limits links without a certificate separately, so that they cannot block members' handshakes.
   */
  static final int MAX_JOINERS = 64;

  static final int MAX_JOINERS_PER_SOURCE = 8;

  /** Maximum lifetime of a link without a certificate. */
  static final int ANONYMOUS_SECONDS = 30;

  private static final int MAX_WRITES_PER_FLUSH = 256;
  private static final int EVENT_LOOP_THREADS = 2;
  private static final int BIND_TRIES = 16;
  private static final String OUTDATED = "this node's certificates have just changed";

  private final PeerCheck peerCheck;
  private volatile SslContext serverTls;
  private volatile SslContext clientTls;
  private final EventLoopGroup loops;

  /** Datagrams have their own thread, or acknowledgements would wait for TLS handshakes. */
  private final EventLoopGroup datagramLoop;

  private volatile int stretch = 1;
  private final io.netty.channel.Channel server;
  private final io.netty.channel.Channel udp;
  private final PeerAddress local;
  private final Map<Long, LinkHandler> links = new ConcurrentHashMap<>();
  private final AtomicLong nextAcceptedId = new AtomicLong(1);
  private final LinkQuota handshakes = new LinkQuota(MAX_HANDSHAKES, MAX_HANDSHAKES_PER_SOURCE);
  private final LinkQuota joiners = new LinkQuota(MAX_JOINERS, MAX_JOINERS_PER_SOURCE);
  private volatile @Nullable TransportListener listener;

  /**
   * Binds UDP and TCP. Nothing is delivered before {@link #start}.
   *
   * @param bind the listen and source address; port 0 picks a free port
   * @throws PortTakenException if the port is in use or the address is not local
   */
  public NettyTransport(PeerAddress bind, NodeIdentity identity, PeerCheck peerCheck) {
    this.peerCheck = peerCheck;
    use(identity); // first, because TlsContexts configures a shaded Netty
    this.datagramLoop = EventLoops.create("weft-datagrams", 1, false);
    this.loops = EventLoops.create("weft-transport", EVENT_LOOP_THREADS, false);
    Sockets sockets = bindBoth(bind);
    this.server = sockets.tcp();
    this.udp = sockets.udp();
    this.local = PeerAddress.of((InetSocketAddress) server.localAddress());
  }

  /**
   * Replaces this node's certificate and trusted CAs. Open links stay; handshakes in progress fail.
   */
  public final void use(NodeIdentity identity) {
    serverTls = TlsContexts.server(identity, peerCheck);
    clientTls = TlsContexts.client(identity, peerCheck);
  }

  /** Multiplies the idle timeout of links while this host is starved of CPU. */
  public void stretchTimeouts(int factor) {
    stretch = factor;
  }

  /** One end of a TLS stream with the certificates and checks of this transport's links. */
  public SecureStream newStream(boolean client) {
    return new TlsStream(client ? clientTls : serverTls);
  }

  private record Sockets(io.netty.channel.Channel tcp, io.netty.channel.Channel udp) {}

  private Sockets bindBoth(PeerAddress bind) {
    for (int tries = 1; ; tries++) {
      io.netty.channel.Channel tcp = bindTcp(bind);
      PeerAddress bound = PeerAddress.of((InetSocketAddress) tcp.localAddress());
      ChannelFuture future = bindUdp(bound);
      if (future.isSuccess()) {
        return new Sockets(tcp, future.channel());
      }
      tcp.close().awaitUninterruptibly();
      if (bind.port() != 0 || tries >= BIND_TRIES) {
        throw bindFailure("UDP", bound, future.cause());
      }
    }
  }

  private io.netty.channel.Channel bindTcp(PeerAddress bind) {
    ChannelFuture future =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<NioSocketChannel>() {
                  @Override
                  protected void initChannel(NioSocketChannel channel) {
                    accept(channel);
                  }
                })
            .bind(bind.socketAddress())
            .awaitUninterruptibly();
    if (!future.isSuccess()) {
      throw bindFailure("TCP", bind, future.cause());
    }
    return future.channel();
  }

  private ChannelFuture bindUdp(PeerAddress bind) {
    return new Bootstrap()
        .group(datagramLoop)
        .channel(NioDatagramChannel.class)
        .option(ChannelOption.AUTO_READ, false)
        .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(MAX_DATAGRAM_BYTES))
        .handler(
            new SimpleChannelInboundHandler<DatagramPacket>() {
              @Override
              protected void channelRead0(ChannelHandlerContext ctx, DatagramPacket packet) {
                TransportListener to = listener;
                if (to != null) {
                  to.datagram(
                      PeerAddress.of(packet.sender()), ByteBufUtil.getBytes(packet.content()));
                }
              }

              @Override
              public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                // An ICMP error for an earlier datagram; treat it as loss.
              }
            })
        .bind(bind.socketAddress())
        .awaitUninterruptibly();
  }

  private PortTakenException bindFailure(
      String protocol, PeerAddress bind, @Nullable Throwable cause) {
    // The caller may retry at once, and a closed channel keeps its port until its selector lets go.
    stopLoops();
    String why = cause == null ? "unknown" : LinkHandler.rootMessage(cause);
    return new PortTakenException(
        "cannot listen on "
            + protocol
            + " "
            + bind
            + " ("
            + why
            + "): stop the process using the port, or configure another port",
        cause);
  }

  @Override
  public void start(TransportListener newListener) {
    listener = newListener;
    udp.config().setAutoRead(true);
    server.config().setAutoRead(true);
  }

  private void accept(NioSocketChannel channel) {
    if (!handshakes.tryAcquire(channel.remoteAddress().getAddress())) {
      channel.close();
      return;
    }
    long id = nextAcceptedId.getAndAdd(2);
    LinkHandler handler =
        new LinkHandler(new Accepted(id, PeerAddress.of(channel.remoteAddress())), false, null);
    pipeline(channel, serverTls.newHandler(channel.alloc()), handler);
  }

  /**
   * Sets up a link's Netty pipeline. Also used by {@link JoinClient}, which would time out without
   * keepalives.
   */
  static void pipeline(NioSocketChannel channel, SslHandler tls, LinkHandler handler) {
    tls.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT_MILLIS);
    channel.config().setAllocator(RecordAllocator.INSTANCE);
    channel
        .pipeline()
        .addLast(
            tls,
            // Batches writes into one TLS record and one system call.
            new FlushConsolidationHandler(MAX_WRITES_PER_FLUSH, true),
            new IdleStateHandler(DEAD_LINK_SECONDS, KEEPALIVE_SECONDS, 0),
            handler);
  }

  @Override
  public void sendDatagram(PeerAddress to, byte[] payload) {
    if (payload.length <= MAX_DATAGRAM_BYTES) {
      udp.writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(payload), to.socketAddress()));
    }
  }

  @Override
  public void dial(long linkId, PeerAddress to, @Nullable NodeId expected) {
    EventLoop loop = loops.next();
    if (loop.inEventLoop()) { // Netty would set up TLS and report failures on the caller's stack
      loop.execute(() -> dial(loop, linkId, to, expected));
    } else {
      dial(loop, linkId, to, expected);
    }
  }

  private void dial(EventLoop loop, long linkId, PeerAddress to, @Nullable NodeId expected) {
    LinkHandler handler = new LinkHandler(new Dialled(linkId, to), true, expected);
    connect(
            loop,
            to,
            new ChannelInitializer<NioSocketChannel>() {
              @Override
              protected void initChannel(NioSocketChannel channel) {
                pipeline(channel, clientTls.newHandler(channel.alloc()), handler);
              }
            })
        .addListener((ChannelFuture f) -> {
          TransportListener current = listener;
          if (!f.isSuccess() && current != null) {
            current.dialFailed(linkId, "cannot connect to " + to + ": " + dialError(f.cause()));
          }
        });
  }

  /**
   * Opens and closes a TCP connection without TLS. Calls back on a transport thread: {@code open}
   * on success, and {@code silent} if there was none within {@link #PORT_SILENCE_MILLIS}. A late
   * success is still reported.
   */
  public void checkPort(PeerAddress to, Runnable open, Runnable silent) {
    // One loop handles both, so a busy loop sees the connection before it sees the timeout.
    EventLoop loop = loops.next();
    ChannelFuture connected = connect(loop, to, new ChannelInboundHandlerAdapter());
    connected.addListener((ChannelFuture f) -> {
      if (f.isSuccess()) {
        f.channel().close();
        open.run();
      }
    });
    Runnable report =
        () -> {
          if (!connected.isSuccess()) {
            silent.run();
          }
        };
    // The wait starts on the loop, after the connection attempt.
    loop.execute(() -> {
      var unused = loop.schedule(report, PORT_SILENCE_MILLIS, TimeUnit.MILLISECONDS);
    });
  }

  private ChannelFuture connect(EventLoop loop, PeerAddress to, ChannelHandler handler) {
    return new Bootstrap()
        .group(loop)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
        .handler(handler)
        .connect(to.socketAddress(), new InetSocketAddress(local.ip(), 0));
  }

  /**
   * Describes a failed dial by the exception's type, because the system's message depends on the
   * locale.
   */
  private static String dialError(Throwable error) {
    return error instanceof ConnectException && !(error instanceof ConnectTimeoutException)
        ? TransportListener.REFUSED
        : LinkHandler.rootMessage(error);
  }

  @Override
  public void send(long linkId, Channel channel, byte[] payload) {
    if (payload.length > MAX_MESSAGE_BYTES) {
      throw new IllegalArgumentException(
          "message too large: " + payload.length + " bytes; at most " + MAX_MESSAGE_BYTES);
    }
    LinkHandler link = links.get(linkId);
    ChannelHandlerContext ctx = link == null ? null : link.context();
    if (link == null || ctx == null) {
      return;
    }
    ctx.executor()
        .execute(() -> {
          if (pendingBytes(ctx) + payload.length > MAX_PENDING_BYTES) {
            link.end("the peer is reading too slowly");
          } else {
            ctx.writeAndFlush(LinkFrames.frame(ctx.alloc(), channel, payload));
          }
        });
  }

  /** Like {@link #send}, but drops the message if the link is congested or it is too large. */
  public void offer(long linkId, Channel channel, byte[] payload) {
    LinkHandler link = links.get(linkId);
    ChannelHandlerContext ctx = link == null ? null : link.context();
    if (ctx != null && pendingBytes(ctx) + payload.length <= MAX_OFFERED_BYTES) {
      ctx.writeAndFlush(LinkFrames.frame(ctx.alloc(), channel, payload));
    }
  }

  private static long pendingBytes(ChannelHandlerContext ctx) {
    io.netty.channel.ChannelOutboundBuffer buffer = ctx.channel().unsafe().outboundBuffer();
    return buffer == null ? 0 : buffer.totalPendingWriteBytes();
  }

  @Override
  public void close(long linkId) {
    LinkHandler link = links.get(linkId);
    ChannelHandlerContext ctx = link == null ? null : link.context();
    if (link != null && ctx != null) {
      ctx.executor().execute(() -> link.end("closed by this side"));
    }
  }

  @Override
  public Optional<Executor> executor(long linkId) {
    LinkHandler link = links.get(linkId);
    ChannelHandlerContext ctx = link == null ? null : link.context();
    return ctx == null ? Optional.empty() : Optional.of(ctx.executor());
  }

  @Override
  public PeerAddress localAddress() {
    return local;
  }

  @Override
  public void close() {
    listener = null;
    server.close().awaitUninterruptibly();
    udp.close().awaitUninterruptibly();
    stopLoops();
  }

  private void stopLoops() {
    loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    datagramLoop.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private final class Dialled implements LinkHandler.Owner {
    private final long id;
    private final PeerAddress address;
    private final SslContext tls = clientTls;

    Dialled(long id, PeerAddress address) {
      this.id = id;
      this.address = address;
    }

    @Override
    public int stretch() {
      return stretch;
    }

    /**
     * Starvation does not explain a silent port. A link that outlasted a partition would stall
     * until TCP's next retransmission, and then deliver all its stale messages at once.
     */
    @Override
    public void overdue(LinkHandler link) {
      checkPort(address, () -> {}, link::abortIfOverdue);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void ready(LinkHandler link, @Nullable NodeId peer) {
      TransportListener to = listener;
      if (to == null || peer == null) {
        link.end("the transport is closed");
        return;
      }
      if (tls != clientTls) {
        link.end(OUTDATED);
        return;
      }
      links.put(id, link);
      link.role().ifPresent(role -> to.certified(peer, role));
      to.dialed(id, peer);
    }

    @Override
    public void message(LinkHandler link, Channel channel, byte[] payload) {
      deliver(id, channel, payload);
    }

    @Override
    public void ended(LinkHandler link, boolean wasReady, String cause) {
      boolean wasOpen = links.remove(id) != null;
      TransportListener to = listener;
      if (to != null && wasOpen) {
        to.closed(id, cause);
      } else if (to != null) {
        to.dialFailed(id, cause);
      }
    }
  }

  private final class Accepted implements LinkHandler.Owner {
    private final long id;
    private final PeerAddress from;
    private final SslContext tls = serverTls;
    private @Nullable LinkQuota counted = handshakes;

    Accepted(long id, PeerAddress from) {
      this.id = id;
      this.from = from;
    }

    @Override
    public int stretch() {
      return stretch;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void ready(LinkHandler link, @Nullable NodeId peer) {
      TransportListener to = listener;
      ChannelHandlerContext ctx = link.context();
      if (to == null || ctx == null) {
        link.end("the transport is closed");
        return;
      }
      if (tls != serverTls) {
        link.end(OUTDATED);
        return;
      }
      handshakes.release(from.ip());
      counted = null;
      if (peer == null) {
        if (!joiners.tryAcquire(from.ip())) {
          link.end("too many concurrent joins from that address");
          return;
        }
        counted = joiners;
        links.put(id, link);
        ctx.executor()
            .schedule(() -> link.end("the join timed out"), ANONYMOUS_SECONDS, TimeUnit.SECONDS);
        to.acceptedAnonymous(id, from);
      } else {
        links.put(id, link);
        link.role().ifPresent(role -> to.certified(peer, role));
        to.accepted(id, peer, from);
      }
    }

    @Override
    public void message(LinkHandler link, Channel channel, byte[] payload) {
      deliver(id, channel, payload);
    }

    @Override
    public void ended(LinkHandler link, boolean wasReady, String cause) {
      links.remove(id);
      LinkQuota quota = counted;
      if (quota != null) {
        counted = null;
        quota.release(from.ip());
      }
      TransportListener to = listener;
      if (to != null && wasReady) {
        to.closed(id, cause);
      }
    }
  }

  private void deliver(long id, Channel channel, byte[] payload) {
    TransportListener to = listener;
    if (to != null) {
      to.message(id, channel, payload);
    }
  }
}
