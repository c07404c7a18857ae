package io.weft.node.agent;

import io.weft.node.api.AgentService;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.CaRotationView;
import io.weft.node.api.view.CreateNetworkRequest;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.EventView;
import io.weft.node.api.view.ExposeRequest;
import io.weft.node.api.view.FireRequest;
import io.weft.node.api.view.FiredView;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.IpamCheckView;
import io.weft.node.api.view.KeysView;
import io.weft.node.api.view.LabelsView;
import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.LeaveRequest;
import io.weft.node.api.view.LeftView;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.PeerView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.QueryRequest;
import io.weft.node.api.view.QueryView;
import io.weft.node.api.view.RegistryChangesView;
import io.weft.node.api.view.RegistryCopyView;
import io.weft.node.api.view.RemovedPolicyView;
import io.weft.node.api.view.RemovedView;
import io.weft.node.api.view.RevokedView;
import io.weft.node.api.view.RotationView;
import io.weft.node.api.view.RttView;
import io.weft.node.api.view.ServiceRequest;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.api.view.TokenStatusView;
import io.weft.node.api.view.TokenView;
import io.weft.node.api.view.TunnelRotationView;
import io.weft.node.api.view.TunnelsView;
import io.weft.node.api.view.VoterPolicyView;
import io.weft.node.api.view.VotersRequest;
import io.weft.node.api.view.VotersView;
import io.weft.node.dns.DnsService;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.HostInput;
import io.weft.overlay.agent.HostOptions;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.driver.TunnelStats;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers the API: questions by a look at the core between two steps, commands by an input to it.
 */
final class AgentApi implements AgentService {
  private static final Duration WATCH_PATIENCE = Duration.ofSeconds(10);

  private final CoreCalls calls;
  private final HostOrders orders;
  private final DataPlane plane;
  private final ServiceOrders services;
  private final NetworkOrders networks;
  private final EndpointOrders endpoints;
  private final KeyOrders keys;
  private final UserOrders users;
  private final PathWatch paths;
  private final EventLog events;
  private final RegistryWatch watch;
  private final AgentViews views;
  private final DnsService dns;
  private final DockerSupport docker;

  AgentApi(
      HostOptions options,
      ControlLoop loop,
      DataPlane plane,
      PathWatch paths,
      Supplier<EngineStatus> registry,
      EventLog events,
      RegistryWatch watch,
      DockerSupport docker,
      DnsService dns,
      Runnable purge) {
    this.docker = docker;
    this.dns = dns;
    this.calls = new CoreCalls(loop);
    this.orders = new HostOrders(options, calls, purge);
    this.plane = plane;
    this.services = new ServiceOrders(calls);
    this.paths = paths;
    this.events = events;
    this.watch = watch;
    views = new AgentViews(options, plane, registry);
    this.networks = new NetworkOrders(options, calls, views);
    this.endpoints = new EndpointOrders(options.identity().name(), calls, views);
    this.keys = new KeyOrders(calls);
    this.users = new UserOrders(calls);
  }

  @Override
  public StatusView status() {
    return calls.look(views::status);
  }

  @Override
  public List<MemberView> members() {
    return calls.look(views::members);
  }

  @Override
  public RttView rtt(String from, @Nullable String to) {
    return calls.look(core -> RoundTrips.between(core, from, to));
  }

  @Override
  public List<PeerView> peers() {
    return calls.look(views::peers);
  }

  @Override
  public VotersView voters() {
    return calls.look(views::voters);
  }

  @Override
  public TunnelsView tunnels() {
    // Asked of the data plane first: the control loop must not wait for it.
    List<TunnelStats> stats = plane.tunnels();
    SortedMap<String, Long> drops = new TreeMap<>(plane.drops());
    drops.values().removeIf(count -> count == 0);
    return new TunnelsView(calls.look(core -> TunnelViews.of(core, stats, paths)), drops);
  }

  @Override
  public KeysView keys() {
    return calls.look(KeyViews::keys);
  }

  @Override
  public CompletableFuture<RotationView> rotateGossipKey() {
    return keys.rotateGossipKey();
  }

  @Override
  public CompletableFuture<TunnelRotationView> rotateTunnelKeys() {
    return keys.rotateTunnelKeys();
  }

  @Override
  public CompletableFuture<TunnelRotationView> beginTunnelEpoch() {
    return keys.beginTunnelEpoch();
  }

  @Override
  public List<NetworkView> networks() {
    return calls.look(views::networks);
  }

  @Override
  public List<EndpointView> endpoints() {
    return calls.look(views::endpoints);
  }

  @Override
  public List<LeaseView> leases() {
    return calls.look(views::leases);
  }

  @Override
  public IpamCheckView ipamCheck(FreshnessView freshness) {
    return calls.look(core -> IpamViews.check(core, freshness, System.currentTimeMillis()));
  }

  @Override
  public FreshnessView confirm() {
    return calls.confirm();
  }

  @Override
  public FreshnessView freshness() {
    return calls.look(AgentViews::freshness);
  }

  @Override
  public RegistryChangesView registryChanges(long afterIndex, Duration wait) {
    try {
      watch.await(afterIndex, wait);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorKind.REFUSED, "the agent is stopping", e);
    }
    return calls.look(
        core -> {
          // No host is behind for so long: the index is of another cluster, or nobody's.
          boolean unknown =
              afterIndex > core.registryIndex()
                  && wait.compareTo(WATCH_PATIENCE) >= 0
                  && !AgentViews.freshness(core).stale();
          return views.changes(
              core, unknown ? Optional.empty() : watch.after(afterIndex), afterIndex);
        });
  }

  @Override
  public CompletableFuture<RegistryCopyView> registryCopy() {
    return calls
        .<Long>ask(HostInput.Confirm::new)
        .thenApply(
            index ->
                views.copy(
                    calls.look(HostCore::registryCopy),
                    calls.look(HostCore::identity).caFingerprint()));
  }

  @Override
  public CompletableFuture<NetworkView> createNetwork(CreateNetworkRequest request) {
    return networks.create(request).thenCompose(docker::mirrored);
  }

  @Override
  public CompletableFuture<NetworkView> removeNetwork(String network) {
    return networks.remove(network);
  }

  @Override
  public List<PolicyView> policies() {
    return calls.look(core -> core.registry().policies()).stream().map(PolicyViews::view).toList();
  }

  @Override
  public CompletableFuture<PolicyView> applyPolicy(PolicyView request) {
    Policy policy = PolicyViews.policy(request);
    return calls
        .submit(new RegistryCommand.ApplyPolicy(policy))
        .thenApply(done -> PolicyViews.view(policy));
  }

  @Override
  public CompletableFuture<RemovedPolicyView> removePolicy(String name) {
    return calls
        .submit(new RegistryCommand.RemovePolicy(name))
        .thenApply(done -> new RemovedPolicyView(name));
  }

  @Override
  public CompletableFuture<EndpointView> attach(AttachRequest request) {
    CompletableFuture<EndpointView> attached = endpoints.attach(request);
    if (!Objects.requireNonNullElse(request.dns(), false)) {
      return attached;
    }
    // The caller may start a program that resolves names as soon as this returns.
    return attached.thenApplyAsync(
        view -> {
          dns.serveNow(request.netns());
          return view;
        },
        Thread::startVirtualThread);
  }

  @Override
  public CompletableFuture<EndpointView> detach(String endpoint) {
    return endpoints.detach(endpoint);
  }

  @Override
  public CompletableFuture<EndpointView> expose(ExposeRequest request) {
    return endpoints.expose(request);
  }

  @Override
  public CompletableFuture<EndpointView> unexpose(String network) {
    return endpoints.unexpose(network);
  }

  @Override
  public CompletableFuture<TokenView> createToken(TokenRequest request) {
    return orders.createToken(request);
  }

  @Override
  public List<TokenStatusView> tokens() {
    return orders.tokens();
  }

  @Override
  public CompletableFuture<TokenStatusView> revokeToken(String id) {
    return orders.revokeToken(id);
  }

  @Override
  public CompletableFuture<CaRotationView> rotateCa() {
    return orders.rotateCa();
  }

  @Override
  public List<ServiceView> services() {
    return services.all();
  }

  @Override
  public CompletableFuture<ServiceView> createService(ServiceRequest request) {
    return services.create(request);
  }

  @Override
  public CompletableFuture<ServiceView> removeService(String name) {
    return services.remove(name);
  }

  @Override
  public CompletableFuture<RevokedView> revokeNode(String node) {
    return orders.revokeNode(node);
  }

  @Override
  public CompletableFuture<RemovedView> removeNode(String node) {
    return orders.removeNode(node);
  }

  @Override
  public CompletableFuture<VoterPolicyView> setVoters(VotersRequest request) {
    return orders.setVoters(request);
  }

  @Override
  public CompletableFuture<LeftView> leave(LeaveRequest request) {
    return orders.leave(request);
  }

  @Override
  public CompletableFuture<LabelsView> labels(SortedMap<String, String> set, List<String> delete) {
    return calls
        .<SortedMap<String, String>>ask(answer -> new HostInput.ChangeLabels(set, delete, answer))
        .thenApply(LabelsView::new);
  }

  @Override
  public CompletableFuture<FiredView> fire(FireRequest request) {
    return users.fire(request);
  }

  @Override
  public CompletableFuture<QueryView> query(QueryRequest request) {
    return users.query(request);
  }

  @Override
  public List<EventView> events(long fromIndex) {
    return events.from(fromIndex);
  }

  @Override
  public Subscription follow(long fromIndex, Consumer<EventView> listener) {
    return events.follow(fromIndex, listener);
  }
}
