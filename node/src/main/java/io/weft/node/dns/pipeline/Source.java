package io.weft.node.dns.pipeline;

import io.weft.linux.ip.IpPort;
import io.weft.node.dns.upstream.Upstream;
import io.weft.node.dns.wire.Query;
import io.weft.overlay.dns.Lookup;
import io.weft.overlay.dns.QueryType;
import io.weft.overlay.dns.Zone;
import io.weft.overlay.dns.ZoneRecord;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** Where the answer to a request comes from. */
sealed interface Source {
  /** The zone's endpoints and services. An empty list means NODATA. */
  record Local(List<ZoneRecord> records) implements Source {}

  /** As {@link Local}, unless Docker's resolver has a container of that name. */
  record EngineFirst(List<Upstream> engine, List<ZoneRecord> records) implements Source {}

  /** An admin's records, whose addresses may be outside. */
  record Custom(String name, List<ZoneRecord> records) implements Source {}

  /** An admin's CNAME record. */
  record Alias(String name, String target) implements Source {}

  /**
   * Upstream servers.
   *
   * @param zone whether to query them like a forwarded zone's: staggered, with only the question
   * @param known whether the zone has the name, with records of other types
   */
  record Servers(List<Upstream> servers, Trust trust, boolean zone, boolean known)
      implements Source {}

  /** The name does not exist for this client. */
  record Nowhere() implements Source {}

  /** What an upstream response may open. */
  enum Trust {
    TRUSTED,
    /** It comes from Docker's resolver, and counts once the host has verified it. */
    ENGINE,
    /** Only the client's namespace reaches the server, and the client could pose as it. */
    FORGEABLE
  }

  static Source choose(Scope scope, Request request) {
    Lookup result = scope.zone().lookup(request.query().name(), request.query().type());
    return switch (result) {
      case Lookup.Found _, Lookup.Miss _ -> builtIn(scope, request, result);
      case Lookup.Custom custom -> new Custom(custom.name(), custom.records());
      case Lookup.Alias alias -> new Alias(alias.name(), alias.target());
      case Lookup.Forwarded zone -> forwardedZone(scope, request, zone.servers());
    };
  }

  private static Source builtIn(Scope scope, Request request, Lookup result) {
    Query query = request.query();
    List<Upstream> upstreams = mayForward(scope, request) ? scope.upstreams() : null;
    if (!List.of(Upstream.ENGINE).equals(upstreams) && scope.runtimeNames().test(query)) {
      upstreams = null;
    }
    if (upstreams != null && Zone.yieldsToUpstream(query.name(), query.type(), result)) {
      boolean engine = !scope.rules().restrict() && upstreams.stream().anyMatch(Upstream::inside);
      Trust trust = engine ? Trust.ENGINE : Trust.TRUSTED;
      boolean likeZone = scope.isAuthoritative() || scope.verifier();
      return forward(
          scope, query, new Servers(upstreams, trust, likeZone, result instanceof Lookup.Found));
    }
    if (!(result instanceof Lookup.Found(List<ZoneRecord> records))) {
      // While the engine boots, only it knows the name of this host's copy of a host-local name.
      return result == Lookup.Miss.PRIVATE
              && scope.engineNames() == Scope.EngineNames.PENDING
              && upstreams != null
              && !scope.rules().restrict()
              && !query.hostName().contains(".")
          ? new EngineFirst(upstreams, List.of())
          : new Nowhere();
    }
    return scope.engineNames() == Scope.EngineNames.KNOWN
            || upstreams == null
            || scope.rules().restrict()
            || Zone.isInDomain(query.name())
        ? new Local(records)
        : new EngineFirst(upstreams, records);
  }

  /**
   * The host has no route into a network or to its advertised subnets, so a zone's servers there
   * are queried from the client's namespace, under the client's policy.
   */
  private static Source forwardedZone(Scope scope, Request request, List<IpPort> addresses) {
    List<Upstream> servers = new ArrayList<>();
    for (IpPort server : addresses) {
      boolean inside = scope.zone().routes(server.ip());
      if (inside || !scope.internal()) {
        servers.add(new Upstream(new InetSocketAddress(server.ip(), server.port()), inside, null));
      }
    }
    if (servers.isEmpty() || !mayForward(scope, request)) {
      return new Nowhere();
    }
    boolean forgeable = !scope.guarded() && servers.stream().anyMatch(Upstream::inside);
    Trust trust = forgeable ? Trust.FORGEABLE : Trust.TRUSTED;
    return forward(scope, request.query(), new Servers(servers, trust, true, false));
  }

  /** The servers that a referral names. One that the client could forge leads to no new place. */
  static Source delegated(Scope scope, Request request, Servers parent, List<InetAddress> named) {
    List<IpPort> servers =
        named.stream()
            .filter(ip -> parent.trust() == Trust.TRUSTED || scope.zone().routes(ip))
            .map(ip -> new IpPort(ip, Upstream.RESOLVER.getPort()))
            .toList();
    return forwardedZone(scope, request, servers);
  }

  /** An exposed network's resolver forwards only the targets of CNAME records. */
  private static boolean mayForward(Scope scope, Request request) {
    return !scope.isAuthoritative() || request.depth() > 0;
  }

  /** An exposed network's resolver does not know its clients' rules, so it gets only addresses. */
  private static Source forward(Scope scope, Query query, Servers servers) {
    boolean address = query.type() == QueryType.A || query.type() == QueryType.AAAA;
    return address || !scope.isAuthoritative() ? servers : new Local(List.of());
  }
}
