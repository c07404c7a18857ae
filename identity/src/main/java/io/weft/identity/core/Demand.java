package io.weft.identity.core;

import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What this host's endpoints are entitled to (INV-ID-1). It depends only on each endpoint's own
 * record, never on its address or namespace, which another container may have had.
 *
 * @param permitted the identities that name this host
 * @param endpoints those on networks that have an identity
 */
record Demand(SortedMap<String, Need> permitted, List<Claim> endpoints) {
  /**
   * One identity that this host may hold.
   *
   * @param used whether it has files or selects an endpoint
   * @param dns what to request, and what the certificate must then have
   */
  record Need(WorkloadIdentity identity, boolean used, DnsNames dns) {}

  /**
   * One endpoint.
   *
   * @param identities those that select it and name this host
   * @param withheld those that select it, but do not name this host
   */
  record Claim(LocalEndpoint endpoint, List<String> identities, List<String> withheld) {
    /**
     * Whether its runtime has yet to supply its labels. Docker starts containers before its API
     * does, and names them together with their labels.
     */
    boolean awaitsLabels() {
      EndpointRecord record = endpoint.record();
      return record.labels().containsKey(PolicyLabels.UNKNOWN)
          || (endpoint.owner().isEngine()
              && record.name().equals(Metadata.anonymous(record.id()).name()));
    }

    /** The message if it has no identity. */
    String reason() {
      if (awaitsLabels()) {
        return "the runtime has not supplied this container's labels yet; try again";
      }
      return withheld.isEmpty()
          ? "no identity selects this container's labels; see 'weft identity ls'"
          : "identity %s does not name this host; add it with 'weft identity create --replace'"
              .formatted(withheld.getFirst());
    }
  }

  static Demand of(
      RegistryView registry, NodeId self, List<Service> services, Collection<LocalEndpoint> local) {
    Map<String, Map<Map.Entry<String, String>, List<WorkloadIdentity>>> byNetwork = new TreeMap<>();
    Map<String, List<String>> namesByIdentity = new TreeMap<>();
    for (WorkloadIdentity identity : registry.identities().values()) {
      byNetwork
          .computeIfAbsent(identity.network(), _ -> new HashMap<>())
          .computeIfAbsent(identity.selector().labels().firstEntry(), _ -> new ArrayList<>())
          .add(identity);
      if (identity.permits(registry, self)) {
        namesByIdentity.put(identity.name(), new ArrayList<>());
      }
    }
    List<Claim> claims = new ArrayList<>();
    for (LocalEndpoint endpoint : local) {
      // By ID, since a new network may have the name of the endpoint's.
      String network =
          registry.networkById(endpoint.record().networkId()).map(n -> n.name()).orElse("");
      var candidates = byNetwork.get(network);
      if (candidates != null
          && !endpoint.netns().isEmpty()
          && endpoint.record().gateway() == null) {
        List<String> selecting = selecting(candidates, network, endpoint.record().labels());
        List<String> entitled = selecting.stream().filter(namesByIdentity::containsKey).toList();
        entitled.forEach(
            name -> Objects.requireNonNull(namesByIdentity.get(name)).addAll(namesOf(endpoint)));
        claims.add(
            new Claim(
                endpoint,
                entitled,
                selecting.stream().filter(name -> !entitled.contains(name)).toList()));
      }
    }
    NameIndex index = new NameIndex(services);
    SortedMap<String, Need> permitted = new TreeMap<>();
    namesByIdentity.forEach((name, ofContainers) -> {
      WorkloadIdentity identity = Objects.requireNonNull(registry.identities().get(name));
      boolean used = identity.files() != null || !ofContainers.isEmpty();
      DnsNames dns =
          (used ? index : NameIndex.EMPTY)
              .names(registry, identity, self, DnsNames.byPriority(ofContainers));
      permitted.put(name, new Need(identity, used, dns));
    });
    return new Demand(permitted, claims);
  }

  /** Whether a key can stay in use. Containers that an earlier selector matched still have it. */
  boolean continues(Demand before, String identity) {
    Need now = permitted.get(identity);
    Need then = before.permitted.get(identity);
    return now != null
        && then != null
        && now.identity.network().equals(then.identity.network())
        && now.identity.selector().equals(then.identity.selector());
  }

  /** The candidates are keyed by their selector's first label, or by null if it has none. */
  private static List<String> selecting(
      Map<Map.Entry<String, String>, List<WorkloadIdentity>> candidates,
      String network,
      Map<String, String> labels) {
    return Stream.concat(
            candidates.getOrDefault(null, List.of()).stream(),
            labels.entrySet().stream()
                .flatMap(label -> candidates.getOrDefault(label, List.of()).stream()))
        .filter(identity -> identity.selects(network, labels))
        .map(WorkloadIdentity::name)
        .sorted()
        .toList();
  }

  private static List<String> namesOf(LocalEndpoint endpoint) {
    return Stream.concat(Stream.of(endpoint.record().name()), endpoint.record().aliases().stream())
        .toList();
  }
}
