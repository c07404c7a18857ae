package io.weft.overlay.agent.endpoints;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.Network;
import io.weft.overlay.request.Reply;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * One controller's changes to this host's gateways. It allows one pending change per network,
 * records refusals, and decides when the controller runs its next pass.
 */
public final class GatewayChanges {
  private static final long RETRY_MILLIS = 5_000;

  private final HostContext context;
  private final EndpointController local;
  private final Set<String> pendingIds = new TreeSet<>();
  private final Map<String, String> failuresByName = new TreeMap<>();
  private long dueNanos = Long.MAX_VALUE;

  public GatewayChanges(HostContext context, EndpointController local) {
    this.context = context;
    this.local = local;
  }

  public long dueNanos() {
    return dueNanos;
  }

  public void scheduleNow() {
    dueNanos = context.now();
  }

  /** Passes repeat while a gateway is wanted, because a host loses its gateway with its lease. */
  public void scheduleNext(boolean wanted) {
    dueNanos = wanted || !pendingIds.isEmpty() ? context.inMillis(RETRY_MILLIS) : Long.MAX_VALUE;
  }

  public GatewayRole role(Network network) {
    return local
        .of(Owner.gateway(network.id()))
        .map(e -> e.record().gateway())
        .orElse(GatewayRole.UNUSED);
  }

  /** Requests a change, unless one is pending for the network. A refusal schedules a pass. */
  public void request(Network network, UnaryOperator<GatewayRole> change) {
    if (!pendingIds.add(network.id())) {
      return;
    }
    String id = "%016x%016x".formatted(context.random.nextLong(), context.random.nextLong());
    local.handle(
        new EndpointRequest.SetGateway(
            id,
            network,
            change,
            Reply.of(
                _ -> {
                  pendingIds.remove(network.id());
                  clearFailure(network);
                },
                refusal -> {
                  pendingIds.remove(network.id());
                  failuresByName.put(network.name(), refusal.message());
                  dueNanos = context.inMillis(RETRY_MILLIS);
                })));
  }

  void clearFailure(Network network) {
    failuresByName.remove(network.name());
  }

  public void retainFailures(Set<String> networkNames) {
    failuresByName.keySet().retainAll(networkNames);
  }

  /** Passes each network's name and the reason why its last change was refused. */
  public void forEachFailure(BiConsumer<String, String> action) {
    failuresByName.forEach(action);
  }
}
