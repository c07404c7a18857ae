package io.weft.overlay.planner;

import io.weft.collect.PersistentMap;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.scope.WorkerScope;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.FrameScope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Restricts the workers' tunnels, recomputing only the scopes whose inputs have changed. */
final class FrameScopes {
  private record Inputs(
      WorkerScope scope, PersistentMap<String, EndpointRecord> endpoints, Set<String> networkIds) {}

  private record Planned(Inputs inputs, FrameScope frames) {}

  private Map<NodeId, Planned> planned = Map.of();

  List<DesiredTunnel> tunnels(
      HostPlan hosts, ClusterEndpoints endpoints, Set<String> localNetworks) {
    Map<NodeId, Planned> before = planned;
    planned = new LinkedHashMap<>();
    TunnelPlan plan = hosts.tunnels();
    if (plan.workers().isEmpty()) {
      return plan.openOrPlaceholder(hosts.input());
    }
    Set<String> networkIds = new TreeSet<>(localNetworks);
    List<DesiredTunnel> tunnels = new ArrayList<>();
    for (DesiredTunnel tunnel : plan.open()) {
      PlannedPeer worker = plan.workers().get(tunnel.peer());
      if (worker == null) {
        tunnels.add(tunnel);
        continue;
      }
      Inputs inputs =
          new Inputs(Objects.requireNonNull(worker.scope()), endpoints.of(worker.id()), networkIds);
      Planned entry = before.get(worker.id());
      if (entry == null || !entry.inputs().equals(inputs)) {
        entry = new Planned(inputs, inputs.scope().frames(inputs.endpoints().values(), networkIds));
      }
      planned.put(worker.id(), entry);
      tunnels.add(tunnel.withScope(entry.frames()));
    }
    return tunnels;
  }
}
