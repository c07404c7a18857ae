package io.weft.overlay.agent.endpoints;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.records.GatewayRole.Advertisement;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ResourceId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Advertises the routes that the registry declares for this host. */
public final class DeclaredRouteController implements Controller {
  private final HostContext context;
  private final RegistryReplica replica;
  private final GatewayChanges gateways;
  private PersistentMap<ResourceId, DeclaredRoute> seen = PersistentMap.empty();

  public DeclaredRouteController(ClusterContext cluster, EndpointController local) {
    context = cluster.context();
    replica = cluster.replica();
    gateways = new GatewayChanges(context, local);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        Signal.RegistryUpdated.class,
        signal -> {
          if (signal.update().reset() || !seen.equals(replica.view().routes())) {
            context.hostsChanged(); // a declared subnet without a next hop is unreachable

            gateways.scheduleNow();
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
    RegistryView registry = replica.view();
    seen = registry.routes();
    Map<String, List<Advertisement>> wanted = new TreeMap<>();
    for (DeclaredRoute route : own()) {
      wanted
          .computeIfAbsent(route.network(), _ -> new ArrayList<>())
          .add(Advertisement.declared(route.subnet(), route.metric(), route.masquerade()));
    }
    gateways.retainFailures(wanted.keySet());
    gateways.scheduleNext(!wanted.isEmpty());
    registry
        .networks()
        .forEach(network -> reconcile(network, wanted.getOrDefault(network.name(), List.of())));
  }

  /** The routes that are declared for this host. */
  public List<DeclaredRoute> own() {
    String self = replica.view().host(context.self).map(Host::name).orElse(context.identity.name());
    return replica.view().routes().values().stream()
        .filter(route -> route.host().equals(self))
        .toList();
  }

  private void reconcile(Network network, List<Advertisement> wanted) {
    GatewayRole current = gateways.role(network);
    if (merge(current, wanted).equals(current)) {
      gateways.clearFailure(network);
    } else {
      gateways.request(network, role -> merge(role, wanted));
    }
  }

  /** Keeps the routes of {@code weft route advertise}, and what the host has observed. */
  private static GatewayRole merge(GatewayRole role, List<Advertisement> wanted) {
    Map<IpPrefix, Advertisement> routes = new TreeMap<>();
    wanted.forEach(route -> routes.put(route.subnet(), route));
    for (Advertisement old : role.routes()) {
      Advertisement next = routes.get(old.subnet());
      if (next != null) {
        routes.put(
            old.subnet(),
            new Advertisement(
                next.subnet(), next.metric(), next.masquerade(), next.sinceMillis(), old.direct()));
      } else if (!old.isDeclared()) {
        routes.put(old.subnet(), old);
      }
    }
    return role.withRoutes(List.copyOf(routes.values()));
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
                "route-not-advertised",
                "this host cannot advertise its routes of network '" + network + "': " + cause,
                "remove the cause; the agent keeps retrying")));
  }
}
