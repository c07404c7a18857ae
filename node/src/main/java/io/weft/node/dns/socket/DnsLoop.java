package io.weft.node.dns.socket;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.weft.gossip.transport.netty.EventLoops;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.dns.rules.Permits;
import io.weft.node.dns.upstream.Transport;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The event loop and the socket limits that all resolvers of a host share. */
public final class DnsLoop implements AutoCloseable {
  public static final int MAX_FORWARDS = Transport.MAX_WAITING;
  public static final int MAX_CONNECTIONS = 32;

  /** A host's limit on forwarded queries, and on TCP connections. */
  private static final int MAX_SOCKETS = 2_048;

  private final NetworkNamespace host;
  private final boolean standby;
  private final Permits permits;
  private final SecureRandom random = new SecureRandom();
  private final EventLoop loop = EventLoops.create("weft-dns", 1, true).next();
  private final SocketPool forwards = new SocketPool(MAX_FORWARDS, MAX_SOCKETS);
  private final SocketPool connections = new SocketPool(MAX_CONNECTIONS, MAX_SOCKETS);

  public DnsLoop(NetworkNamespace host, boolean standby, Permits permits) {
    this.permits = permits;
    this.standby = standby;
    this.host = host;
    loop.submit(host::enterForGood).syncUninterruptibly();
  }

  /** Whether its resolvers stand in for those of an agent in another process. */
  public boolean isStandby() {
    return standby;
  }

  public int nextQueryId() {
    return random.nextInt();
  }

  public Permits permits() {
    return permits;
  }

  public EventLoop eventLoop() {
    return loop;
  }

  SocketPool forwards() {
    return forwards;
  }

  SocketPool connections() {
    return connections;
  }

  /**
   * Creates a socket in another namespace; call it on the event loop. {@link NetworkNamespace#call}
   * would start a thread for every forwarded query.
   */
  Channel openIn(NetworkNamespace namespace, Supplier<Channel> factory) {
    namespace.enterForGood();
    try {
      return factory.get();
    } finally {
      host.enterForGood();
    }
  }

  /**
   * Waits until the event loop has polled its selector again. Only then does Java release the
   * socket of a closed channel, although Netty reports the close earlier.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // both futures are awaited
  void awaitSelect() {
    // A timer that the loop sets itself fires in its next iteration, which starts with a select.
    loop.submit(() -> loop.schedule(() -> {}, 0, TimeUnit.NANOSECONDS))
        .syncUninterruptibly()
        .getNow()
        .awaitUninterruptibly();
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
