package io.weft.overlay.service;

import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The endpoints that each service selects. Services with equal selectors share the work. */
public final class Selections {
  private record Key(String networkId, LabelSelector selector) {
    boolean matches(EndpointRecord endpoint) {
      return endpoint.networkId().equals(networkId) && selector.matches(endpoint.labels());
    }
  }

  /** A service and a live view of its endpoints, in the order of their IDs. */
  public record Selection(Service service, Network network, Collection<PlacedEndpoint> endpoints) {
    public boolean selects(EndpointRecord endpoint) {
      return new Key(network.id(), service.balancing().selector()).matches(endpoint);
    }
  }

  private final Map<String, Selection> byService = new TreeMap<>();
  private Map<Key, SortedMap<String, PlacedEndpoint>> groups = new LinkedHashMap<>();
  private ClusterEndpoints endpoints = ClusterEndpoints.NONE;

  /** Reads the load-balanced services. */
  public void update(RegistryView registry) {
    Map<Key, SortedMap<String, PlacedEndpoint>> next = new LinkedHashMap<>();
    byService.clear();
    for (Service service : registry.services()) {
      if (service.isBalanced()) {
        Network network = registry.network(service.network()).orElseThrow();
        var group =
            next.computeIfAbsent(
                new Key(network.id(), service.balancing().selector()),
                key -> groups.computeIfAbsent(key, this::select));
        byService.put(service.name(), new Selection(service, network, group.values()));
      }
    }
    groups = next;
  }

  /** Applies the endpoints that have changed. */
  public void update(ClusterEndpoints now) {
    groups.forEach((key, group) -> apply(key, group, endpoints, now));
    endpoints = now;
  }

  private SortedMap<String, PlacedEndpoint> select(Key key) {
    SortedMap<String, PlacedEndpoint> group = new TreeMap<>();
    apply(key, group, ClusterEndpoints.NONE, endpoints);
    return group;
  }

  private static void apply(
      Key key, Map<String, PlacedEndpoint> group, ClusterEndpoints before, ClusterEndpoints now) {
    now.diff(
        before,
        (host, endpoint) -> group.remove(endpoint.id() + host.hex()),
        (host, endpoint) -> {
          if (key.matches(endpoint)) {
            group.put(endpoint.id() + host.hex(), new PlacedEndpoint(host, endpoint));
          }
        });
  }

  public Collection<Selection> all() {
    return byService.values();
  }

  public Optional<Selection> of(String service) {
    return Optional.ofNullable(byService.get(service));
  }
}
