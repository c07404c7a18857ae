package io.weft.overlay.dns;

import io.weft.overlay.records.EndpointRecord;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable index of endpoints by name and address. It is sharded so that a change to one
 * endpoint reindexes only a fraction of the others.
 */
final class EndpointIndex {
  private static final int SHARDS = 16;
  private static final int SHORT_ID_DIGITS = 12;

  private final List<Shard> shards = new ArrayList<>(SHARDS);

  EndpointIndex(List<EndpointRecord> endpoints, @Nullable EndpointIndex previous) {
    List<List<EndpointRecord>> parts = new ArrayList<>(SHARDS);
    for (int i = 0; i < SHARDS; i++) {
      parts.add(new ArrayList<>());
    }
    for (EndpointRecord endpoint : endpoints) {
      parts.get(Math.floorMod(endpoint.id().hashCode(), SHARDS)).add(endpoint);
    }
    for (int i = 0; i < SHARDS; i++) {
      Shard old = previous == null ? null : previous.shards.get(i);
      shards.add(old != null && old.endpoints.equals(parts.get(i)) ? old : new Shard(parts.get(i)));
    }
  }

  /** A name that tells replicas apart. It is indexed only for endpoints with SRV records. */
  static String shortId(EndpointRecord endpoint) {
    return endpoint.id().substring(0, Math.min(SHORT_ID_DIGITS, endpoint.id().length()));
  }

  List<EndpointRecord> named(String name) {
    List<EndpointRecord> found = new ArrayList<>();
    for (Shard shard : shards) {
      List<EndpointRecord> matches = shard.byName.get(name);
      if (matches != null) {
        found.addAll(matches);
      }
    }
    return found;
  }

  boolean hasNamesBelow(String name) {
    return shards.stream().anyMatch(shard -> shard.parents.contains(name));
  }

  Optional<EndpointRecord> at(InetAddress address) {
    return shards.stream()
        .flatMap(shard -> Stream.ofNullable(shard.byAddress.get(address)))
        .findFirst();
  }

  private static final class Shard {
    final List<EndpointRecord> endpoints;
    final Map<String, List<EndpointRecord>> byName = new LinkedHashMap<>();
    final Map<InetAddress, EndpointRecord> byAddress = new LinkedHashMap<>();
    final Set<String> parents = new LinkedHashSet<>();

    Shard(List<EndpointRecord> endpoints) {
      this.endpoints = endpoints;
      for (EndpointRecord endpoint : endpoints) {
        add(endpoint.name(), endpoint);
        endpoint.aliases().forEach(alias -> add(alias, endpoint));
        if (!endpoint.ports().isEmpty()) {
          add(shortId(endpoint), endpoint);
        }
        endpoint.ips().forEach(address -> byAddress.put(address, endpoint));
      }
      byName.replaceAll((name, matches) -> List.copyOf(matches));
    }

    private void add(String text, EndpointRecord endpoint) {
      String name = DomainNames.normalize(text);
      if (name.isEmpty()) {
        return;
      }
      List<EndpointRecord> matches = byName.computeIfAbsent(name, _ -> new ArrayList<>(1));
      if (matches.isEmpty() || !matches.getLast().equals(endpoint)) {
        matches.add(endpoint);
      }
      for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
        parents.add(name.substring(dot + 1));
      }
    }
  }
}
