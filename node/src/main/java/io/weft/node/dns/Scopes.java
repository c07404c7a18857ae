package io.weft.node.dns;

import io.weft.overlay.dns.Zone;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;

/**
 * Holds the current zone. Resolvers derive their view on demand, so an update visits none of them.
 */
final class Scopes {
  private record Source(Zone zone, List<InetSocketAddress> hostServers) {}

  private volatile Source source = new Source(Zone.EMPTY, List.of());

  void update(DnsState state) {
    Source old = source;
    source =
        new Source(
            old.zone().rebuild(state.networks(), state.endpoints()).with(state.preferences()),
            old.hostServers());
  }

  void forwardTo(List<InetSocketAddress> hostServers) {
    Source old = source;
    source = new Source(old.zone(), hostServers);
  }

  /** What a namespace in these networks may resolve now. */
  Responder.Scope of(Set<String> networkIds, boolean docker) {
    Source current = source;
    Zone visible = current.zone().restrictTo(networkIds);
    return docker
        ? new Responder.Scope(visible, List.of(Resolver.ADDRESS))
        : new Responder.Scope(visible, visible.isInternal() ? null : current.hostServers());
  }
}
