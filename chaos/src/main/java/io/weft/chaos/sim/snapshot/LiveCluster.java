package io.weft.chaos.sim.snapshot;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.RttView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.TopologyView;
import io.weft.node.api.view.TunnelView;
import io.weft.node.api.view.VotersView;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * One agent's view of its cluster. Hosts are named by ID.
 *
 * @param self that agent's host
 * @param rttMillis between two hosts, if known
 */
record LiveCluster(
    String name,
    String self,
    int featureLevel,
    TopologyView topology,
    VotersView voters,
    List<TunnelView> tunnels,
    List<NetworkView> networks,
    List<EndpointView> endpoints,
    List<ServiceView> services,
    BiFunction<String, String, OptionalDouble> rttMillis) {

  /** Reads only the agent's own replica, so it needs no quorum. */
  static LiveCluster read(ApiClient client) {
    ApiClient agent = client.local();
    StatusView status = agent.status();
    return new LiveCluster(
        status.cluster(),
        status.node(),
        status.featureLevel(),
        agent.get("/v1/topology", TopologyView.class),
        agent.voters(),
        agent.tunnels().tunnels(),
        agent.networks().networks(),
        agent.endpoints().endpoints(),
        agent.services().services(),
        (a, b) ->
            found(() -> agent.rtt(a, b)).stream().mapToDouble(RttView::rttMillis).findFirst());
  }

  private static <T> Optional<T> found(Supplier<T> request) {
    try {
      return Optional.of(request.get());
    } catch (ApiException e) {
      if (e.kind() != ErrorKind.NOT_FOUND_OR_FALSE) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
