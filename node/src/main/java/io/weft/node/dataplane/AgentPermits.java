package io.weft.node.dataplane;

import io.weft.hostnet.policy.DomainGrants;
import io.weft.hostnet.policy.DomainGrants.Decision;
import io.weft.node.dns.rules.Permits;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Grants access to resolved addresses through the kernel worker, which learns of policies and
 * endpoints later than the resolver.
 */
public record AgentPermits(DomainAccess access) implements Permits {
  private static final Executor SHORTLY =
      CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);
  private static final int ATTEMPTS = 200;

  @Override
  public boolean refuses(List<String> endpointIds, String name) {
    return access.refuses(endpointIds, name);
  }

  @Override
  public CompletableFuture<Void> permit(
      List<String> endpointIds, String name, List<InetAddress> addresses, int ttlSeconds) {
    return awaitRule(endpointIds, name, ATTEMPTS)
        .thenCompose(_ -> access.permit(endpointIds, name, addresses, ttlSeconds));
  }

  @Override
  public CompletableFuture<Void> observe(
      List<String> endpointIds, String name, List<InetAddress> addresses, int ttlSeconds) {
    return access.permit(endpointIds, name, addresses, ttlSeconds);
  }

  @Override
  public CompletableFuture<Void> claim(
      List<String> endpointIds, String name, List<InetAddress> addresses, int ttlSeconds) {
    return access.permit(endpointIds, DomainGrants.claimed(name), addresses, ttlSeconds);
  }

  @Override
  public Map<String, List<InetAddress>> claims(List<String> endpointIds) {
    Map<String, List<InetAddress>> all = new LinkedHashMap<>();
    endpointIds.forEach(id -> access.claims(id).forEach(all::putIfAbsent));
    return all;
  }

  private CompletableFuture<Void> awaitRule(List<String> endpointIds, String name, int attempts) {
    Decision decision = access.decide(endpointIds, name);
    // The rule may have been removed during the lookup. If it is yet to come, it finds the grant.
    if (decision == Decision.ALLOWED
        || (decision == Decision.UNRESTRICTED && (attempts == 0 || access.isOpen(endpointIds)))) {
      return CompletableFuture.completedFuture(null);
    }
    return attempts == 0
        ? CompletableFuture.failedFuture(
            new IllegalStateException("no installed rule allows " + name))
        : CompletableFuture.runAsync(() -> {}, SHORTLY)
            .thenCompose(_ -> awaitRule(endpointIds, name, attempts - 1));
  }
}
