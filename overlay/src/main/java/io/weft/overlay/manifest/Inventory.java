package io.weft.overlay.manifest;

import io.weft.overlay.format.Resource;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.networks.TemporaryNetwork;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An immutable copy of what manifests can describe, cheap enough to take on the control thread.
 *
 * @param routes those in the registry
 * @param advertised those of {@code weft route advertise}, which only gossip carries
 */
public record Inventory(
    List<Network> networks,
    List<Service> services,
    PolicyIndex policies,
    Map<ResourceId, DeclaredRoute> routes,
    List<DeclaredRoute> advertised,
    Collection<DnsRecordSet> dns,
    List<WorkloadIdentity> identities,
    Map<ResourceId, String> owners) {
  /**
   * The resources of a saved registry. Its identities omit departed hosts, which no cluster has.
   */
  public static Inventory ofSaved(RegistryView registry) {
    return of(registry, List.of(), identity -> identity.withoutDeparted(registry));
  }

  public static Inventory of(RegistryView registry, Map<NodeId, List<EndpointRecord>> endpoints) {
    List<DeclaredRoute> advertised = new ArrayList<>();
    for (Host host : registry.hosts()) {
      for (EndpointRecord endpoint : endpoints.getOrDefault(host.id(), List.of())) {
        GatewayRole role = endpoint.gateway();
        if (role != null) {
          registry
              .networkById(endpoint.networkId())
              .ifPresent(network -> advertised.addAll(advertised(network, host, role)));
        }
      }
    }
    return of(registry, advertised, identity -> identity.declared(registry));
  }

  private static Inventory of(
      RegistryView registry,
      List<DeclaredRoute> advertised,
      UnaryOperator<WorkloadIdentity> declaration) {
    return new Inventory(
        registry.networks(),
        registry.services(),
        registry.policyIndex(),
        registry.routes(),
        advertised,
        registry.dnsRecords().values(),
        registry.identities().values().stream().map(declaration).toList(),
        registry.owners());
  }

  private static List<DeclaredRoute> advertised(Network network, Host host, GatewayRole role) {
    return role.routes().stream()
        .filter(route -> !route.isDeclared())
        .map(route ->
            new DeclaredRoute(
                network.name(), route.subnet(), host.name(), route.metric(), route.masquerade()))
        .toList();
  }

  /** All resources by ID. This decodes every policy. */
  public SortedMap<ResourceId, Resource> resources() {
    SortedMap<ResourceId, Resource> all = new TreeMap<>();
    Consumer<Resource> add = resource -> all.put(resource.id(), resource);
    networks.stream().map(Resource.OfNetwork::of).forEach(add);
    services.stream().map(Resource.OfService::of).forEach(add);
    policies.all().map(Resource.OfPolicy::new).forEach(add);
    Stream.concat(advertised.stream(), routes.values().stream())
        .map(Resource.OfRoute::new)
        .forEach(add);
    dns.stream().map(Resource.OfDns::new).forEach(add);
    identities.forEach(identity -> add.accept(new Resource.OfIdentity(identity)));
    return all;
  }

  /**
   * The resources to export, without those that labels, Kubernetes and {@code weft verify}
   * maintain.
   */
  public List<Resource> exported() {
    return resources().values().stream().filter(resource -> !isDerived(resource)).toList();
  }

  /**
   * The resources that no manifest would prune, on the networks where this owner has or declares a
   * resource.
   */
  public List<ResourceId> unmanaged(Collection<Resource> manifest, String owner) {
    List<Resource> all = exported();
    Set<String> managed =
        Stream.concat(manifest.stream(), all.stream().filter(r -> owner.equals(owners.get(r.id()))))
            .map(Resource::network)
            .collect(Collectors.toSet());
    return all.stream()
        .filter(r -> managed.contains(r.network()))
        .map(Resource::id)
        .filter(id -> !owners.containsKey(id))
        .toList();
  }

  boolean isDerived(Resource resource) {
    return TemporaryNetwork.matches(resource.network())
        || ResourceId.LABELS.equals(owners.get(resource.id()))
        || (resource instanceof Resource.OfPolicy(Policy policy)
            && policy.name().startsWith(Policy.KUBERNETES_PREFIX)
            && !owners.containsKey(resource.id()));
  }
}
