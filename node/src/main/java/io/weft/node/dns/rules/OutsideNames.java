package io.weft.node.dns.rules;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.linux.ip.IpPort;
import io.weft.node.dns.pipeline.DnsStats;
import io.weft.node.dns.pipeline.Request;
import io.weft.node.dns.pipeline.Responder.Scope;
import io.weft.node.dns.socket.DnsLoop;
import io.weft.node.dns.socket.Forwarder;
import io.weft.node.dns.socket.Quota;
import io.weft.node.dns.upstream.Upstream;
import io.weft.node.dns.upstream.ZoneForwarder;
import io.weft.node.dns.wire.Answer;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.ResponseWriter;
import io.weft.node.dns.wire.WireRecord;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.dns.Lookup;
import io.weft.overlay.dns.QueryType;
import io.weft.overlay.dns.ZoneRecord;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Forwards one namespace's queries for outside names. Under domain rules it refuses other names,
 * and holds each answer until the filter permits its addresses. Runs on the event loop.
 */
public final class OutsideNames {
  private static final int MAX_ALIASES = 256;
  private static final int PERMIT_SECONDS = 10;

  /** Where a response comes from, which decides what it may open. */
  private enum Source {
    TRUSTED,
    /** Docker's resolver. The host repeats the lookup. */
    ENGINE,
    /** A server that only the client's namespace reaches, and that the client could pose as. */
    FORGEABLE
  }

  private final DnsLoop loop;
  private final ZoneForwarder zones;
  private final Forwarder forwarder;
  private final DnsStats stats;
  private final Quota waiting;
  private final Permits permits;
  private final AnswerVerifier verifier;

  /** The name that last led to each CNAME target, for clients that follow a chain themselves. */
  private final LinkedHashMap<String, String> origins = new LinkedHashMap<>();

  public OutsideNames(DnsLoop loop, Forwarder forwarder, DnsStats stats, Permits permits) {
    this.permits = permits;
    this.loop = loop;
    this.forwarder = forwarder;
    this.stats = stats;
    verifier = new AnswerVerifier(loop, forwarder);
    zones = new ZoneForwarder(loop, forwarder);
    waiting = loop.forwardQuota();
  }

  /**
   * Resolves an outside name. {@code local} says that the zone has the name, with records of other
   * types.
   */
  public void resolve(Request request, Scope scope, List<Upstream> servers, boolean local) {
    Query query = request.query();
    if (scope.isAuthoritative()) {
      resolveTarget(request, servers);
    } else if (isUnrestricted(request, scope)) {
      Source source = servers.stream().anyMatch(Upstream::inside) ? Source.ENGINE : Source.TRUSTED;
      forwarder.forward(query, request.tcp(), servers, in -> observe(request, scope, source, in));
    } else {
      List<String> names = allowOrRefuse(request, scope, local);
      if (!names.isEmpty()) {
        forwarder.forward(
            query.minimal(loop.nextQueryId()),
            request.tcp(),
            servers,
            response -> admit(request, scope, names, Source.TRUSTED, response));
      }
    }
  }

  /**
   * Resolves a name of a forwarded zone. The host has no route into a network or to its advertised
   * subnets, so servers there are queried from the client's namespace, under the client's policy.
   */
  public void resolveInZone(Request request, Scope scope, List<IpPort> addresses) {
    List<Upstream> servers = new ArrayList<>();
    for (IpPort server : addresses) {
      boolean inside = scope.zone().routes(server.ip());
      if (inside || !scope.internal()) {
        servers.add(new Upstream(new InetSocketAddress(server.ip(), server.port()), inside, null));
      }
    }
    boolean forgeable = !scope.guarded() && servers.stream().anyMatch(Upstream::inside);
    Source source = forgeable ? Source.FORGEABLE : Source.TRUSTED;
    if (servers.isEmpty() || (scope.isAuthoritative() && request.aliases().isEmpty())) {
      stats.record(DnsStats.Result.NXDOMAIN);
      request.finish(DnsResponseCode.NXDOMAIN);
    } else if (scope.isAuthoritative()) {
      resolveTarget(request, servers);
    } else if (isUnrestricted(request, scope)) {
      zones.forward(request.replyingTo(in -> observe(request, scope, source, in)), servers);
    } else {
      List<String> names = allowOrRefuse(request, scope, false);
      if (!names.isEmpty()) {
        zones.forward(request.replyingTo(in -> admit(request, scope, names, source, in)), servers);
      }
    }
  }

  /**
   * Resolves a CNAME target for an exposed network. That resolver does not know its clients' rules,
   * so it forwards only A and AAAA queries.
   */
  private void resolveTarget(Request request, List<Upstream> servers) {
    QueryType type = request.query().type();
    if (type == QueryType.A || type == QueryType.AAAA) {
      zones.forward(request.replyingTo(response -> relay(request, response)), servers);
    } else {
      stats.record(DnsStats.Result.LOCAL);
      request.finish(DnsResponseCode.NOERROR);
    }
  }

  /** Responds with custom records. Their outside addresses open only if a rule allows the name. */
  public void answer(Request request, Scope scope, Lookup.Custom custom) {
    Consumer<Boolean> reply =
        permitted -> {
          if (permitted) {
            stats.record(DnsStats.Result.LOCAL);
            request.answer(custom.records());
          } else {
            fail(request);
          }
        };
    List<InetAddress> outside = new ArrayList<>();
    for (ZoneRecord record : custom.records()) {
      if (record instanceof ZoneRecord.Address(InetAddress ip) && !scope.zone().contains(ip)) {
        outside.add(ip);
      }
    }
    if (outside.isEmpty() || scope.isAuthoritative()) {
      reply.accept(true);
      return;
    }
    List<String> names = request.chainTo(custom.name());
    Answer answer = new Answer(List.of(), outside, ResponseWriter.TTL_SECONDS, Map.of());
    stats
        .listener()
        .onAddresses(scope.endpointIds(), names.getFirst(), outside, answer.ttlSeconds());
    if (scope.allowlist() == null) {
      await(grant(scope, names, answer), _ -> reply.accept(true));
    } else {
      permit(scope, allowedNames(scope.allowlist(), names), answer, reply);
    }
  }

  private boolean isUnrestricted(Request request, Scope scope) {
    return scope.allowlist() == null
        && !loop.permits().refuses(scope.endpointIds(), request.query().hostName());
  }

  /**
   * Returns the names whose rules allow the query. If there are none, it responds to the client.
   */
  private List<String> allowOrRefuse(Request request, Scope scope, boolean local) {
    String asked = request.query().hostName();
    List<String> names =
        scope.allowlist() == null || !request.query().isOrdinary()
            ? List.of()
            : allowedNames(scope.allowlist(), request.chainTo(asked));
    if (names.isEmpty()) {
      stats.record(DnsStats.Result.REFUSED);
      stats.listener().onLookup(scope.endpointIds(), asked, List.of(), 0, true);
      // REFUSED would end the client's walk of its search list.
      request.finish(local ? DnsResponseCode.NOERROR : DnsResponseCode.NXDOMAIN);
    } else if (!request.aliases().isEmpty()) {
      rememberAliases(names.getFirst(), List.of(asked));
    }
    return names;
  }

  /** Passes an unrestricted answer to the filter. The client gets it even if that fails. */
  private void observe(Request request, Scope scope, Source source, ByteBuf response) {
    Query query = request.query();
    String asked = query.hostName();
    List<String> names =
        request.aliases().isEmpty()
            ? Stream.of(origins.getOrDefault(asked, asked), asked).distinct().toList()
            : request.chainTo(asked);
    BiConsumer<ByteBuf, CompletableFuture<Void>> reply =
        (chosen, granted) -> {
          report(stats.listener(), scope.endpointIds(), asked, Answer.parse(query, chosen), chosen);
          await(granted, _ -> relay(request, chosen));
        };
    if (!query.isOrdinary() || loop.isStandby() || source == Source.FORGEABLE) {
      reply.accept(response, CompletableFuture.completedFuture(null));
    } else if (source == Source.ENGINE) {
      verifier.verify(
          request, scope, names, response, answer -> grant(scope, names, answer), reply);
    } else {
      reply.accept(response, grant(scope, names, Answer.parse(query, response)));
    }
  }

  /** Records a trusted answer under each name. The first name is the start of its CNAME chain. */
  private CompletableFuture<Void> grant(Scope scope, List<String> names, @Nullable Answer answer) {
    List<CompletableFuture<Void>> pending = new ArrayList<>();
    if (answer != null) {
      rememberAliases(names.getFirst(), answer.aliases());
      BiConsumer<String, List<InetAddress>> observe =
          (name, addresses) ->
              pending.add(
                  loop.permits()
                      .observe(scope.endpointIds(), name, addresses, answer.ttlSeconds()));
      answer.glue().forEach(observe);
      names.forEach(name -> observe.accept(name, answer.addresses()));
    }
    return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new));
  }

  private void rememberAliases(String name, List<String> aliases) {
    aliases.forEach(alias -> origins.putLast(alias, name));
    while (origins.size() > MAX_ALIASES) {
      origins.pollFirstEntry();
    }
  }

  /** The names whose rules apply to a chain of custom CNAME records. */
  private List<String> allowedNames(EgressRules allowlist, List<String> chain) {
    List<String> allowed = new ArrayList<>(chain);
    allowed.removeIf(name -> !allowlist.allows(name));
    String origin = allowed.isEmpty() ? origins.get(chain.getFirst()) : null;
    return origin != null && allowlist.allows(origin) ? List.of(origin) : allowed;
  }

  private void admit(
      Request request, Scope scope, List<String> names, Source source, ByteBuf response) {
    String name = names.getFirst();
    Answer answer = Answer.parse(request.query(), response);
    if (answer == null && !request.tcp() && WireRecord.isTruncated(response)) {
      response.release(); // some servers omit even the question
      relay(request, request.response().truncate().finish(DnsResponseCode.NOERROR));
      return;
    }

    if (answer == null) {
      response.release();
      fail(request);
      return;
    }
    Answer credible = source == Source.FORGEABLE ? answer.onlyPrivate() : answer;
    rememberAliases(name, credible.aliases());
    permit(
        scope,
        names,
        credible,
        permitted -> {
          if (permitted) {
            report(stats.listener(), scope.endpointIds(), name, answer, response);
            relay(request, request.query().restore(response));
          } else {
            response.release();
            fail(request);
          }
        });
  }

  private void permit(Scope scope, List<String> names, Answer answer, Consumer<Boolean> done) {
    if (!waiting.tryAcquire()) {
      done.accept(false);
      return;
    }
    List<CompletableFuture<Void>> pending = new ArrayList<>();
    if (!answer.addresses().isEmpty()) {
      for (String name : names) {
        pending.add(
            permits.permit(scope.endpointIds(), name, answer.addresses(), answer.ttlSeconds()));
      }
    }
    EgressRules rules = scope.allowlist();
    answer
        .glue()
        .forEach(
            (server, addresses) -> {
              if (rules != null && rules.allows(server)) {
                pending.add(
                    permits.permit(scope.endpointIds(), server, addresses, answer.ttlSeconds()));
              }
            });
    CompletableFuture<Void> permit =
        CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new));
    await(
        permit,
        permitted -> {
          waiting.release();
          done.accept(permitted);
        });
  }

  private void await(CompletableFuture<Void> permit, Consumer<Boolean> done) {
    if (permit.isDone()) {
      done.accept(!permit.isCompletedExceptionally());
    } else {
      var _ =
          permit
              .copy()
              .orTimeout(PERMIT_SECONDS, TimeUnit.SECONDS)
              .whenCompleteAsync((_, failure) -> done.accept(failure == null), loop.eventLoop());
    }
  }

  private void fail(Request request) {
    // Only an agent can permit a new address, but it would not know what led to a CNAME's target.
    if (loop.isStandby() && request.aliases().isEmpty()) {
      forwarder.forward(
          request.query(),
          request.tcp(),
          List.of(Upstream.AGENT),
          response -> relay(request, response));
    } else {
      relay(request, request.response().finish(DnsResponseCode.SERVFAIL));
    }
  }

  static void report(
      LookupListener listener,
      List<String> ids,
      String name,
      @Nullable Answer answer,
      ByteBuf response) {
    if (answer != null) {
      answer
          .glue()
          .forEach(
              (server, addresses) ->
                  listener.onAddresses(ids, server, addresses, answer.ttlSeconds()));
    }
    if (answer != null && !answer.addresses().isEmpty()) {
      listener.onLookup(ids, name, answer.addresses(), answer.ttlSeconds(), false);
    } else if (WireRecord.code(response).equals(DnsResponseCode.NOERROR)) {
      listener.onLookup(ids, name, List.of(), 0, false);
    } else {
      listener.onUnresolved(ids, name);
    }
  }

  public void relay(Request request, ByteBuf response) {
    boolean failed = WireRecord.code(response).equals(DnsResponseCode.SERVFAIL);
    stats.record(failed ? DnsStats.Result.SERVFAIL : DnsStats.Result.FORWARDED);
    request.reply().accept(response);
  }
}
