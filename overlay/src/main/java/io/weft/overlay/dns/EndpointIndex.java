package io.weft.overlay.dns;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.AddressOrder;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable index of one network's endpoints.
 *
 * @param parents the number of names below each domain
 */
record EndpointIndex(
    PersistentMap<String, PersistentMap<Key, EndpointRecord>> byName,
    PersistentMap<InetAddress, PersistentMap<Key, EndpointRecord>> byAddress,
    PersistentMap<String, Integer> parents) {
  static final EndpointIndex EMPTY =
      new EndpointIndex(
          PersistentMap.empty(),
          PersistentMap.empty(AddressOrder.BY_OCTETS),
          PersistentMap.empty());

  private static final int SHORT_ID_DIGITS = 12;

  /**
   * Identifies an endpoint. It includes the host, since endpoint IDs are unique only within one.
   */
  record Key(String id, NodeId host) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int order = id.compareTo(other.id);
      return order != 0 ? order : host.compareTo(other.host);
    }
  }

  /** A name that tells replicas apart. It is indexed only for endpoints with SRV records. */
  static String shortId(EndpointRecord endpoint) {
    return endpoint.id().substring(0, Math.min(SHORT_ID_DIGITS, endpoint.id().length()));
  }

  List<EndpointRecord> named(String name) {
    var matches = byName.get(name);
    return matches == null ? List.of() : List.copyOf(matches.values());
  }

  /**
   * What a name means on the host {@code self}: its own endpoints if the name is host-local, else
   * those on the preferred hosts, else all. A label hides only its own endpoint from other hosts,
   * so no host can withdraw another's names. Only the {@link #readiness readiest} count.
   *
   * @param declared whether the network makes the name host-local
   * @param client the address of the container that asks, if it is known
   */
  List<EndpointRecord> visible(
      String name,
      @Nullable NodeId self,
      boolean declared,
      Set<NodeId> preferred,
      @Nullable InetAddress client) {
    var matches = byName.get(name);
    if (matches == null) {
      return List.of();
    }
    List<EndpointRecord> own = new ArrayList<>();
    List<EndpointRecord> nearby = new ArrayList<>();
    List<EndpointRecord> all = new ArrayList<>();
    boolean local = declared;
    for (var match : matches.entrySet()) {
      EndpointRecord endpoint = match.getValue();
      NodeId host = match.getKey().host();
      boolean labelled =
          WeftLabels.isHostLocal(endpoint.labels()) && !name.equals(shortId(endpoint));
      if (host.equals(self)) {
        own.add(endpoint);
        local |= labelled;
      }
      if (!labelled) {
        all.add(endpoint);
        if (preferred.contains(host)) {
          nearby.add(endpoint);
        }
      }
    }
    boolean peer = client != null && own.stream().anyMatch(e -> e.ips().contains(client));
    ToIntFunction<EndpointRecord> rank =
        e -> peer && e.ips().contains(client) ? 0 : readiness(e, peer);
    List<EndpointRecord> candidates = local ? own : all;
    int best = candidates.stream().mapToInt(rank).min().orElse(0);
    candidates.removeIf(e -> rank.applyAsInt(e) > best);
    nearby.removeIf(e -> rank.applyAsInt(e) > best);
    return local || nearby.isEmpty() ? candidates : nearby;
  }

  /**
   * Ranks the endpoints of a name: ready, then draining, which still serves, then the others. A
   * name thus never disappears, which would send its queries upstream.
   *
   * @param peer whether the client has the name too. Clustered replicas must find each other before
   *     they can pass a health check
   */
  private static int readiness(EndpointRecord endpoint, boolean peer) {
    if (WeftLabels.isDraining(endpoint.labels())) {
      return 1;
    }
    return peer || !endpoint.labels().containsKey(WeftLabels.STATE) ? 0 : 2;
  }

  Stream<EndpointRecord> all() {
    return byAddress.values().stream().flatMap(holders -> holders.values().stream());
  }

  boolean hasNamesBelow(String name) {
    return parents.containsKey(name);
  }

  Optional<EndpointRecord> at(InetAddress address) {
    return Optional.ofNullable(byAddress.get(address)).map(all -> all.values().iterator().next());
  }

  /** Adds or removes an endpoint. */
  EndpointIndex update(NodeId host, EndpointRecord endpoint, boolean added) {
    Key key = new Key(endpoint.id(), host);
    EndpointRecord value = added ? endpoint : null;
    var names = byName;
    var domains = parents;
    for (String name : namesOf(endpoint)) {
      names = put(names, name, key, value);
      for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
        String domain = name.substring(dot + 1);
        int count = domains.getOrDefault(domain, 0) + (added ? 1 : -1);
        domains = domains.with(domain, count == 0 ? null : count);
      }
    }
    var addresses = byAddress;
    for (InetAddress address : endpoint.ips()) {
      addresses = put(addresses, address, key, value);
    }
    return new EndpointIndex(names, addresses, domains);
  }

  private static List<String> namesOf(EndpointRecord endpoint) {
    List<String> names = new ArrayList<>(endpoint.aliases());
    names.add(endpoint.name());
    if (!endpoint.ports().isEmpty() || !PolicyLabels.namedPorts(endpoint.labels()).isEmpty()) {
      names.add(shortId(endpoint));
    }
    names.replaceAll(DomainNames::normalize);
    names.removeIf(String::isEmpty);
    return names;
  }

  private static <T> PersistentMap<T, PersistentMap<Key, EndpointRecord>> put(
      PersistentMap<T, PersistentMap<Key, EndpointRecord>> index,
      T term,
      Key key,
      @Nullable EndpointRecord endpoint) {
    var matches = index.getOrDefault(term, PersistentMap.empty()).with(key, endpoint);
    return index.with(term, matches.isEmpty() ? null : matches);
  }
}
