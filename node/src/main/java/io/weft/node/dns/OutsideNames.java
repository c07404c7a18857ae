package io.weft.node.dns;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.node.dns.Responder.Scope;
import io.weft.overlay.dns.EgressRules;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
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
final class OutsideNames {
  private static final int MAX_ALIASES = 256;
  private static final int PERMIT_SECONDS = 10;

  private final DnsLoop loop;
  private final Forwarder forwarder;
  private final DnsStats stats;
  private final Quota waiting;
  private final Permits permits;
  private final AnswerVerifier verifier;

  /** The name that last led to each CNAME target, for clients that follow a chain themselves. */
  private final LinkedHashMap<String, String> origins = new LinkedHashMap<>();

  OutsideNames(DnsLoop loop, Forwarder forwarder, DnsStats stats, Permits permits) {
    this.permits = permits;
    this.loop = loop;
    this.forwarder = forwarder;
    this.stats = stats;
    verifier = new AnswerVerifier(loop, forwarder);
    waiting = loop.forwardQuota();
  }

  /** {@code local} says that the zone has the name, with records of other types. */
  void resolve(Request request, Scope scope, List<Upstream> servers, boolean local) {
    Query query = request.query();
    String asked = query.hostName();
    EgressRules allowlist = scope.allowlist();
    if (allowlist == null && !loop.permits().refuses(scope.endpointIds(), asked)) {
      forwarder.forward(
          query, request.tcp(), servers, response -> observe(request, scope, servers, response));
      return;
    }
    String name = allowlist == null ? null : allowedName(allowlist, asked);
    if (name == null || !query.isOrdinary()) {
      stats.record(DnsStats.Result.REFUSED);
      stats.listener().onLookup(scope.endpointIds(), asked, List.of(), 0, true);
      // REFUSED would end the client's walk of its search list.
      request.finish(local ? DnsResponseCode.NOERROR : DnsResponseCode.NXDOMAIN);
      return;
    }
    forwarder.forward(
        query.minimal(loop.nextQueryId()),
        request.tcp(),
        servers,
        response -> admit(request, scope, name, response));
  }

  /** Passes an unrestricted answer to the filter. The client gets it even if that fails. */
  private void observe(Request request, Scope scope, List<Upstream> servers, ByteBuf response) {
    Query query = request.query();
    String asked = query.hostName();
    List<String> names = Stream.of(origins.getOrDefault(asked, asked), asked).distinct().toList();
    BiConsumer<ByteBuf, CompletableFuture<Void>> reply =
        (chosen, granted) -> {
          report(stats.listener(), scope.endpointIds(), asked, Answer.parse(query, chosen), chosen);
          await(granted, _ -> relay(request, chosen));
        };
    if (!query.isOrdinary() || loop.isStandby()) {
      reply.accept(response, CompletableFuture.completedFuture(null));
    } else if (servers.stream().anyMatch(Upstream::inside)) {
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
      rememberAliases(names.getFirst(), answer);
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

  private void rememberAliases(String name, Answer answer) {
    answer.aliases().forEach(alias -> origins.putLast(alias, name));
    while (origins.size() > MAX_ALIASES) {
      origins.pollFirstEntry();
    }
  }

  /** The name whose rules apply, or null. */
  private @Nullable String allowedName(EgressRules allowlist, String asked) {
    if (allowlist.allows(asked)) {
      return asked;
    }
    String origin = origins.get(asked);
    return origin != null && allowlist.allows(origin) ? origin : null;
  }

  private void admit(Request request, Scope scope, String name, ByteBuf response) {
    Answer answer = Answer.parse(request.query(), response);
    if (answer == null && !request.tcp() && WireRecord.isTruncated(response)) {
      response.release(); // some servers omit even the question
      relay(request, request.response().truncate().finish(DnsResponseCode.NOERROR));
      return;
    }

    if (answer == null || !waiting.tryAcquire()) {
      response.release();
      fail(request);
      return;
    }
    rememberAliases(name, answer);
    permit(
        scope,
        name,
        answer,
        permitted -> {
          waiting.release();
          if (permitted) {
            report(stats.listener(), scope.endpointIds(), name, answer, response);
            relay(request, request.query().restore(response));
          } else {
            response.release();
            fail(request);
          }
        });
  }

  private void permit(Scope scope, String name, Answer answer, Consumer<Boolean> done) {
    List<CompletableFuture<Void>> pending = new ArrayList<>();
    if (!answer.addresses().isEmpty()) {
      pending.add(
          permits.permit(scope.endpointIds(), name, answer.addresses(), answer.ttlSeconds()));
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
    await(permit, done);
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
    if (loop.isStandby()) { // only an agent can permit a new address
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
    } else if ((flags(response) & 0xf) == DnsResponseCode.NOERROR.intValue()) {
      listener.onLookup(ids, name, List.of(), 0, false);
    } else {
      listener.onUnresolved(ids, name);
    }
  }

  void relay(Request request, ByteBuf response) {
    boolean failed = (flags(response) & 0xf) == DnsResponseCode.SERVFAIL.intValue();
    stats.record(failed ? DnsStats.Result.SERVFAIL : DnsStats.Result.FORWARDED);
    request.reply().accept(response);
  }

  private static int flags(ByteBuf response) {
    return response.getUnsignedShort(response.readerIndex() + 2);
  }
}
