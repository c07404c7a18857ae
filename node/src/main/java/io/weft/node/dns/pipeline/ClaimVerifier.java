package io.weft.node.dns.pipeline;

import io.netty.handler.codec.dns.DnsRecordType;
import io.weft.node.dns.rules.ClientRules;
import io.weft.node.dns.rules.Permits;
import io.weft.node.dns.upstream.Transport;
import io.weft.node.dns.upstream.Verifiers;
import io.weft.node.dns.wire.Answer;
import io.weft.node.dns.wire.Query;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Repeats the lookups that a container made before a domain rule selected it, so that enforcing the
 * rule keeps its connections and cached addresses. It looks up only the names that a rule mentions,
 * through a pipeline of its own in which the host's queries replace Docker's.
 */
public final class ClaimVerifier {
  private static final int CONCURRENCY = 32;

  /** How often to query for a missing address. Many sites give a few of theirs each time. */
  private static final int ROUNDS = 4;

  private static final int ENGINE_POLL_MILLIS = 50;
  private static final int ENGINE_POLLS = 30;

  private record Claim(String name, List<InetAddress> addresses, Verifiers verifiers) {}

  private final Transport transport;
  private final Supplier<Scope> scopes;
  private final Permits permits;
  private final Pipeline fromHost;
  private Set<Claim> attempted = Set.of();
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

  public ClaimVerifier(Transport transport, Supplier<Scope> scopes, Permits permits) {
    this.transport = transport;
    this.scopes = scopes;
    this.permits = permits;
    fromHost =
        new Pipeline(transport, () -> scopes.get().forVerifier(), permits, new DnsStats(), false);
  }

  /** Completes once every claim has been confirmed or given up. */
  public CompletableFuture<Void> verify() {
    running = running.exceptionally(_ -> null).thenCompose(_ -> start(ENGINE_POLLS));
    return running;
  }

  private CompletableFuture<Void> start(int polls) {
    Scope scope = scopes.get();
    ClientRules rules = scope.rules();
    Set<Claim> claims = new LinkedHashSet<>();
    permits
        .claims(rules.endpointIds())
        .forEach((name, addresses) -> {
          if (rules.mention(name)) {
            claims.add(new Claim(name, addresses, rules.verifiers()));
          }
        });
    Deque<Claim> queue = new ArrayDeque<>(claims);
    queue.removeIf(attempted::contains);
    // Only the engine knows the container's --dns servers.
    if (!queue.isEmpty() && scope.engineNames() == Scope.EngineNames.PENDING && polls > 0) {
      return transport.after(ENGINE_POLL_MILLIS).thenCompose(_ -> start(polls - 1));
    }
    attempted = claims;
    return CompletableFuture.allOf(
        Stream.generate(() -> drain(queue))
            .limit(CONCURRENCY)
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Takes the most recent claim first, since it is the likeliest to be in use. */
  private CompletableFuture<Void> drain(Deque<Claim> queue) {
    Claim claim = queue.pollLast();
    if (claim == null) {
      return CompletableFuture.completedFuture(null);
    }
    return confirm(claim.name(), new LinkedHashSet<>(claim.addresses()), 0)
        .thenComposeAsync(_ -> drain(queue), transport);
  }

  private CompletableFuture<Void> confirm(String name, Set<InetAddress> missing, int round) {
    if (missing.isEmpty() || round > ROUNDS) {
      return CompletableFuture.completedFuture(null);
    }
    // The last round is for the address hints of HTTPS records.
    Stream<DnsRecordType> types =
        round == ROUNDS
            ? Stream.of(DnsRecordType.HTTPS)
            : missing.stream()
                .map(ip -> ip instanceof Inet4Address ? DnsRecordType.A : DnsRecordType.AAAA)
                .distinct();
    return CompletableFuture.allOf(
            types.toList().stream()
                .map(type -> lookUp(Query.of(name, type.intValue(), 0), false, missing))
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(_ -> confirm(name, missing, round + 1));
  }

  private CompletableFuture<Void> lookUp(Query query, boolean tcp, Set<InetAddress> missing) {
    return fromHost
        .respond(query, tcp)
        .thenCompose(response -> {
          Answer answer = response.answer();
          if (answer != null) {
            answer.addresses().forEach(missing::remove);
          }
          return response.isTruncated() && !tcp
              ? lookUp(query, true, missing)
              : CompletableFuture.<Void>completedFuture(null);
        });
  }
}
