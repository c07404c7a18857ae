package io.weft.overlay.dns;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.AddressOrder;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

  /** A name's endpoints that are on the preferred hosts, or all if none is. */
  List<EndpointRecord> nearest(String name, Set<NodeId> preferred) {
    var matches = preferred.isEmpty() ? null : byName.get(name);
    List<EndpointRecord> nearby =
        matches == null
            ? List.of()
            : matches.entrySet().stream()
                .filter(e -> preferred.contains(e.getKey().host()))
                .map(Map.Entry::getValue)
                .toList();
    return nearby.isEmpty() ? named(name) : nearby;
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
