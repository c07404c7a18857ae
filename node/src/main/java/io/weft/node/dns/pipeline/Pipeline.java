package io.weft.node.dns.pipeline;

import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.node.dns.rules.AnswerVerifier;
import io.weft.node.dns.rules.ClientRules;
import io.weft.node.dns.rules.DomainGate;
import io.weft.node.dns.rules.Permits;
import io.weft.node.dns.upstream.EngineLookup;
import io.weft.node.dns.upstream.Failover;
import io.weft.node.dns.upstream.Outcome;
import io.weft.node.dns.upstream.Transport;
import io.weft.node.dns.upstream.Upstream;
import io.weft.node.dns.upstream.ZoneForwarder;
import io.weft.node.dns.wire.Answer;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.Referral;
import io.weft.node.dns.wire.Response;
import io.weft.node.dns.wire.ResponseWriter;
import io.weft.overlay.dns.Lookup;
import io.weft.overlay.dns.QueryType;
import io.weft.overlay.dns.Zone;
import io.weft.overlay.dns.ZoneRecord;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds to one namespace's queries: it chooses a source, resolves the name, applies the domain
 * rules and replies (design/dns.md). All I/O goes through its {@link Transport}, on whose thread it
 * runs.
 */
public final class Pipeline {
  private static final Logger LOG = LoggerFactory.getLogger(Pipeline.class);

  /** The most CNAME records and referrals to follow. */
  private static final int MAX_DEPTH = 8;

  private static final int AGENT_TIMEOUT_MILLIS = 3_000;

  private final Transport transport;

  /** For the names that Docker answers itself, which must not wait behind its upstream servers. */
  private final Transport localTransport;

  private final Supplier<Scope> scopes;
  private final DnsStats stats;
  private final boolean standby;
  private final EngineWait engineWait;
  private final ZoneForwarder zones;
  private final DomainGate gate;
  private final AnswerVerifier answers;

  /** A {@code standby} pipeline records no answers, and leaves new addresses to the agent. */
  public Pipeline(
      Transport transport,
      Supplier<Scope> scopes,
      Permits permits,
      DnsStats stats,
      boolean standby) {
    this.transport = transport;
    localTransport = transport.withOwnQuota();
    this.scopes = scopes;
    this.stats = stats;
    this.standby = standby;
    engineWait = new EngineWait(transport);
    zones = new ZoneForwarder(transport);
    gate = new DomainGate(transport, permits);
    answers = new AnswerVerifier(transport, gate);
  }

  /** Always completes with a response. */
  public CompletableFuture<Response> respond(Query query, boolean tcp) {
    Request request = new Request(query, tcp, List.of(), 0);
    CompletableFuture<Reply> reply =
        query.status().equals(DnsResponseCode.NOERROR)
            ? resolve(request)
            : request.finish(query.status(), DnsStats.Result.INVALID).now();
    stats.track(reply);
    return reply.handle((done, failure) -> {
      if (failure != null) {
        LOG.debug("event=dns-query-failed", failure);
      }
      Reply sent = failure == null ? done : request.fail();
      stats.record(sent.result());
      return sent.response();
    });
  }

  /** Counts a query that is yet to arrive as in flight, until the future completes. */
  public void expect(CompletableFuture<?> arrival) {
    stats.track(arrival);
  }

  private CompletableFuture<Reply> resolve(Request request) {
    Scope scope = scopes.get();
    if (engineWait.isNeeded(scope)) {
      return engineWait.pause().thenCompose(_ -> resolve(request));
    }
    return switch (Source.choose(scope, request)) {
      case Source.Local local -> request.answer(local.records()).now();
      // Not REFUSED for outside names: that would end the client's walk of its search list.
      case Source.Nowhere _ ->
          request.finish(DnsResponseCode.NXDOMAIN, DnsStats.Result.NXDOMAIN).now();
      case Source.EngineFirst first ->
          EngineLookup.query(localTransport, first.engine(), request.query(), request.tcp())
              .thenApply(outcome -> combine(request, scope.zone(), first.records(), outcome));
      case Source.Custom custom -> answerCustom(request, scope, custom);
      case Source.Alias alias ->
          follow(request, request.chainTo(alias.name()), List.of(alias.target()));
      case Source.Servers servers -> resolveAt(request, scope, servers);
    };
  }

  private CompletableFuture<Reply> resolveAt(Request request, Scope scope, Source.Servers source) {
    return forward(request, scope, source)
        .thenCompose(reply -> {
          Referral referral = source.zone() ? reply.response().referral() : null;
          return referral == null
              ? finishChain(request, source, reply)
              : followReferral(request, scope, source, referral);
        });
  }

  /** Queries the servers of a delegated subzone, since stub resolvers do not. */
  private CompletableFuture<Reply> followReferral(
      Request request, Scope scope, Source.Servers parent, Referral referral) {
    // A referral that leads upwards would send a private name to public servers.
    if (request.depth() == MAX_DEPTH
        || !(scope.zone().lookup(referral.parent(), QueryType.TXT) instanceof Lookup.Forwarded)) {
      return request.fail().now();
    }
    Request next =
        new Request(request.query(), request.tcp(), request.aliases(), request.depth() + 1);
    CompletableFuture<List<InetAddress>> addresses =
        CompletableFuture.completedFuture(referral.glue());
    for (String server : referral.servers()) {
      addresses =
          addresses.thenCompose(known ->
              known.isEmpty()
                  ? addressesOf(server, next.depth())
                  : CompletableFuture.completedFuture(known));
    }
    return addresses.thenCompose(known ->
        Source.delegated(scope, next, parent, known) instanceof Source.Servers child
            ? resolveAt(next, scope, child)
            : request.fail().now());
  }

  private CompletableFuture<List<InetAddress>> addressesOf(String server, int depth) {
    Query query = Query.of(server, QueryType.A.code(), transport.nextQueryId());
    return resolve(new Request(query, false, List.of(), depth))
        .thenApply(reply -> reply.response().answer())
        .thenApply(answer -> answer == null ? List.of() : answer.addresses());
  }

  /**
   * Combines the zone's records with the response of Docker's resolver. Only Docker knows the names
   * of the containers that it starts before it serves its API.
   */
  private static Reply combine(
      Request request, Zone zone, List<ZoneRecord> records, Outcome fromEngine) {
    if (fromEngine == Outcome.Failure.NO_SOCKET) {
      return request.fail(); // The zone's records may be another container's.
    }
    Response response = fromEngine.orFailure(request.query());
    Answer answer = response.answer();
    if (answer == null || !EngineLookup.isContainer(response)) {
      return request.answer(records);
    }
    if (zone.isReverseOfUnnamed(request.query().name())
        || !answer.addresses().stream().limit(1).allMatch(zone::contains)) {
      return Reply.relay(response);
    }
    var unnamed = answer.addresses().stream().filter(zone::isUnnamed).map(ZoneRecord.Address::new);
    return request.answer(Stream.concat(records.stream(), unnamed).distinct().toList());
  }

  /** Responds with custom records. Their outside addresses open only if a rule allows the name. */
  private CompletableFuture<Reply> answerCustom(
      Request request, Scope scope, Source.Custom custom) {
    Reply reply = request.answer(custom.records());
    List<InetAddress> outside = new ArrayList<>();
    for (ZoneRecord record : custom.records()) {
      if (record instanceof ZoneRecord.Address(InetAddress ip) && !scope.zone().contains(ip)) {
        outside.add(ip);
      }
    }
    if (outside.isEmpty() || scope.isAuthoritative()) {
      return reply.now();
    }
    ClientRules rules = scope.rules();
    List<String> chain = request.chainTo(custom.name());
    Answer answer = new Answer(List.of(), outside, ResponseWriter.TTL_SECONDS, Map.of());
    stats
        .listener()
        .onAddresses(rules.endpointIds(), chain.getFirst(), outside, answer.ttlSeconds());
    return rules.restrict()
        ? gate.open(rules, gate.allowedNames(rules, chain), answer)
            .thenCompose(opened -> opened ? reply.now() : withhold(request))
        : gate.record(rules, chain, answer).thenApply(_ -> reply);
  }

  /** Queries upstream servers, unless domain rules refuse the name. */
  private CompletableFuture<Reply> forward(Request request, Scope scope, Source.Servers source) {
    Query query = request.query();
    ClientRules rules = scope.rules();
    if (scope.isAuthoritative()) {
      return exchange(request, source, false).thenApply(Reply::relay);
    }
    if (scope.verifier() || !gate.restricts(rules, query.hostName())) {
      return exchange(request, source, false)
          .thenCompose(response -> remember(request, source.trust(), response))
          .thenApply(response -> report(rules, query.hostName(), response));
    }
    List<String> names = query.isOrdinary() ? gate.allowedNames(rules, request.chain()) : List.of();
    if (names.isEmpty() && rules.enforced().opensNames()) {
      return exchange(request, source, false)
          .thenApply(response -> report(rules, query.hostName(), response));
    }
    if (names.isEmpty()) {
      stats.listener().onLookup(rules.endpointIds(), query.hostName(), List.of(), 0, true);
      DnsResponseCode code = source.known() ? DnsResponseCode.NOERROR : DnsResponseCode.NXDOMAIN;
      return request.finish(code, DnsStats.Result.REFUSED).now();
    }
    return exchange(request, source, true)
        .thenCompose(response -> {
          Answer answer = Objects.requireNonNull(response.answer());
          boolean trusted = source.trust() == Source.Trust.TRUSTED;
          return gate.open(rules, names, trusted ? answer : answer.onlyPrivate())
              .thenCompose(opened ->
                  opened ? report(rules, names.getFirst(), response).now() : withhold(request));
        });
  }

  /**
   * Sends the client's own query. A zone's servers, and those of a {@code restricted} client, get
   * only the question, and a malformed response from them becomes SERVFAIL.
   */
  private CompletableFuture<Response> exchange(
      Request request, Source.Servers source, boolean restricted) {
    Query query = request.query();
    boolean tcp = request.tcp();
    if (!source.zone() && !restricted) {
      boolean local = scopes.get().runtimeNames().test(query);
      return Failover.query(local ? localTransport : transport, source.servers(), query, tcp)
          .thenApply(outcome -> outcome.orFailure(query));
    }
    CompletableFuture<Outcome> sent =
        source.zone()
            ? zones.query(source.servers(), query, tcp)
            : Failover.query(
                transport, source.servers(), query.minimal(transport.nextQueryId()), tcp);
    return sent.thenApply(outcome ->
        Objects.requireNonNullElseGet(
            outcome.orFailure(query).restore(query, tcp), () -> request.fail().response()));
  }

  /** Keeps an unrestricted answer for later rules. The client gets it even if that fails. */
  private CompletableFuture<Response> remember(
      Request request, Source.Trust trust, Response response) {
    Scope scope = scopes.get(); // A rule may have arrived during the lookup.
    Answer answer = standby || !request.query().isOrdinary() ? null : response.answer();
    if (answer == null || answer.isEmpty() || trust == Source.Trust.FORGEABLE) {
      return CompletableFuture.completedFuture(response);
    }
    if (trust == Source.Trust.TRUSTED) {
      return gate.record(scope.rules(), request.chain(), answer).thenApply(_ -> response);
    }
    // The names of containers must not be sent upstream.
    boolean outside =
        request.query().hostName().contains(".")
            && !scope.runtimeNames().test(request.query())
            && answer.addresses().stream().noneMatch(scope.zone()::contains);
    return outside
        ? answers.verify(scope.rules(), request.chain(), response, answer, request.tcp())
        : CompletableFuture.completedFuture(response);
  }

  private Reply report(ClientRules rules, String name, Response response) {
    stats.listener().onResponse(rules.endpointIds(), name, response);
    return Reply.relay(response);
  }

  /** Replaces an answer whose addresses the filter did not permit. */
  private CompletableFuture<Reply> withhold(Request request) {
    // Only an agent can permit a new address, but it would not know what led to a CNAME's target.
    return standby && request.depth() == 0
        ? transport
            .exchange(Upstream.AGENT, request.query(), request.tcp(), AGENT_TIMEOUT_MILLIS)
            .thenApply(outcome -> Reply.relay(outcome.orFailure(request.query())))
        : request.fail().now();
  }

  /**
   * Follows a CNAME record that leaves a forwarded zone, whose server may be only authoritative.
   */
  private CompletableFuture<Reply> finishChain(
      Request request, Source.Servers source, Reply reply) {
    List<String> targets = source.zone() ? reply.response().unfinishedChain() : List.of();
    if (targets.isEmpty()) {
      return reply.now();
    }
    // A forged CNAME record must not lend an allowed name's rule to a target of the client's
    // choice.
    List<String> aliases = source.trust() == Source.Trust.TRUSTED ? request.chain() : List.of();
    // A recursive server may have followed the chain, to a private name without such records.
    boolean recursive = reply.response().isFromRecursiveServer();
    return follow(request, aliases, targets)
        .thenApply(followed -> {
          Response response = followed.response();
          return !recursive || response.hasData() || response.isTruncated() ? followed : reply;
        });
  }

  /** Resolves the last target. Stub resolvers do not, so the response must have the whole chain. */
  private CompletableFuture<Reply> follow(
      Request request, List<String> aliases, List<String> targets) {
    if (request.depth() == MAX_DEPTH || !request.query().isOrdinary()) {
      return request.fail().now();
    }
    Query target = request.query().renamed(targets.getLast(), transport.nextQueryId());
    return resolve(new Request(target, request.tcp(), aliases, request.depth() + 1))
        .thenApply(reply ->
            new Reply(
                new ResponseWriter(request.query())
                    .finishAlias(targets, reply.response(), request.tcp()),
                reply.result()));
  }
}
