package io.weft.node.agent;

import io.weft.node.control.CoreClient;
import io.weft.node.dataplane.TunnelHealthMonitor;
import io.weft.node.dns.DnsService;
import io.weft.node.events.EventLog;
import io.weft.node.health.HealthMonitor;
import io.weft.node.http.Operation;
import io.weft.node.http.Router;
import io.weft.node.resource.diagnostics.DiagnosticsResource;
import io.weft.node.resource.discovery.DashboardResource;
import io.weft.node.resource.discovery.DiscoveryResource;
import io.weft.node.resource.endpoints.EndpointResource;
import io.weft.node.resource.events.EventResource;
import io.weft.node.resource.explain.ExplainResource;
import io.weft.node.resource.flows.FlowResource;
import io.weft.node.resource.hosts.ApprovalResource;
import io.weft.node.resource.hosts.HostResource;
import io.weft.node.resource.identities.IdentityResource;
import io.weft.node.resource.ipam.IpamResource;
import io.weft.node.resource.keys.KeyResource;
import io.weft.node.resource.manifests.EffectResource;
import io.weft.node.resource.manifests.ManifestResource;
import io.weft.node.resource.members.MemberResource;
import io.weft.node.resource.members.TopologyResource;
import io.weft.node.resource.networks.DnsResource;
import io.weft.node.resource.networks.NetworkResource;
import io.weft.node.resource.policies.PolicyResource;
import io.weft.node.resource.registry.RecoveryResource;
import io.weft.node.resource.registry.RegistryResource;
import io.weft.node.resource.registry.RegistryWatch;
import io.weft.node.resource.routes.RouteResource;
import io.weft.node.resource.services.DrainResource;
import io.weft.node.resource.services.ServiceResource;
import io.weft.node.resource.status.StatusResource;
import io.weft.node.resource.tokens.TokenResource;
import io.weft.node.resource.tunnels.PingResource;
import io.weft.node.resource.tunnels.TunnelResource;
import io.weft.node.resource.verify.VerifyResource;
import io.weft.node.resource.voters.VoterResource;
import io.weft.node.runtime.RuntimeAdapter;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.vxlan.driver.DataPlane;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The list of API resources, and the parts of the agent they are built from. */
public record AgentApi(
    HostOptions options,
    CoreClient calls,
    DataPlane plane,
    TunnelHealthMonitor tunnelHealth,
    Supplier<EngineStatus> engine,
    HealthMonitor health,
    DiagnosticsResource diagnostics,
    EventLog events,
    RegistryWatch watch,
    List<RuntimeAdapter> runtimes,
    DnsService dns,
    PolicyResource policies,
    FlowResource flows,
    RecoveryResource recovery,
    Runnable purge,
    CompletableFuture<List<String>> erased) {
  private record Resource<T>(Class<T> type, Function<AgentApi, T> factory) {}

  private static final List<Resource<?>> RESOURCES =
      List.of(
          new Resource<>(
              StatusResource.class,
              a -> new StatusResource(a.calls, a.options, a.plane, a.engine, a.health)),
          new Resource<>(DiagnosticsResource.class, a -> a.diagnostics),
          new Resource<>(MemberResource.class, a -> new MemberResource(a.calls)),
          new Resource<>(
              TopologyResource.class, a -> new TopologyResource(a.calls, a.diagnostics.config())),
          new Resource<>(HostResource.class, a -> new HostResource(a.calls, a.purge, a.erased)),
          new Resource<>(ApprovalResource.class, a -> new ApprovalResource(a.calls)),
          new Resource<>(
              TokenResource.class,
              a -> new TokenResource(a.calls, a.diagnostics.config().config().dataDir())),
          new Resource<>(VoterResource.class, a -> new VoterResource(a.calls, a.options, a.engine)),
          new Resource<>(KeyResource.class, a -> new KeyResource(a.calls)),
          new Resource<>(
              TunnelResource.class, a -> new TunnelResource(a.calls, a.plane, a.tunnelHealth)),
          new Resource<>(PingResource.class, a -> new PingResource(a.calls, a.tunnelHealth)),
          new Resource<>(
              ExplainResource.class,
              a -> new ExplainResource(a.calls, a.tunnelHealth, a.policies::context)),
          new Resource<>(
              VerifyResource.class,
              a -> new VerifyResource(a.calls, a.health, a.resource(ExplainResource.class))),
          new Resource<>(NetworkResource.class, a -> new NetworkResource(a.calls, a.runtimes)),
          new Resource<>(IpamResource.class, a -> new IpamResource(a.calls)),
          new Resource<>(
              EndpointResource.class, a -> new EndpointResource(a.calls, a.options, a.dns)),
          new Resource<>(RouteResource.class, a -> new RouteResource(a.calls)),
          new Resource<>(DnsResource.class, a -> new DnsResource(a.calls)),
          new Resource<>(IdentityResource.class, a -> new IdentityResource(a.calls)),
          new Resource<>(PolicyResource.class, AgentApi::policies),
          new Resource<>(FlowResource.class, AgentApi::flows),
          new Resource<>(ServiceResource.class, a -> new ServiceResource(a.calls)),
          new Resource<>(DrainResource.class, a -> new DrainResource(a.calls)),
          new Resource<>(
              RegistryResource.class, a -> new RegistryResource(a.calls, a.options, a.watch)),
          new Resource<>(
              ManifestResource.class,
              a ->
                  new ManifestResource(
                      a.calls, a.resource(NetworkResource.class), a.policies.tests())),
          new Resource<>(EffectResource.class, a -> new EffectResource(a.calls)),
          new Resource<>(
              DiscoveryResource.class,
              a -> new DiscoveryResource(a.calls, a.diagnostics.config().config().dataDir())),
          new Resource<>(
              DashboardResource.class, a -> new DashboardResource(a.diagnostics.config().config())),
          new Resource<>(RecoveryResource.class, AgentApi::recovery),
          new Resource<>(EventResource.class, a -> new EventResource(a.calls, a.events)));

  /** Every operation of the API. */
  public static List<Operation> operations() {
    return RESOURCES.stream().flatMap(resource -> Operation.of(resource.type()).stream()).toList();
  }

  <T> T resource(Class<T> type) {
    Resource<?> listed = RESOURCES.stream().filter(r -> r.type() == type).findFirst().orElseThrow();
    return type.cast(listed.factory().apply(this));
  }

  Router router() {
    Router router = new Router(events);
    RESOURCES.forEach(resource -> router.add(resource.factory().apply(this)));
    return router;
  }
}
