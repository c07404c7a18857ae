package io.weft.overlay.agent.services;

import io.weft.overlay.agent.plan.PlanController;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.planner.NetworkEndpoints;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.service.Selections;
import io.weft.overlay.service.Selections.Selection;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which services must be planned again. A change of an endpoint affects only the services
 * that select it; a rekey or a join affects none.
 */
final class ServiceChanges {
  private final ClusterContext cluster;
  private final EndpointController local;
  private final PlanController plans;
  private final Selections selections;
  private ClusterEndpoints endpoints = ClusterEndpoints.NONE;
  private List<NetworkEndpoints> networks = List.of();

  /** The inputs that all services depend on. */
  private List<Object> settings = List.of();

  /** This host's endpoints, which are clients even if no service selects them. */
  private List<Object> clients = List.of();

  private PolicyIndex policies = PolicyIndex.EMPTY;
  private Set<String> dirty = new TreeSet<>();
  private boolean everything;
  private boolean localChanged;
  private boolean gatewayChanged;

  ServiceChanges(
      ClusterContext cluster,
      EndpointController local,
      PlanController plans,
      Selections selections) {
    this.cluster = cluster;
    this.local = local;
    this.plans = plans;
    this.selections = selections;
  }

  void memberChanged(NodeId host) {
    endpoints.of(host).values().forEach(this::endpointChanged);
  }

  void allChanged() {
    everything = true;
  }

  void localHealthChanged(EndpointRecord backend) {
    localChanged = true;
    endpointChanged(backend);
  }

  /** Marks a remote backend as changed. An unknown one counts as changed when it arrives. */
  void remoteHealthChanged(NodeId host, String endpointId) {
    EndpointRecord backend = endpoints.of(host).get(endpointId);
    if (backend != null) {
      endpointChanged(backend);
    }
  }

  /** Compares the inputs with those of the last call, and returns whether a new plan is needed. */
  boolean update(ClusterEndpoints known) {
    if (selections.all().isEmpty()) {
      // Without services nobody calls again, and old snapshots would only hold memory.
      endpoints = ClusterEndpoints.NONE;
      networks = List.of();
      policies = PolicyIndex.EMPTY;
      settings = List.of();
      clients = List.of();
      everything = true;
      return true;
    }
    List<Object> now =
        List.of(
            cluster.directory().ownLabels(),
            plans.unreachablePeers(),
            plans.networks().stream().map(n -> List.of(n.id(), n.known())).toList());
    List<Object> own =
        List.of(local.published(), plans.networks().stream().map(NetworkEndpoints::local).toList());
    localChanged |= !own.equals(clients);
    everything |= !now.equals(settings);
    if (!everything) {
      known.diff(endpoints, (_, e) -> endpointChanged(e), (_, e) -> endpointChanged(e));
      for (int i = 0; i < networks.size(); i++) {
        plans
            .networks()
            .get(i)
            .holders()
            .diff(
                networks.get(i).holders(),
                (_, old, holder) -> {
                  holderChanged(old);
                  holderChanged(holder);
                });
      }
    }
    if (!policies.equals(cluster.replica().policies())) {
      policies = cluster.replica().policies();
      // Only a published port checks its clients against policy.
      selections.all().stream()
          .map(Selection::service)
          .filter(service -> service.balancing().publishes())
          .forEach(service -> dirty.add(service.name()));
    }
    settings = now;
    endpoints = known;
    networks = plans.networks();
    clients = own;
    return affectsChecks() || gatewayChanged || !dirty.isEmpty();
  }

  boolean affectsAll() {
    return everything;
  }

  /** Whether this host may have to start or stop health checks. */
  boolean affectsChecks() {
    return everything || localChanged;
  }

  /** Returns the names of the affected services, and forgets all changes. */
  Set<String> take() {
    Set<String> taken = dirty;
    if (everything) {
      selections.all().forEach(selection -> taken.add(selection.service().name()));
    }
    dirty = new TreeSet<>();
    everything = false;
    localChanged = false;
    gatewayChanged = false;
    return taken;
  }

  private void endpointChanged(EndpointRecord endpoint) {
    for (Selection selection : selections.all()) {
      if (selection.selects(endpoint)) {
        dirty.add(selection.service().name());
      }
    }
  }

  /**
   * Records a change of an address's holder. Gateways count too, as the return paths of services
   * that preserve the client's address.
   */
  private void holderChanged(@Nullable PlacedEndpoint holder) {
    if (holder != null) {
      gatewayChanged |= holder.endpoint().gateway() != null;
      endpointChanged(holder.endpoint());
    }
  }
}
