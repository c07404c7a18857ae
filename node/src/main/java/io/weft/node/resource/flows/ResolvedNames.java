package io.weft.node.resource.flows;

import io.weft.collect.BoundedMap;
import io.weft.hostnet.flow.FlowSample;
import io.weft.vxlan.desired.DomainPeer;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/** The names that each endpoint has resolved, by address, in bounded memory. Thread-safe. */
final class ResolvedNames {
  static final int MAX_PER_ENDPOINT = 2_048;
  static final int MAX_PER_HOST = 16_384;
  static final int MAX_PER_ADDRESS = 32;
  private static final int MAX_SAMPLES = 4;

  /** For this long, the kernel may skip further connections to the same address and port. */
  private static final long RECENT_MILLIS = 30_000;

  private final Map<String, Client> clients = new HashMap<>();
  private int total;

  private static final class Client {
    final SequencedMap<InetAddress, Site> sites = new LinkedHashMap<>();
    int names;
  }

  /** Both maps hold expiry times. */
  private record Site(SequencedMap<String, Long> names, SequencedMap<FlowSample, Long> samples) {
    Site() {
      this(BoundedMap.inInsertionOrder(MAX_PER_ADDRESS), BoundedMap.inInsertionOrder(MAX_SAMPLES));
    }
  }

  /**
   * Whether a rule can list the name, and then matches no other name. A client can look up "*.com".
   */
  static boolean isLiteral(String name) {
    try {
      return new DomainPeer(name, List.of()).matches(name);
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /** Records an answer, and returns the recent connections whose address it gives another name. */
  synchronized List<FlowSample> add(
      String endpointId, String name, List<InetAddress> addresses, int ttlSeconds, long nowMillis) {
    List<FlowSample> renamed = new ArrayList<>();
    for (InetAddress address : addresses) {
      Client client = clients.computeIfAbsent(endpointId, _ -> new Client());
      Site site = client.sites.computeIfAbsent(address, _ -> new Site());
      client.sites.putLast(address, site);
      int before = site.names().size();
      // An expired name stays until the next answer, because clients cache past the TTL.
      site.names().values().removeIf(expiry -> expiry < nowMillis);
      if (site.names()
              .putLast(name, nowMillis + TimeUnit.SECONDS.toMillis(ttlSeconds) + RECENT_MILLIS)
          == null) {
        site.samples().values().removeIf(expiry -> expiry < nowMillis);
        renamed.addAll(site.samples().keySet());
      }
      count(client, site.names().size() - before);
      if (client.names > MAX_PER_ENDPOINT) {
        evict(client);
      } else if (total > MAX_PER_HOST) {
        evict(Collections.max(clients.values(), Comparator.comparingInt(each -> each.names)));
      }
    }
    return renamed;
  }

  private void evict(Client client) {
    count(client, -client.sites.pollFirstEntry().getValue().names().size());
    if (client.sites.isEmpty()) {
      clients.values().remove(client);
    }
  }

  private void count(Client client, int change) {
    client.names += change;
    total += change;
  }

  /** Notes a sample, so that {@link #add} can return it. */
  synchronized void connected(String endpointId, FlowSample sample, long nowMillis) {
    Client client = clients.get(endpointId);
    Site site = client == null ? null : client.sites.get(sample.destination());
    if (client != null && site != null && sample.denied() == null) {
      client.sites.putLast(sample.destination(), site);
      site.samples().putLast(sample, nowMillis + RECENT_MILLIS);
    }
  }

  /** The names that an endpoint has resolved to this address, the most recent last. */
  synchronized List<String> namesOf(String endpointId, InetAddress address) {
    Client client = clients.get(endpointId);
    Site site = client == null ? null : client.sites.get(address);
    return site == null ? List.of() : List.copyOf(site.names().keySet());
  }

  synchronized void forget(String endpointId) {
    Client client = clients.remove(endpointId);
    total -= client == null ? 0 : client.names;
  }
}
