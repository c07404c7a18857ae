package io.weft.overlay.agent.services;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.RegistryReplica;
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
import java.util.function.Consumer;

/**
 * Keeps a gateway on each network with a published port, so that backends can reply to this host.
 */
public final class PublishController implements Controller {
  private static final long RETRY_MILLIS = 5_000;

  private final HostContext context;
  private final RegistryReplica replica;
  private final EndpointController local;
  private final Set<String> pending = new TreeSet<>();
  private final Map<String, String> failures = new TreeMap<>();
  private long dueNanos = Long.MAX_VALUE;

  public PublishController(ClusterContext cluster, EndpointController local) {
    context = cluster.context();
    replica = cluster.replica();
    this.local = local;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        Signal.RegistryUpdated.class,
        signal -> {
          if (ServiceController.changesServices(signal.update())) {
            dueNanos = context.now();
            context.endpointsChanged(); // policy depends on the published ports
          }
        });
  }

  @Override
  public void start() {
    dueNanos = context.now();
  }

  @Override
  public void runDue() {
    if (dueNanos > context.now()) {
      return;
    }
    Set<String> wanted = new TreeSet<>();
    replica.view().services().stream()
        .filter(s -> s.isBalanced() && s.balancing().publishes())
        .forEach(s -> wanted.add(s.network()));
    dueNanos =
        wanted.isEmpty() && pending.isEmpty() ? Long.MAX_VALUE : context.inMillis(RETRY_MILLIS);
    replica
        .view()
        .grant(context.self)
        .ifPresent(own -> wanted.removeIf(name -> !own.scope().allowsNetwork(name)));
    failures.keySet().retainAll(wanted);
    for (Network network : replica.view().networks()) {
      boolean publishes =
          local
              .of(Owner.gateway(network.id()))
              .map(e -> e.record().gateway())
              .filter(GatewayRole::publishes)
              .isPresent();
      if (publishes != wanted.contains(network.name()) && pending.add(network.id())) {
        change(network, !publishes);
      }
    }
  }

  private void change(Network network, boolean publish) {
    String id = "%016x%016x".formatted(context.random.nextLong(), context.random.nextLong());
    local.handle(
        new EndpointRequest.SetGateway(
            id,
            network,
            role -> role.publishing(publish),
            Reply.of(
                _ -> {
                  pending.remove(network.id());
                  failures.remove(network.name());
                },
                refusal -> {
                  pending.remove(network.id());
                  failures.put(network.name(), refusal.message());
                  dueNanos = context.inMillis(RETRY_MILLIS);
                })));
  }

  @Override
  public long nextDeadlineNanos() {
    return dueNanos;
  }

  @Override
  public void problems(Consumer<Problem> report) {
    failures.forEach(
        (network, cause) ->
            report.accept(
                Problem.warn(
                    "service-not-published",
                    "this host cannot publish the ports of network '" + network + "': " + cause,
                    "remove the cause; the agent keeps retrying")));
  }
}
