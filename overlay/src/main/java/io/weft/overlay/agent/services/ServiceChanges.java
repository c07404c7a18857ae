package io.weft.overlay.agent.services;

import io.weft.overlay.agent.plan.PlanController;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.planner.NetworkEndpoints;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.service.Selections;
import io.weft.security.identity.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a new plan affects the services. A rekey, a join or a remote endpoint that no
 * service selects does not, and so visits no backends.
 */
final class ServiceChanges {
  private final ClusterContext cluster;
  private final EndpointController local;
  private final PlanController plans;
  private final Selections selections;
  private ClusterEndpoints endpoints = ClusterEndpoints.NONE;
  private List<NetworkEndpoints> networks = List.of();

  /** The inputs of which any change counts. */
  private List<Object> settings = List.of();

  private boolean affected;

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

  /** Returns whether anything that the services depend on has changed since the last call. */
  boolean take() {
    if (selections.all().isEmpty()) {
      // Without services nobody calls again, and old snapshots would only hold memory.
      endpoints = ClusterEndpoints.NONE;
      networks = List.of();
      settings = List.of();
      return true;
    }
    List<Object> now =
        List.of(
            local.published(),
            cluster.directory().ownLabels(),
            cluster.replica().policies(),
            cluster.replica().view().featureLevel(),
            plans.unreachablePeers(),
            plans.networks().stream().map(n -> List.of(n.id(), n.known(), n.local())).toList());
    ClusterEndpoints known = cluster.directory().endpoints().known();
    affected |= !now.equals(settings);
    if (!affected) {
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
    settings = now;
    endpoints = known;
    networks = plans.networks();
    boolean result = affected;
    affected = false;
    return result;
  }

  private void endpointChanged(EndpointRecord endpoint) {
    affected |= selections.selects(endpoint);
  }

  /** Gateways count too, as the return paths of services that preserve the client's address. */
  private void holderChanged(@Nullable PlacedEndpoint holder) {
    affected |=
        holder != null
            && (holder.endpoint().gateway() != null || selections.selects(holder.endpoint()));
  }
}
