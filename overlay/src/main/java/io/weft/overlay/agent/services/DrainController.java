package io.weft.overlay.agent.services;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.labels.DiscoveryLabels;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.registry.BackendSetting;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.overlay.service.BackendState;
import io.weft.overlay.service.Connections;
import io.weft.overlay.service.ProbeOrder;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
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
 * Takes this host's drained endpoints out of every service, shared DNS name and discovery response,
 * and watches their clients leave.
 *
 * <p>A drain is requested on this host, in the registry for a service's backend, or by a detach.
 * The first two cover all endpoints of a container. All name an endpoint's ID, which no later
 * container inherits.
 */
public final class DrainController implements Controller {
  /**
   * How long a silent client may still pick the endpoint. Traefik by default polls every 5 s and
   * throttles updates for 2 s; the DNS TTL is 5 s.
   */
  private static final long CACHE_MILLIS = 8_000;

  /** The shorter wait before a detach, which only lets other hosts update their services. */
  private static final long GOSSIP_MILLIS = 2_000;

  private static final long RETIRE_MILLIS = 10_000;

  /** The time after which a retired endpoint that is still attached returns to service. */
  private static final long DETACH_MILLIS = 5_000;

  /**
   * A drain's progress.
   *
   * @param failure why the connections are unknown, if they are
   */
  public record Progress(
      BackendState state, List<Connections.Client> clients, @Nullable String failure) {}

  private static final class Drain {
    final List<Reply<Boolean>> retiring = new ArrayList<>();
    Progress progress = new Progress(BackendState.DRAINING, List.of(), null);
    long netAccepts = Long.MAX_VALUE;
    long earliestEndNanos;
    long probeNanos;
    long retireNanos = Long.MAX_VALUE;
  }

  private final ClusterContext cluster;
  private final HostContext context;
  private final EndpointController local;
  private final Map<String, Drain> drains = new TreeMap<>();
  private Object followed = List.of();
  private boolean stale;

  public DrainController(ClusterContext cluster, EndpointController local) {
    this.cluster = cluster;
    context = cluster.context();
    this.local = local;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        Signal.RegistryUpdated.class,
        signal -> stale |= ServiceController.changesServices(signal.update()));
    bus.on(ServiceInput.SetDrained.class, this::set);
    bus.on(ServiceInput.Retire.class, this::retire);
    bus.on(ServiceInput.Probed.class, this::probed);
  }

  @Override
  public void start() {
    follow();
  }

  /** The progress of a local endpoint's drain; empty if it is in service. */
  public Optional<Progress> progress(String endpointId) {
    return Optional.ofNullable(drains.get(endpointId)).map(drain -> drain.progress);
  }

  private void set(ServiceInput.SetDrained request) {
    request.endpointIds().forEach(id -> local.drained(id, request.drained()));
    follow();
    Refusal unsaved = context.storage.refusal();
    if (unsaved == null) {
      request.reply().done(true);
    } else {
      request.reply().refused(unsaved);
    }
  }

  private void retire(ServiceInput.Retire request) {
    List<LocalEndpoint> named = local.detachable(request.idOrName());
    if (named.size() != 1
        || servicesOf(named.getFirst()).allMatch(s -> fails(named.getFirst(), s))) {
      request.reply().done(true);
      return;
    }
    Drain drain = begin(named.getFirst().record().id(), GOSSIP_MILLIS);
    drain.retiring.add(request.reply());
    drain.retireNanos = context.inMillis(RETIRE_MILLIS);
    follow();
  }

  private static boolean fails(LocalEndpoint endpoint, ServiceSpec service) {
    return endpoint.options().failedChecks().contains(service.health().id());
  }

  private Stream<ServiceSpec> servicesOf(LocalEndpoint endpoint) {
    return cluster.replica().view().services().stream()
        .filter(service -> service.isBalanced() && service.network().equals(endpoint.networkName()))
        .map(Service::balancing)
        .filter(spec -> spec.selector().matches(endpoint.record().labels()));
  }

  /** Starts and ends drains to match the requests. */
  private void follow() {
    stale = false;
    Set<String> requested = new TreeSet<>();
    cluster.replica().view().services().stream()
        .flatMap(service -> service.settings().stream())
        .filter(BackendSetting::drained)
        .forEach(setting -> requested.add(setting.endpointId()));
    Set<String> wanted = new TreeSet<>();
    for (LocalEndpoint endpoint : local.published().values()) {
      String id = endpoint.record().id();
      if (endpoint.options().drained() || requested.contains(id)) {
        local.all().stream()
            .filter(endpoint::sharesContainer)
            .forEach(sibling -> wanted.add(sibling.record().id()));
      } else if (drains.containsKey(id) && drains.get(id).retireNanos != Long.MAX_VALUE) {
        wanted.add(id);
      }
    }
    wanted.forEach(id -> begin(id, CACHE_MILLIS));
    for (String id : List.copyOf(drains.keySet())) {
      if (!wanted.contains(id)) {
        Objects.requireNonNull(drains.remove(id)).retiring.forEach(reply -> reply.done(true));
        context.bus.publish(new Changed(id));
      }
    }
    local.draining(wanted);
    followed = local.published();
  }

  private Drain begin(String id, long minMillis) {
    Drain drain = drains.get(id);
    if (drain == null) {
      drain = new Drain();
      drain.earliestEndNanos = context.inMillis(minMillis);
      drain.probeNanos = context.now();
      drains.put(id, drain);
      context.bus.publish(new Changed(id));
    }
    return drain;
  }

  private void probed(ServiceInput.Probed result) {
    Drain drain = drains.get(result.order().endpointId());
    if (drain == null || !(result.order().check().probe() instanceof Probe.Idle)) {
      return;
    }
    Connections seen = result.connections();
    if (result.failure() == null) {
      if (seen.netAccepts() > drain.netAccepts) {
        drain.earliestEndNanos =
            Math.max(drain.earliestEndNanos, context.inMillis(Connections.IDLE_MILLIS));
      }
      drain.netAccepts = seen.netAccepts();
    }
    boolean done =
        result.failure() == null
            && context.now() >= drain.earliestEndNanos
            && seen.clients().stream().allMatch(client -> client.active() == 0);
    Progress before = drain.progress;
    drain.progress =
        new Progress(
            done ? BackendState.DRAINED : BackendState.DRAINING, seen.clients(), result.failure());
    drain.probeNanos = context.inMillis(result.order().check().intervalMillis());
    if (!drain.progress.equals(before)) {
      context.bus.publish(new Changed(result.order().endpointId()));
    }
    if (done) {
      finishRetiring(drain, true);
    }
  }

  private void finishRetiring(Drain drain, boolean drained) {
    if (!drain.retiring.isEmpty()) {
      drain.retiring.forEach(reply -> reply.done(drained));
      drain.retiring.clear();
      drain.retireNanos = context.inMillis(DETACH_MILLIS);
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a persistent map is replaced when it changes
  public boolean isDirty() {
    return stale || (!drains.isEmpty() && followed != local.published());
  }

  @Override
  public void runDue() {
    for (Drain drain : drains.values()) {
      if (drain.retireNanos <= context.now()) {
        drain.retireNanos = Long.MAX_VALUE;
        finishRetiring(drain, false);
        stale = true;
      }
    }
    if (isDirty()) {
      follow();
    }
    drains.forEach((id, drain) -> {
      if (drain.probeNanos <= context.now()) {
        drain.probeNanos = Long.MAX_VALUE;
        LocalEndpoint endpoint = Objects.requireNonNull(local.published().get(id));
        HealthCheck check = HealthCheck.of(new Probe.Idle(ports(endpoint)));
        EndpointRecord record = endpoint.record();
        context
            .out()
            .probeBackend(new ProbeOrder(id, endpoint.netns(), record.ips().getFirst(), check));
      }
    });
  }

  /**
   * The ports to watch, or none for all. The drain of a mere backend watches those of its services,
   * so that it ignores the traffic between clustered replicas.
   */
  private List<Integer> ports(LocalEndpoint endpoint) {
    return endpoint.options().drained()
            || DiscoveryLabels.optsIn(LabelGroup.TRAEFIK, endpoint.record().labels())
        ? List.of()
        : local.all().stream()
            .filter(endpoint::sharesContainer)
            .flatMap(this::servicesOf)
            .flatMap(spec -> ServiceSpec.targets(spec.ports(), PortRange.Protocol.TCP).stream())
            .toList();
  }

  @Override
  public void problems(Consumer<Problem> report) {
    drains.values().stream()
        .flatMap(drain -> Stream.ofNullable(drain.progress.failure()))
        .limit(1)
        .map(cause -> "a drain cannot list connections: " + cause)
        .map(message -> Problem.warn("drain-stalled", message, "run 'modprobe tcp_diag'"))
        .forEach(report);
  }

  @Override
  public long nextDeadlineNanos() {
    long next = Long.MAX_VALUE;
    for (Drain drain : drains.values()) {
      next = Math.min(next, Math.min(drain.probeNanos, drain.retireNanos));
    }
    return next;
  }

  /** An endpoint's drain has begun, ended or made progress. */
  record Changed(String endpointId) implements Signal {}
}
