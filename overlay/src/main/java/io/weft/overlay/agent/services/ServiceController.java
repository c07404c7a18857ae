package io.weft.overlay.agent.services;

import io.weft.gossip.Member;
import io.weft.gossip.core.GossipCore;
import io.weft.gossip.core.GossipEvent;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.RegistryUpdate;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.plan.PlanController;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.tunnels.TakeoverController;
import io.weft.overlay.agent.underlay.UnderlayInput;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.service.Backend;
import io.weft.overlay.service.BackendState;
import io.weft.overlay.service.HealthRecord;
import io.weft.overlay.service.Rotation;
import io.weft.overlay.service.Selections;
import io.weft.overlay.service.Selections.Selection;
import io.weft.overlay.service.ServicePlanner;
import io.weft.overlay.tunnelhealth.PathState;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.ServiceNetwork;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides where this host's clients are sent. It needs no quorum, so each side of a partition
 * adapts.
 */
public final class ServiceController implements Controller {
  /** How long a restarted agent leaves the kernel's rules alone while it waits for peers. */
  private static final long TAKEOVER_MILLIS = 10_000;

  private static final long TAKEOVER_POLL_MILLIS = 500;

  private record RecordKey(NodeId host, String key) {}

  private final ClusterContext cluster;
  private final HostContext context;
  private final GossipCore gossip;
  private final EndpointController local;
  private final PlanController plans;
  private final HealthController health;
  private final ClientTraffic traffic;
  private final ServicePlanner planner;
  private final Selections selections = new Selections();
  private final ServiceChanges changes;

  /**
   * The peers' last health records. They are cached because gossip hides the records of a failed
   * host, whose backends are still the last resort.
   */
  private final Map<RecordKey, HealthRecord> remoteHealth = new LinkedHashMap<>();

  /** By service, the endpoints that their hosts last reported as healthy. */
  private final Map<String, Set<String>> serving = new TreeMap<>();

  private Set<NodeId> tunnelsDown = Set.of();
  private @Nullable List<ServiceNetwork> planned;
  private List<Service> services = List.of();
  private long topologyRevision = -1;
  private long revision;
  private long takeoverEndNanos;
  private long outageEndNanos;
  private long takeoverPollNanos = Long.MAX_VALUE;
  private boolean servicesStale = true;
  private boolean stale;
  private boolean healthChanged;

  public ServiceController(
      ClusterContext cluster,
      GossipCore gossip,
      EndpointController local,
      PlanController plans,
      HealthController health) {
    this.cluster = cluster;
    this.gossip = gossip;
    this.local = local;
    this.plans = plans;
    this.health = health;
    context = cluster.context();
    traffic = new ClientTraffic(context);
    changes = new ServiceChanges(cluster, local, plans, selections);
    planner =
        new ServicePlanner(
            List.of(context.options.address().port(), context.options.espPort()),
            this::backendsOf,
            traffic::isSteady);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        Signal.RegistryUpdated.class, signal -> servicesStale |= changesServices(signal.update()));
    bus.on(Signal.FromGossip.class, signal -> gossiped(signal.event()));
    bus.on(Signal.PeerChanged.class, peer -> changes.memberChanged(peer.member().id()));
    bus.on(
        HealthController.Changed.class,
        changed -> {
          changes.localHealthChanged(changed.backend());
          healthChanged = true;
        });
    bus.on(UnderlayInput.Paths.class, paths -> measured(paths.statuses()));
    bus.on(
        ServiceInput.Sampled.class,
        sampled -> {
          traffic.update(sampled.traffic(), selections.all());
          stale = true;
        });
  }

  @Override
  public void start() {
    takeoverEndNanos = context.inMillis(TAKEOVER_MILLIS);
    // If endpoints survived the restart, the previous agent's rules are still installed.
    boolean inherited = local.records().values().stream().anyMatch(e -> e.gateway() == null);
    outageEndNanos =
        inherited ? context.inMillis(TakeoverController.TIMEOUT_MILLIS) : takeoverEndNanos;
    if (cluster.replica().view().services().stream().anyMatch(Service::isBalanced)) {
      takeoverPollNanos = context.now();
      plans.balance(Optional.empty());
    }
  }

  static boolean changesServices(RegistryUpdate update) {
    return update.reset()
        || update.changes().stream()
            .anyMatch(c ->
                c instanceof RegistryChange.ServiceIs || c instanceof RegistryChange.ServiceGone);
  }

  private void gossiped(GossipEvent event) {
    NodeId host = event.member().id();
    if (event instanceof GossipEvent.MemberForgotten || event instanceof GossipEvent.MemberLeft) {
      remoteHealth.keySet().removeIf(key -> key.host().equals(host));
      changes.memberChanged(host);
    } else if (event instanceof GossipEvent.RecordChanged record
        && record.key().startsWith(HealthRecord.KEY_PREFIX)) {
      byte[] value = record.value();
      remoteHealth.compute(
          new RecordKey(host, record.key()),
          (_, _) -> value == null ? null : HealthRecord.decode(value));
      changes.remoteHealthChanged(host, record.key().substring(HealthRecord.KEY_PREFIX.length()));
      healthChanged = true;
    }
  }

  /**
   * Records which tunnels are down. A peer without a tunnel counts as reachable: in a large
   * cluster, traffic opens one.
   */
  private void measured(List<PathStatus> paths) {
    Set<NodeId> down = new TreeSet<>();
    paths.stream()
        .filter(path -> path.state() == PathState.DOWN)
        .forEach(path -> down.add(path.peer().id()));
    stale |= !down.equals(tunnelsDown);
    tunnelsDown = down;
  }

  @Override
  public void runDue() {
    stale |= traffic.expire();
    if (takeoverPollNanos <= context.now()) {
      long endNanos = lacksBackends() ? outageEndNanos : takeoverEndNanos;
      boolean over = context.now() >= endNanos || knowsAllHosts();
      takeoverPollNanos = over ? Long.MAX_VALUE : context.inMillis(TAKEOVER_POLL_MILLIS);
      stale |= over;
    }
    if (isDirty()) {
      replan();
    }
  }

  @Override
  public boolean isDirty() {
    return servicesStale
        || (!services.isEmpty()
            && (stale || healthChanged || topologyRevision != plans.topologyRevision()));
  }

  /** Whether replacing the kernel's rules now would make a service refuse connections. */
  private boolean lacksBackends() {
    return servicesStale
        || selections.all().stream()
            .anyMatch(s -> Rotation.active(s.service().balancing(), backendsOf(s)).isEmpty());
  }

  private boolean knowsAllHosts() {
    return cluster.replica().view().hosts().stream()
        .filter(host -> host.state() == HostState.ACTIVE)
        .map(Host::id)
        .allMatch(id ->
            id.equals(context.self)
                || (cluster.directory().host(id) != null && gossip.isWhole(id)));
  }

  private void replan() {
    if (servicesStale) {
      servicesStale = false;
      stale = true;
      selections.update(cluster.replica().view());
      services = selections.all().stream().map(Selection::service).toList();
      serving.keySet().removeIf(name -> selections.of(name).isEmpty());
    }
    ClusterEndpoints endpoints =
        cluster.directory().endpoints().known().with(context.self, local.records());
    selections.update(endpoints);
    if (stale) {
      changes.allChanged();
    }
    boolean affected = changes.update(endpoints);
    if (changes.affectsChecks()) {
      health.select(selections.all(), topologyRevision < 0);
    }
    topologyRevision = plans.topologyRevision();
    stale = false;
    healthChanged = false;
    if (!affected) {
      return;
    }
    if (changes.affectsAll()) {
      planner.reset();
    }
    Set<String> dirty = changes.take();
    dirty.forEach(
        name -> selections.of(name).ifPresent(s -> serving.put(name, healthyBackends(s))));
    revision++;
    if (takeoverPollNanos == Long.MAX_VALUE) {
      List<ServiceNetwork> next =
          planner.plan(cluster.replica().policies(), plans.networks(), selections.all(), dirty);
      if (!next.equals(planned)) {
        planned = next;
        plans.balance(Optional.of(next));
      }
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return Math.min(takeoverPollNanos, traffic.nextDeadlineNanos());
  }

  /** The load-balanced services; the same list until one changes. */
  public List<Service> services() {
    return services;
  }

  /** Increases in every step that may have changed a service or a backend. */
  public long revision() {
    return revision;
  }

  /** The most recently planned services. */
  public List<ServiceNetwork> planned() {
    return Objects.requireNonNullElse(planned, List.of());
  }

  /** A service's backends as this host sees them. */
  public List<Backend> backends(String service) {
    return selections.of(service).map(this::backendsOf).orElse(List.of());
  }

  private List<Backend> backendsOf(Selection selection) {
    Service service = selection.service();
    int checkId = service.balancing().health().id();
    String region = gossip.self().labels().get(Routing.REGION_LABEL);
    List<Backend> backends = new ArrayList<>();
    for (PlacedEndpoint placed : selection.endpoints()) {
      EndpointRecord endpoint = placed.endpoint();
      Optional<Member> host = gossip.member(placed.host());
      BackendState state = reportedState(service, checkId, placed);
      boolean reachable =
          host.filter(cluster.directory().grace()::isUsable).isPresent()
              && !tunnelsDown.contains(placed.host())
              && !plans.isUnreachable(placed.host());
      if (!reachable && (state == BackendState.HEALTHY || state == BackendState.EJECTED)) {
        state = BackendState.UNREACHABLE;
      } else if (state == BackendState.HEALTHY && traffic.isEjected(service, endpoint)) {
        state = BackendState.EJECTED;
      }
      boolean nearby =
          region != null
              && host.filter(h -> region.equals(h.labels().get(Routing.REGION_LABEL))).isPresent();
      backends.add(
          new Backend(
              placed.host(),
              endpoint,
              state,
              Backend.weightOf(endpoint, service.settingOf(endpoint.id())),
              nearby,
              traffic.connections(service, endpoint)));
    }
    return backends;
  }

  private Set<String> healthyBackends(Selection selection) {
    Set<String> healthy = new LinkedHashSet<>();
    Service service = selection.service();
    int checkId = service.balancing().health().id();
    for (PlacedEndpoint placed : selection.endpoints()) {
      if (reportedState(service, checkId, placed) == BackendState.HEALTHY) {
        healthy.add(placed.endpoint().id());
      }
    }
    return healthy;
  }

  /** What a backend's host last reported about it. */
  public HealthRecord healthOf(NodeId host, String endpointId) {
    return host.equals(context.self)
        ? health.recordOf(endpointId)
        : remoteHealth.getOrDefault(
            new RecordKey(host, HealthRecord.KEY_PREFIX + endpointId), HealthRecord.NONE);
  }

  private BackendState reportedState(Service service, int checkId, PlacedEndpoint placed) {
    String id = placed.endpoint().id();
    HealthRecord record = healthOf(placed.host(), id);
    return service.settingOf(id).drained()
        ? record.states().getOrDefault(service.balancing().drainCheck().id(), BackendState.DRAINING)
        : record.stateOf(checkId, serving.getOrDefault(service.name(), Set.of()).contains(id));
  }

  private Stream<Problem> splitProblem(Service service) {
    ServiceSpec spec = service.balancing();
    List<Backend> all = spec.split() == null ? List.of() : backends(service.name());
    List<Backend> idle = Rotation.withoutShare(spec, all);
    List<Backend> active = Rotation.active(spec, all);
    boolean standingIn =
        active.stream().anyMatch(b -> b.isUnlabelled(spec) && b.state() == BackendState.HEALTHY);
    boolean unlisted = standingIn || idle.stream().anyMatch(b -> b.group(spec).isEmpty());
    if (!unlisted && (idle.isEmpty() || !active.isEmpty())) {
      return Stream.empty();
    }
    String cause =
        unlisted
            ? "has backends that its split does not list"
                + (standingIn ? "; those without its label take the shares of empty groups" : "")
            : "refuses connections, because only backends with share 0 are healthy";
    return Stream.of(
        Problem.warn(
            "service-split",
            "service '%s' %s".formatted(service.name(), cause),
            "see 'weft service backends %s', and correct the split".formatted(service.name())));
  }

  @Override
  public void problems(Consumer<Problem> report) {
    services.stream().flatMap(this::splitProblem).findFirst().ifPresent(report);
    List<String> down =
        planned().stream()
            .flatMap(network -> network.frontends().stream())
            .filter(f -> f.slots().isEmpty() && !f.isIpv6())
            .map(Frontend::service)
            .distinct()
            .filter(
                name -> backends(name).stream().anyMatch(b -> b.state() == BackendState.UNHEALTHY))
            .toList();
    if (!down.isEmpty()) {
      String more = down.size() > 1 ? " (nor have " + (down.size() - 1) + " more)" : "";
      report.accept(
          Problem.warn(
              "service-down",
              "service '" + down.getFirst() + "' has no healthy backend" + more,
              "see 'weft service backends " + down.getFirst() + "'"));
    }
  }
}
