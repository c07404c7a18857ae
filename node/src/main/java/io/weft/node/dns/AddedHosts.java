package io.weft.node.dns;

import io.weft.node.dns.pipeline.DnsStats;
import io.weft.node.dns.rules.Permits;
import io.weft.node.dns.state.DnsState;
import io.weft.node.dns.state.DnsState.Client;
import io.weft.node.dns.state.Scopes;
import io.weft.overlay.dns.EgressRules;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Opens the addresses of a container's added hosts ({@code --add-host}). A client finds them in
 * /etc/hosts and sends no query, so they are treated as answers that repeat while the container
 * runs. Not thread-safe.
 */
final class AddedHosts {
  /**
   * How often the added hosts are permitted again. Repeating also retries a failure, and keeps the
   * addresses from being evicted.
   */
  static final Duration RENEWAL = Duration.ofSeconds(10);

  private static final int TTL_SECONDS = 3_600;

  private final Permits permits;
  private final DnsStats stats;
  private final Map<String, Map<String, List<InetAddress>>> byNetns = new HashMap<>();
  private final Map<String, Announced> announced = new HashMap<>();

  private record Announced(List<Client> clients, CompletableFuture<Void> done) {}

  AddedHosts(Permits permits, DnsStats stats) {
    this.permits = permits;
    this.stats = stats;
  }

  /** Completes once the filter permits the allowed ones among these hosts. */
  CompletableFuture<Void> put(String netns, Map<String, List<InetAddress>> hosts, DnsState state) {
    if (!hosts.equals(byNetns.put(netns, hosts))) {
      announced.remove(netns);
    }
    update(state);
    Announced result = announced.get(netns);
    return result == null ? CompletableFuture.completedFuture(null) : result.done();
  }

  void remove(String netns) {
    byNetns.remove(netns);
    announced.remove(netns);
  }

  boolean isEmpty() {
    return byNetns.isEmpty();
  }

  /** Announces the hosts of the namespaces whose endpoints or rules have changed. */
  void update(DnsState state) {
    if (isEmpty()) {
      return;
    }
    Map<String, List<Client>> wanted =
        state.clients().values().stream()
            .filter(client -> byNetns.containsKey(client.netns()))
            .collect(Collectors.groupingBy(Client::netns));
    announced.keySet().retainAll(wanted.keySet());
    // After an agent restart, the engine can describe a container before the state has it.
    byNetns.keySet().removeIf(netns -> !wanted.containsKey(netns) && !Files.exists(Path.of(netns)));
    wanted.forEach((netns, clients) -> {
      Announced last = announced.get(netns);
      if (last == null || !last.clients().equals(clients)) {
        announced.put(netns, new Announced(clients, announce(netns, clients)));
      }
    });
  }

  void renew(DnsState state) {
    announced.clear();
    update(state);
  }

  private CompletableFuture<Void> announce(String netns, List<Client> clients) {
    List<String> ids = clients.stream().map(Client::id).sorted().toList();
    EgressRules rules = Scopes.rulesOf(clients);
    List<CompletableFuture<Void>> pending = new ArrayList<>();
    byNetns
        .getOrDefault(netns, Map.of())
        .forEach((name, addresses) -> {
          stats.listener().onAddresses(ids, name, addresses, TTL_SECONDS);
          pending.add(
              rules.allows(name)
                  ? permits.permit(ids, name, addresses, TTL_SECONDS)
                  : permits.observe(ids, name, addresses, TTL_SECONDS));
        });
    return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new));
  }
}
