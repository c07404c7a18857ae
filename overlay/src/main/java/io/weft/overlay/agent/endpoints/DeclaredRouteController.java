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
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.records.GatewayRole.Advertisement;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.request.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Advertises the routes that the registry declares for this host. */
public final class DeclaredRouteController implements Controller {
  private static final long RETRY_MILLIS = 5_000;

  private final HostContext context;
  private final RegistryReplica replica;
  private final EndpointController local;
  private final Set<String> pending = new TreeSet<>();
  private final Map<String, String> failures = new TreeMap<>();
  private PersistentMap<ResourceId, DeclaredRoute> seen = PersistentMap.empty();
  private long dueNanos = Long.MAX_VALUE;

  public DeclaredRouteController(ClusterContext cluster, EndpointController local) {
    context = cluster.context();
    replica = cluster.replica();
    this.local = local;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        Signal.RegistryUpdated.class,
        signal -> {
          if (signal.update().reset() || !seen.equals(replica.view().routes())) {
            dueNanos = context.now();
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
    RegistryView registry = replica.view();
    seen = registry.routes();
    Map<String, List<Advertisement>> wanted = new TreeMap<>();
    for (DeclaredRoute route : own()) {
      wanted
          .computeIfAbsent(route.network(), _ -> new ArrayList<>())
          .add(Advertisement.declared(route.subnet(), route.metric(), route.masquerade()));
    }
    failures.keySet().retainAll(wanted.keySet());
    // Repeats, because a host that loses its lease also loses its gateway.
    dueNanos =
        wanted.isEmpty() && pending.isEmpty() ? Long.MAX_VALUE : context.inMillis(RETRY_MILLIS);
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
    GatewayRole current =
        local
            .of(Owner.gateway(network.id()))
            .map(e -> e.record().gateway())
            .orElse(GatewayRole.UNUSED);
    if (merge(current, wanted).equals(current)) {
      failures.remove(network.name());
    } else if (pending.add(network.id())) {
      String id = "%016x%016x".formatted(context.random.nextLong(), context.random.nextLong());
      local.handle(
          new EndpointRequest.SetGateway(
              id,
              network,
              role -> merge(role, wanted),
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
    return dueNanos;
  }

  @Override
  public void problems(Consumer<Problem> report) {
    failures.forEach(
        (network, cause) ->
            report.accept(
                Problem.warn(
                    "route-not-advertised",
                    "this host cannot advertise its routes of network '" + network + "': " + cause,
                    "remove the cause; the agent keeps retrying")));
  }
}
