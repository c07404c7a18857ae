package io.weft.node.dns;

import io.weft.node.dns.DnsState.Client;
import io.weft.node.dns.Responder.EngineNames;
import io.weft.node.dns.Responder.Scope;
import io.weft.overlay.dns.Attachment;
import io.weft.overlay.dns.SharedName;
import io.weft.overlay.dns.Zone;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holds the current zone. Resolvers derive their view on demand, so an update visits none of them.
 * Thread-safe.
 */
final class Scopes {
  private static final long SERVERS_TTL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Path resolvConf;
  private volatile long serversExpireNanos = System.nanoTime();
  private volatile Zone zone = Zone.EMPTY;
  private volatile List<InetSocketAddress> hostServers = List.of();
  private volatile Map<String, List<Attachment>> sandboxes = Map.of();

  /** Cleared after each change, so that an idle resolver pins no old zone. */
  private volatile Map<Supplier<Scope>, Scope> cache = new HashMap<>();

  // Guarded by this.
  private @Nullable List<SharedName> shared;

  Scopes(Path resolvConf) {
    this.resolvConf = resolvConf;
  }

  synchronized void update(DnsState state) {
    zone = zone.rebuild(state.networks(), state.endpoints()).with(state.preferences());
    changed();
  }

  synchronized void describe(Map<String, List<Attachment>> next) {
    sandboxes = next;
    changed();
  }

  void expireServers() {
    serversExpireNanos = System.nanoTime();
  }

  /** Queries drive this, as in libc, so an idle host reads nothing. */
  private void refreshServers() {
    long now = System.nanoTime();
    if (now - serversExpireNanos >= 0) {
      serversExpireNanos = now + SERVERS_TTL_NANOS;
      List<InetSocketAddress> servers = ResolvConf.nameservers(resolvConf);
      if (!servers.equals(hostServers)) {
        hostServers = servers;
        cache = new HashMap<>();
      }
    }
  }

  private void changed() {
    cache = new HashMap<>();
    shared = null;
  }

  /** What a namespace with these endpoints may resolve. Only the event loop may call the result. */
  Supplier<Scope> of(List<Client> clients) {
    return new Supplier<>() {
      @Override
      public Scope get() {
        refreshServers();
        return cache.computeIfAbsent(this, _ -> derive(clients));
      }
    };
  }

  /** One network's names. Forwarding could loop, and would open an internal network. */
  Supplier<Scope> authoritative(String networkId) {
    return () -> new Scope(zone.restrictTo(Set.of(networkId)), null, EngineNames.KNOWN);
  }

  private Scope derive(List<Client> clients) {
    Zone visible = zone.restrictTo(networksOf(clients));
    List<Client> docker = clients.stream().filter(Client::docker).toList();
    if (docker.isEmpty()) {
      return new Scope(visible, visible.isInternal() ? null : hostServers, EngineNames.KNOWN);
    }
    List<Attachment> attachments = sandboxes.getOrDefault(docker.getFirst().netns(), List.of());
    EngineNames names = EngineNames.KNOWN;
    if (!visible.restrictTo(networksOf(docker)).isCoveredBy(attachments)) {
      names = EngineNames.PENDING;
    } else if (attachments.stream().anyMatch(Attachment::swarm)) {
      names = EngineNames.PARTIAL;
    }
    return new Scope(visible.searchedAs(attachments), List.of(Resolver.ADDRESS), names);
  }

  private static Set<String> networksOf(List<Client> clients) {
    return clients.stream().map(Client::networkId).collect(Collectors.toSet());
  }

  synchronized List<SharedName> sharedNames() {
    if (shared == null) {
      List<SharedName> found = new ArrayList<>(zone.sharedNames());
      Set<List<String>> orders = new HashSet<>();
      for (List<Attachment> attachments : sandboxes.values()) {
        if (orders.add(attachments.stream().map(Attachment::network).toList())) {
          found.addAll(zone.searchedAs(attachments).hidingNames());
        }
      }
      shared = found.stream().distinct().sorted(Comparator.comparing(SharedName::name)).toList();
    }
    return shared;
  }
}
