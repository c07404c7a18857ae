package io.weft.overlay.effect;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the selected endpoints that get no certificate, because of the host that runs them. */
final class IdentityHosts {
  private final Map<String, WorkloadIdentity> stored;
  private final SortedMap<String, Host> byId = new TreeMap<>();
  private final Map<String, Host> byName = new TreeMap<>();
  private final Map<EndpointRecord, Host> byEndpoint = new LinkedHashMap<>();

  IdentityHosts(Surroundings cluster) {
    stored = cluster.identities();
    for (Host host : cluster.hosts()) {
      if (host.state() == HostState.ACTIVE) {
        byId.put(host.id().hex(), host);
        byName.put(host.name(), host);
        cluster.endpoints().of(host.id()).values().forEach(e -> byEndpoint.put(e, host));
      }
    }
  }

  Optional<String> warning(WorkloadIdentity declared, List<EndpointRecord> selected) {
    WorkloadIdentity identity = pinned(declared);
    List<String> excluded = new ArrayList<>();
    for (EndpointRecord endpoint : selected) {
      Host host = byEndpoint.get(endpoint);
      if (host != null && !identity.permits(host)) {
        excluded.add(endpoint.name() + " on " + host.name());
      }
    }
    return excluded.stream()
        .min(Comparator.naturalOrder())
        .map(first ->
            excluded.size() == 1
                ? first + " gets no certificate, because the identity does not name its host"
                : "%s and %d more get no certificate, because the identity does not name their hosts"
                    .formatted(first, excluded.size() - 1));
  }

  /** Pins the names as the registry would. It refuses a name that is unknown or ambiguous. */
  private WorkloadIdentity pinned(WorkloadIdentity identity) {
    WorkloadIdentity old = stored.get(identity.name());
    SortedMap<String, NodeId> pins = new TreeMap<>();
    for (String name : identity.hosts()) {
      Optional.ofNullable(old == null ? null : old.pins().get(name))
          .map(id -> byId.get(id.hex()))
          .or(() -> Optional.ofNullable(byName.get(name)))
          .or(() -> byId.subMap(name, name + Character.MAX_VALUE).values().stream().findFirst())
          .ifPresent(host -> pins.put(name, host.id()));
    }
    return identity.withPins(pins);
  }
}
