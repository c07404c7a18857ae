package io.weft.node.dns.upstream;

import io.weft.node.dns.socket.QueryRedirect;
import io.weft.node.dns.socket.Resolver;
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
  /** Docker's embedded resolver. */
  public static final Upstream ENGINE = new Upstream(Resolver.ADDRESS, true, QueryRedirect.BYPASS);

  /** The agent's resolver, for a standby. */
  public static final Upstream AGENT =
      new Upstream(Resolver.ADDRESS, true, QueryRedirect.STANDBY_BYPASS);

  public static Upstream fromHost(InetAddress server) {
    return new Upstream(new InetSocketAddress(server, Resolver.ADDRESS.getPort()), false, null);
  }

  static Upstream fromInside(InetAddress server) {
    return new Upstream(fromHost(server).server(), true, null);
  }
}
