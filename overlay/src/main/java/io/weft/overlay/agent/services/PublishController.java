package io.weft.overlay.agent.services;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.endpoints.GatewayChanges;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.registry.Network;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Keeps a gateway on each network with a published port, so that backends can reply to this host.
 */
public final class PublishController implements Controller {
  private final HostContext context;
  private final RegistryReplica replica;
  private final GatewayChanges gateways;

  public PublishController(ClusterContext cluster, EndpointController local) {
    context = cluster.context();
    replica = cluster.replica();
    gateways = new GatewayChanges(context, local);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        Signal.RegistryUpdated.class,
        signal -> {
          if (ServiceController.changesServices(signal.update())) {
            gateways.scheduleNow();
            context.endpointsChanged(); // policy depends on the published ports
          }
        });
  }

  @Override
  public void start() {
    gateways.scheduleNow();
  }

  @Override
  public void runDue() {
    if (gateways.dueNanos() > context.now()) {
      return;
    }
    Set<String> wanted = new TreeSet<>();
    replica.view().services().stream()
        .filter(s -> s.isBalanced() && s.balancing().publishes())
        .forEach(s -> wanted.add(s.network()));
    gateways.scheduleNext(!wanted.isEmpty());
    replica
        .view()
        .grant(context.self)
        .ifPresent(own -> wanted.removeIf(name -> !own.scope().allowsNetwork(name)));
    gateways.retainFailures(wanted);
    for (Network network : replica.view().networks()) {
      boolean publish = wanted.contains(network.name());
      if (gateways.role(network).publishes() != publish) {
        gateways.request(network, role -> role.publishing(publish));
      }
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return gateways.dueNanos();
  }

  @Override
  public void problems(Consumer<Problem> report) {
    gateways.forEachFailure((network, cause) ->
        report.accept(
            Problem.warn(
                "service-not-published",
                "this host cannot publish the ports of network '" + network + "': " + cause,
                "remove the cause; the agent keeps retrying")));
  }
}
