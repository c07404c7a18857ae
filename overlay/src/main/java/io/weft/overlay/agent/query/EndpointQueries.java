package io.weft.overlay.agent.query;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.endpoints.DeclaredRouteController;
import io.weft.overlay.agent.endpoints.LocalEndpoints;
import io.weft.overlay.agent.endpoints.TemporaryNetworkController;
import io.weft.overlay.agent.plan.PlanController;
import io.weft.overlay.agent.scopes.ScopeController;
import io.weft.overlay.endpoint.LifecycleView;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Approval;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Local and remote endpoints, and the routes that they advertise. */
public interface EndpointQueries extends ClusterQueries {
  /** This host's published endpoints. */
  default List<LocalEndpoint> localEndpoints() {
    return source().get(LocalEndpoints.class).lifecycle().all();
  }

  /** This host's published endpoints, as the cluster sees them. */
  default List<EndpointRecord> ownRecords() {
    return List.copyOf(source().get(LocalEndpoints.class).lifecycle().records().values());
  }

  /** This host's endpoints in every stage, published or not. */
  default List<LocalEndpoint> allocations() {
    return lifecycle().known();
  }

  /**
   * The endpoints of this host and of live members. One that is missing here may still be running:
   * to decide whether something is unused, read {@link #lastKnownEndpoints}.
   */
  default SortedMap<NodeId, List<EndpointRecord>> liveEndpoints() {
    return asLists(liveEndpointSnapshot());
  }

  /** The live endpoints as a snapshot, which costs no copy. */
  default ClusterEndpoints liveEndpointSnapshot() {
    return withOwn(source().cluster.directory().endpoints().live());
  }

  /**
   * The live endpoints and those of failed members, whose kernels may still forward (INV-NET-4).
   */
  default SortedMap<NodeId, List<EndpointRecord>> lastKnownEndpoints() {
    return asLists(lastKnownEndpointSnapshot());
  }

  default ClusterEndpoints lastKnownEndpointSnapshot() {
    return withOwn(source().cluster.directory().endpoints().known());
  }

  private ClusterEndpoints withOwn(ClusterEndpoints remote) {
    return remote.with(
        source().context.self, source().get(LocalEndpoints.class).lifecycle().records());
  }

  private SortedMap<NodeId, List<EndpointRecord>> asLists(ClusterEndpoints endpoints) {
    TreeMap<NodeId, List<EndpointRecord>> all = new TreeMap<>();
    all.put(source().context.self, List.of());
    endpoints.byHost().forEach((host, own) -> all.put(host, List.copyOf(own.values())));
    return all;
  }

  default Set<IpPrefix> routedSubnets(int vni) {
    return source().get(PlanController.class).routedSubnets(vni);
  }

  default LifecycleView lifecycle() {
    return source().get(LocalEndpoints.class).lifecycle();
  }

  /**
   * A host's endpoints as it claims them, including those outside its scope. For diagnostics only.
   */
  default Map<String, EndpointRecord> claimedEndpoints(NodeId host) {
    return source().get(ScopeController.class).claimed(host);
  }

  default List<Approval> pendingApprovals(NodeId host) {
    return source().get(ScopeController.class).pending(host);
  }

  default List<DeclaredRoute> ownDeclaredRoutes() {
    return source().get(DeclaredRouteController.class).own();
  }

  default boolean temporaryNetworkInUse(String network) {
    return source().get(TemporaryNetworkController.class).inUse(network);
  }
}
