package io.weft.node.dns.rules;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The filter's side of domain rules. */
@FunctionalInterface
public interface Permits {
  /** Completes once the kernel passes all that the rules for the name may open. Must not block. */
  CompletableFuture<Void> permit(
      List<String> endpointIds, String name, List<InetAddress> addresses, int ttlSeconds);

  /**
   * Keeps an answer for later rules. It completes at once, unless a rule arrived during the lookup.
   */
  default CompletableFuture<Void> observe(
      List<String> endpointIds, String name, List<InetAddress> addresses, int ttlSeconds) {
    return CompletableFuture.completedFuture(null);
  }

  /** Keeps an answer that the client could have forged, until a rule calls for its verification. */
  default CompletableFuture<Void> claim(
      List<String> endpointIds, String name, List<InetAddress> addresses, int ttlSeconds) {
    return CompletableFuture.completedFuture(null);
  }

  /** The claimed addresses that no trusted answer has confirmed, by name, oldest first. */
  default Map<String, List<InetAddress>> claims(List<String> endpointIds) {
    return Map.of();
  }

  /**
   * Whether the filter refuses the name. It keeps the rules of a network that the registry lost.
   */
  default boolean refuses(List<String> endpointIds, String name) {
    return false;
  }

  /** Whether the filter has domain rules for the endpoints. No rule matches the root. */
  default boolean restricts(List<String> endpointIds) {
    return refuses(endpointIds, ".");
  }
}
