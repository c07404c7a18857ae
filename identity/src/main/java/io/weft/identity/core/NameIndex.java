package io.weft.identity.core;

import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds a certificate's {@link DnsNames} without visiting every service. A service matters only if
 * it has a container's name, or selects by the identity's labels.
 */
final class NameIndex {
  static final NameIndex EMPTY = new NameIndex(List.of());

  private static final Object NO_LABEL = new Object();

  private final List<Service> services;

  /** By name, and by the selector's first label. */
  private final Map<Object, List<Service>> byNameOrLabel = new HashMap<>();

  NameIndex(List<Service> services) {
    this.services = services;
    for (Service service : services) {
      put(service.name(), service);
      if (service.isBalanced()) {
        var labels = service.balancing().selector().labels();
        put(labels.isEmpty() ? NO_LABEL : labels.firstEntry(), service);
      }
    }
  }

  private void put(Object key, Service service) {
    byNameOrLabel.computeIfAbsent(key, _ -> new ArrayList<>()).add(service);
  }

  /** An index of these services, which is this one unless they have changed. */
  NameIndex updated(List<Service> current) {
    return services.equals(current) ? this : new NameIndex(current);
  }

  /** The names of a host's certificate, given its containers' names in order of priority. */
  DnsNames names(
      RegistryView registry, WorkloadIdentity identity, NodeId host, List<String> ofContainers) {
    List<String> names = ofContainers.stream().map(n -> n.toLowerCase(Locale.ROOT)).toList();
    return new DnsNames(
        identity,
        names.stream().flatMap(n -> Stream.ofNullable(registry.identities().get(n))).toList(),
        Stream.of(names, identity.selector().labels().entrySet(), List.of(NO_LABEL))
            .flatMap(Collection::stream)
            .flatMap(key -> byNameOrLabel.getOrDefault(key, List.of()).stream())
            .distinct()
            .sorted(Comparator.comparing(Service::name))
            .toList(),
        registry.grant(host).orElseThrow(),
        ofContainers);
  }
}
