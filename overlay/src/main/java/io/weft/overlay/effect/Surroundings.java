package io.weft.overlay.effect;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimap;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An immutable copy of what a write meets, cheap enough to take on the control thread.
 *
 * @param complete false while the records of some host have not arrived
 */
public record Surroundings(
    List<Network> networks,
    List<Service> services,
    Collection<DnsRecordSet> dns,
    Map<String, WorkloadIdentity> identities,
    List<Host> hosts,
    ClusterEndpoints endpoints,
    boolean complete) {
  public static Surroundings of(
      RegistryView registry, ClusterEndpoints endpoints, boolean complete) {
    return new Surroundings(
        registry.networks(),
        registry.services(),
        registry.dnsRecords().values(),
        registry.identities(),
        registry.hosts(),
        endpoints,
        complete);
  }

  /** The endpoints by the name of their network. */
  Multimap<String, EndpointRecord> endpointsByNetwork() {
    Map<String, Network> byId = Maps.uniqueIndex(networks, Network::id);
    Multimap<String, EndpointRecord> found = LinkedListMultimap.create();
    for (var ofHost : endpoints.byHost().values()) {
      for (EndpointRecord endpoint : ofHost.values()) {
        Optional.ofNullable(byId.get(endpoint.networkId()))
            .ifPresent(network -> found.put(network.name(), endpoint));
      }
    }
    return found;
  }
}
