package io.weft.node.dns.upstream;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * A server to forward to.
 *
 * @param inside whether queries leave from the client's namespace instead of the host's
 * @param source null for any
 */
public record Upstream(
    InetSocketAddress server, boolean inside, @Nullable InetSocketAddress source) {
  /** The address that clients send their queries to. */
  public static final InetSocketAddress RESOLVER =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.11"), 53);

  /** Docker's embedded resolver. Queries from this source bypass Weft's redirect. */
  public static final Upstream ENGINE = new Upstream(RESOLVER, true, source("127.0.0.12"));

  /**
   * The agent's resolver, for a standby. Queries from this source bypass the standby's redirect.
   */
  public static final Upstream AGENT = new Upstream(RESOLVER, true, source("127.0.0.14"));

  private static InetSocketAddress source(String address) {
    return new InetSocketAddress(InetAddress.ofLiteral(address), 0);
  }

  public static Upstream fromHost(InetAddress server) {
    return new Upstream(new InetSocketAddress(server, RESOLVER.getPort()), false, null);
  }

  static Upstream fromInside(InetAddress server) {
    return new Upstream(fromHost(server).server(), true, null);
  }
}
