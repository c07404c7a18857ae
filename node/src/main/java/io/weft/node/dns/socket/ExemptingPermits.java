package io.weft.node.dns.socket;

import io.weft.node.dns.rules.Permits;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Extends the filter's permits: a DNS server that a rule opens is also no longer intercepted. */
record ExemptingPermits(Permits filter, Supplier<@Nullable Interception> interception)
    implements Permits {
  @Override
  public CompletableFuture<Void> permit(
      List<String> endpointIds, String name, List<InetAddress> addresses, int ttlSeconds) {
    CompletableFuture<Void> permit = filter.permit(endpointIds, name, addresses, ttlSeconds);
    Interception current = interception.get();
    return current == null
        ? permit
        : CompletableFuture.allOf(permit, current.exempt(name, addresses));
  }

  @Override
  public CompletableFuture<Void> observe(
      List<String> endpointIds, String name, List<InetAddress> addresses, int ttlSeconds) {
    return filter.observe(endpointIds, name, addresses, ttlSeconds);
  }

  @Override
  public CompletableFuture<Void> claim(
      List<String> endpointIds, String name, List<InetAddress> addresses, int ttlSeconds) {
    return filter.claim(endpointIds, name, addresses, ttlSeconds);
  }

  @Override
  public boolean refuses(List<String> endpointIds, String name) {
    return filter.refuses(endpointIds, name);
  }
}
