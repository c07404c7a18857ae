package io.weft.node.dns.socket;

import io.netty.bootstrap.AbstractBootstrap;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.Table;
import io.weft.node.dns.pipeline.ClaimVerifier;
import io.weft.node.dns.pipeline.DnsStats;
import io.weft.node.dns.pipeline.Pipeline;
import io.weft.node.dns.pipeline.Scope;
import io.weft.node.dns.state.DnsState;
import io.weft.node.dns.upstream.Upstream;
import io.weft.node.dns.wire.Query;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The listening sockets in one namespace. They keep the namespace alive until closed. */
public final class Resolver implements AutoCloseable {
  public static final InetSocketAddress ADDRESS = Upstream.RESOLVER;

  private static final int DATAGRAMS_PER_READ = 16;

  private final DnsLoop loop;
  private final NetworkNamespace namespace;
  private final ChannelGroup channels;
  private final Pipeline pipeline;
  private volatile Supplier<Scope> scope;
  private @Nullable ClaimVerifier claims;
  private @Nullable LinuxNftables redirect;

  /**
   * The table of {@link #redirect}. Closing that socket would not remove it atomically, and not at
   * all while a watcher shares the socket.
   */
  private volatile @Nullable Table redirectTable;

  private @Nullable LinuxNftables responses;
  private @Nullable LinuxNftables guard;
  private volatile @Nullable Interception interception;

  /** The state of Docker's resolver in the namespace. */
  public enum Engine {
    ABSENT,
    OPEN,
    GUARDED
  }

  /**
   * Starts serving. Takes ownership of {@code namespace}, even on failure.
   *
   * @param exposed null in an endpoint's namespace
   */
  public Resolver(
      DnsLoop loop,
      DnsStats stats,
      NetworkNamespace namespace,
      DnsState.@Nullable Exposed exposed,
      Engine engine,
      Supplier<Scope> scope) {
    this.loop = loop;
    this.namespace = namespace;
    channels = new DefaultChannelGroup(loop.eventLoop(), true);
    this.scope = scope;
    pipeline =
        new Pipeline(
            new SocketTransport(loop, channels, namespace),
            () -> this.scope.get(),
            new ExemptingPermits(loop.permits(), () -> interception),
            stats,
            loop.isStandby());
    try {
      redirect =
          namespace
              .visit(
                  () -> exposed == null ? serveEndpoint(engine) : Optional.of(serveHost(exposed)))
              .orElse(null);
      if (engine == Engine.OPEN) {
        liftGuard();
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private LinuxNftables serveHost(DnsState.Exposed exposed) {
    InetSocketAddress local = new InetSocketAddress(exposed.address(), exposed.port());
    return QueryRedirect.installOnHost(exposed.link(), listen(local).udp());
  }

  /**
   * Listens on ephemeral ports and redirects queries there. As in Docker, this leaves port 53 free
   * for a DNS server in the container.
   */
  private Optional<LinuxNftables> serveEndpoint(Engine engine) {
    boolean guarded = engine == Engine.GUARDED;
    if (guarded && !loop.isStandby()) {
      guard = EngineGuard.install();
    }
    Bound bound =
        listen(new InetSocketAddress(guarded ? EngineGuard.LISTENER : ADDRESS.getAddress(), 0));
    if (loop.isStandby()) {
      responses = QueryRedirect.installDrain(bound.udp(), bound.tcp());
      redirectTable = QueryRedirect.table(true, bound.udp());
      return Optional.of(QueryRedirect.install(true, bound.udp(), bound.tcp()));
    }
    try {
      LinuxNftables owner = QueryRedirect.install(false, bound.udp(), bound.tcp());
      redirectTable = QueryRedirect.table(false, bound.udp());
      return Optional.of(owner);
    } catch (LibcException | NetlinkException e) {
      if (engine != Engine.ABSENT) {
        throw e;
      }
      // Outside Docker, names also work on a kernel without owned tables or NAT.
      LoggerFactory.getLogger(Resolver.class)
          .warn("event=dns-on-port-53 cause=\"{}\"", e.getMessage());
      var _ = listen(ADDRESS);
      return Optional.empty();
    }
  }

  private record Bound(InetSocketAddress udp, InetSocketAddress tcp, List<Channel> sockets) {}

  /**
   * Binds the sockets without waiting for the event loop, since the kernel queues the queries
   * meanwhile.
   */
  private Bound listen(InetSocketAddress local) {
    boolean dualStack = local.getAddress().isAnyLocalAddress();
    NioDatagramChannel udp =
        new NioDatagramChannel(
            bind(
                () ->
                    dualStack
                        ? DatagramChannel.open()
                        : DatagramChannel.open(StandardProtocolFamily.INET),
                local));
    udp.config()
        .setRecvByteBufAllocator(
            new FixedRecvByteBufAllocator(Query.MAX_BYTES).maxMessagesPerRead(DATAGRAMS_PER_READ));
    // Responses that leave together wake their client once.
    udp.pipeline().addLast(new FlushConsolidationHandler());
    register(new Bootstrap().handler(new UdpHandler(pipeline)), udp);
    NioServerSocketChannel tcp =
        new NioServerSocketChannel(
            bind(
                () ->
                    dualStack
                        ? ServerSocketChannel.open()
                        : ServerSocketChannel.open(StandardProtocolFamily.INET),
                local));
    register(
        new ServerBootstrap()
            .childHandler(TcpHandler.initializer(pipeline, loop.connections(), channels)),
        tcp);
    return new Bound(udp.localAddress(), tcp.localAddress(), List.of(udp, tcp));
  }

  private <C extends Channel> void register(AbstractBootstrap<?, C> bootstrap, C channel) {
    ChannelFactory<C> factory = () -> channel;
    var _ = bootstrap.group(loop.eventLoop()).channelFactory(factory).register();
    channels.add(channel);
  }

  private static <S extends NetworkChannel> S bind(Callable<S> open, InetSocketAddress local) {
    try {
      S socket = open.call();
      try {
        socket.bind(local);
        return socket;
      } catch (IOException e) {
        socket.close();
        throw e;
      }
    } catch (Exception e) {
      throw new IllegalStateException(
          "cannot listen on "
              + local.getHostString()
              + " ("
              + e.getMessage()
              + (local.getPort() == 0
                  ? "); check that lo is up in the namespace"
                  : "); check that port " + local.getPort() + " is free"),
          e);
    }
  }

  void update(Supplier<Scope> next) {
    scope = next;
  }

  /** See {@link ClaimVerifier}. */
  CompletableFuture<Void> verifyClaims() {
    if (claims == null) {
      claims =
          new ClaimVerifier(
              new SocketTransport(loop, channels, namespace), () -> scope.get(), loop.permits());
    }
    return CompletableFuture.completedFuture(claims)
        .thenComposeAsync(ClaimVerifier::verify, loop.eventLoop());
  }

  /** Also answers the queries for the other servers that the plan selects. */
  void intercept(Interception.Plan plan) {
    Interception current = interception;
    if (current != null) {
      current.apply(plan);
      return;
    }
    Bound bound = namespace.visit(() -> listen(new InetSocketAddress(0)));
    current =
        new Interception(namespace, bound.udp().getPort(), bound.tcp().getPort(), loop.isStandby());
    try {
      current.apply(plan);
      interception = current;
    } catch (RuntimeException e) {
      bound.sockets().forEach(socket -> socket.close().awaitUninterruptibly());
      current.close();
      throw e;
    }
  }

  void stopIntercepting() {
    Interception current = interception;
    if (current != null) {
      current.drain();
    }
  }

  List<LinkState> links() {
    try (Kernel kernel = LinuxKernel.open(namespace)) {
      return List.copyOf(kernel.links());
    }
  }

  /** Lets the container reach Docker's resolver once this one is closed. */
  void liftGuard() {
    if (redirect != null && !loop.isStandby()) {
      EngineGuard.lift(redirect);
    }
  }

  /** Stops redirecting queries. A standby still responds to those that it has received. */
  void drain() {
    if (redirect == null) {
      return;
    }
    Table table = redirectTable;
    redirectTable = null;
    try {
      if (table != null) {
        QueryRedirect.remove(redirect, table);
      }
    } catch (LibcException | NetlinkException e) {
      LoggerFactory.getLogger(Resolver.class)
          .warn("event=dns-redirect-not-removed cause=\"{}\"", e.getMessage());
    } finally {
      redirect.close();
    }
  }

  Optional<Integer> redirectSocket() {
    return Optional.ofNullable(redirect).map(LinuxNftables::fd);
  }

  /** Lets the redirect table outlast this resolver, for as long as a watcher holds its socket. */
  void leaveRedirect() {
    redirectTable = null;
  }

  /**
   * Frees the ports before it returns. May block for an RCU grace period while the kernel removes
   * the table.
   */
  @Override
  public void close() {
    // A client sees the end of its connection only while the table translates it.
    channels.close(channel -> channel.parent() != null).awaitUninterruptibly();
    drain();
    if (responses != null) {
      responses.close();
    }
    if (guard != null) {
      guard.close();
    }
    channels.close().awaitUninterruptibly();
    Optional.ofNullable(interception).ifPresent(Interception::close);
    // On the event loop, which may be using the descriptor.
    loop.eventLoop().submit(namespace::close).awaitUninterruptibly();
    loop.awaitSelect();
  }
}
