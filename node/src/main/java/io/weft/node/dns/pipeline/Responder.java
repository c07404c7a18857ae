package io.weft.node.dns.pipeline;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.node.dns.rules.AnswerVerifier;
import io.weft.node.dns.rules.OutsideNames;
import io.weft.node.dns.rules.Permits;
import io.weft.node.dns.socket.DnsLoop;
import io.weft.node.dns.socket.Forwarder;
import io.weft.node.dns.upstream.EngineLookup;
import io.weft.node.dns.upstream.EngineResponse;
import io.weft.node.dns.upstream.Upstream;
import io.weft.node.dns.wire.Query;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.dns.Lookup;
import io.weft.overlay.dns.Zone;
import io.weft.overlay.dns.ZoneRecord;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Responds to one namespace's queries from its zone, and forwards the rest. */
public final class Responder {
  private static final int ENGINE_WAIT_MILLIS = 1_000;
  private static final int POLL_MILLIS = 2;
  private static final int MAX_HELD = 64;
  private static final int MAX_ALIASES = 8;

  private final DnsLoop loop;
  private final Forwarder forwarder;
  private final DnsStats stats;
  private final OutsideNames outside;
  private volatile Supplier<Scope> scope;
  private boolean pending;
  private long holdEndNanos;
  private int held;

  /** How much the zone knows of the names that Docker would prefer to Weft's. */
  public enum EngineNames {
    KNOWN,
    /** Docker's resolver has further names, so it is queried first. */
    PARTIAL,
    /** The engine describes a container only once it runs. Queries wait, then as PARTIAL. */
    PENDING
  }

  /**
   * The zone, upstream servers and rules that serve a namespace's queries.
   *
   * @param upstreams null if names outside the zone do not exist for this namespace
   * @param allowlist null without domain rules
   * @param verifiers where to repeat the lookups that Docker's resolver answers
   * @param internal whether the namespace has only internal networks
   * @param guarded whether {@link EngineGuard} keeps it from forging responses
   */
  public record Scope(
      Zone zone,
      @Nullable List<Upstream> upstreams,
      EngineNames engineNames,
      List<String> endpointIds,
      @Nullable EgressRules allowlist,
      AnswerVerifier.Servers verifiers,
      boolean internal,
      boolean guarded) {
    /**
     * Whether this is an exposed network's resolver, which forwards no name of a client's choice.
     */
    public boolean isAuthoritative() {
      return endpointIds.isEmpty();
    }
  }

  public Responder(
      DnsLoop loop, Forwarder forwarder, DnsStats stats, Supplier<Scope> scope, Permits permits) {
    this.loop = loop;
    outside = new OutsideNames(loop, forwarder, stats, permits);
    this.forwarder = forwarder;
    this.stats = stats;
    this.scope = scope;
  }

  public void update(Supplier<Scope> next) {
    scope = next;
  }

  public void respond(ByteBuf message, boolean tcp, Consumer<ByteBuf> reply) {
    Query query = Query.parse(message);
    if (query == null) {
      return;
    }
    Request request = new Request(query, tcp, List.of(), reply);
    if (query.status().equals(DnsResponseCode.NOERROR)) {
      resolve(request);
    } else {
      stats.record(DnsStats.Result.INVALID);
      request.finish(query.status());
    }
  }

  private void resolve(Request request) {
    Scope current = scope.get();
    if (hold(request, current)) {
      return;
    }
    Query query = request.query();
    Lookup result = current.zone().lookup(query.name(), query.type());
    switch (result) {
      case Lookup.Found _, Lookup.Miss _ -> resolveBuiltIn(request, current, result);
      case Lookup.Custom custom -> outside.answer(request, current, custom);
      case Lookup.Alias alias -> chase(request, alias);
      case Lookup.Forwarded zone -> outside.resolveInZone(request, current, zone.servers());
    }
  }

  /** Follows a CNAME record. Stub resolvers do not, so the response must have the whole chain. */
  private void chase(Request request, Lookup.Alias alias) {
    if (request.aliases().size() == MAX_ALIASES || !request.query().isOrdinary()) {
      stats.record(DnsStats.Result.SERVFAIL);
      request.finish(DnsResponseCode.SERVFAIL);
      return;
    }
    Query target = request.query().renamed(alias.target(), loop.nextQueryId());
    Consumer<ByteBuf> reply =
        response -> {
          request.reply().accept(request.response().finishAlias(target, response, request.tcp()));
          response.release();
        };
    resolve(new Request(target, request.tcp(), request.chainTo(alias.name()), reply));
  }

  private void resolveBuiltIn(Request request, Scope current, Lookup result) {
    Query query = request.query();
    List<Upstream> upstreams =
        current.isAuthoritative() && request.aliases().isEmpty() ? null : current.upstreams();
    if (upstreams != null && Zone.yieldsToUpstream(query.name(), query.type(), result)) {
      outside.resolve(request, current, upstreams, result instanceof Lookup.Found);
    } else if (result instanceof Lookup.Found(List<ZoneRecord> records)) {
      if (current.engineNames() == EngineNames.KNOWN
          || upstreams == null
          || current.allowlist() != null
          || Zone.isInDomain(query.name())) {
        answer(request, records);
      } else {
        preferEngine(request, upstreams, current.zone(), records);
      }
    } else {
      stats.record(DnsStats.Result.NXDOMAIN);
      // Not REFUSED for outside names: that would end the client's walk of its search list.
      request.finish(DnsResponseCode.NXDOMAIN);
    }
  }

  /** Returns whether the request will be tried again shortly. */
  private boolean hold(Request request, Scope current) {
    boolean wasPending = pending;
    pending = current.engineNames() == EngineNames.PENDING;
    if (pending && !wasPending) {
      holdEndNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ENGINE_WAIT_MILLIS);
    }
    if (!pending || held == MAX_HELD || System.nanoTime() - holdEndNanos > 0) {
      return false;
    }
    held++;
    Runnable retry =
        () -> {
          held--;
          resolve(request);
        };
    var _ = loop.eventLoop().schedule(retry, POLL_MILLIS, TimeUnit.MILLISECONDS);
    return true;
  }

  private void preferEngine(
      Request request, List<Upstream> engine, Zone zone, List<ZoneRecord> records) {
    new EngineLookup(loop, forwarder, engine)
        .start(
            request,
            response -> combine(request, zone, records, response),
            () -> answer(request, records));
  }

  /**
   * Combines the zone's records with the response of Docker's resolver. Only Docker knows the names
   * of the containers that it starts before it serves its API.
   */
  private void combine(Request request, Zone zone, List<ZoneRecord> records, ByteBuf fromEngine) {
    Query query = request.query();
    List<InetAddress> containers = EngineResponse.containerAddresses(query, fromEngine);
    if ((!containers.isEmpty() && !zone.contains(containers.getFirst()))
        || (zone.isReverseOfUnnamed(query.name()) && EngineResponse.isOwn(query, fromEngine))) {
      outside.relay(request, fromEngine.retain());
    } else {
      var unnamed = containers.stream().filter(zone::isUnnamed).map(ZoneRecord.Address::new);
      answer(request, Stream.concat(records.stream(), unnamed).distinct().toList());
    }
  }

  private void answer(Request request, List<ZoneRecord> records) {
    stats.record(DnsStats.Result.LOCAL);
    request.answer(records);
  }
}
