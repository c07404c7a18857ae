package io.weft.node.dns.rules;

import io.netty.handler.codec.dns.DnsRecordType;
import io.weft.node.dns.upstream.Failover;
import io.weft.node.dns.upstream.Transport;
import io.weft.node.dns.upstream.Verifiers;
import io.weft.node.dns.wire.Answer;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.Response;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Repeats the lookups that a container made before a domain rule selected it, so that enforcing the
 * rule keeps its connections and cached addresses. It sends only the names that a rule mentions.
 */
public final class ClaimVerifier {
  private static final int CONCURRENCY = 32;

  /** How often to query for a missing address. Many sites give a few of theirs each time. */
  private static final int ROUNDS = 4;

  private static final int MAX_ALIASES = 8;

  private record Claim(String name, List<InetAddress> addresses, Verifiers verifiers) {}

  private final Transport transport;
  private final DomainGate gate;
  private Set<Claim> attempted = Set.of();
  private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

  public ClaimVerifier(Transport transport, DomainGate gate) {
    this.transport = transport.withOwnQuota();
    this.gate = gate;
  }

  /** Completes once every claim has been confirmed or given up. */
  public CompletableFuture<Void> verify(ClientRules rules) {
    if (rules.exist() && !rules.verifiers().servers().isEmpty()) {
      running = running.thenCompose(_ -> start(rules));
    }
    return running;
  }

  private CompletableFuture<Void> start(ClientRules rules) {
    Set<Claim> claims = new LinkedHashSet<>();
    gate.claims(rules)
        .forEach(
            (name, addresses) -> {
              if (rules.mention(name)) {
                claims.add(new Claim(name, addresses, rules.verifiers()));
              }
            });
    Deque<Claim> queue = new ArrayDeque<>(claims);
    queue.removeIf(attempted::contains);
    attempted = claims;
    return CompletableFuture.allOf(
        Stream.generate(() -> drain(rules, queue))
            .limit(CONCURRENCY)
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Takes the most recent claim first, since it is the likeliest to be in use. */
  private CompletableFuture<Void> drain(ClientRules rules, Deque<Claim> queue) {
    Claim claim = queue.pollLast();
    if (claim == null) {
      return CompletableFuture.completedFuture(null);
    }
    return confirm(rules, claim.name(), new LinkedHashSet<>(claim.addresses()), 0)
        .thenComposeAsync(_ -> drain(rules, queue), transport);
  }

  private CompletableFuture<Void> confirm(
      ClientRules rules, String name, Set<InetAddress> missing, int round) {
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
                .map(type -> lookUp(rules, List.of(name), type, false, missing))
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(_ -> confirm(rules, name, missing, round + 1));
  }

  private CompletableFuture<?> lookUp(
      ClientRules rules,
      List<String> chain,
      DnsRecordType type,
      boolean tcp,
      Set<InetAddress> missing) {
    Query query = Query.of(chain.getLast(), type.intValue(), transport.nextQueryId());
    return Failover.query(transport, rules.verifiers().servers(), query, tcp)
        .thenCompose(
            outcome -> {
              Response response = outcome.orFailure(query);
              Answer answer = response.answer();
              List<String> targets = response.unfinishedChain();
              if (response.isTruncated() && !tcp) {
                return lookUp(rules, chain, type, true, missing).thenApply(_ -> true);
              } else if (!targets.isEmpty() && chain.size() <= MAX_ALIASES) {
                List<String> longer = new ArrayList<>(chain);
                longer.add(targets.getLast());
                return lookUp(rules, longer, type, false, missing).thenApply(_ -> true);
              } else if (answer == null) {
                return CompletableFuture.completedFuture(false);
              }
              answer.addresses().forEach(missing::remove);
              return gate.record(rules, chain, answer);
            });
  }
}
