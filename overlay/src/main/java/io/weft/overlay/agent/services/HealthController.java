package io.weft.overlay.agent.services;

import io.weft.gossip.core.GossipInput;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.registry.Service;
import io.weft.overlay.service.BackendState;
import io.weft.overlay.service.HealthRecord;
import io.weft.overlay.service.ProbeOrder;
import io.weft.overlay.service.Selections.Selection;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks this host's backends and gossips their states. Only a backend's own host probes it, so the
 * cost does not grow with the cluster and policy is no obstacle.
 */
public final class HealthController implements Controller {
  /** A backend's state has changed, or its checks must be selected again. */
  record Changed(EndpointRecord backend) implements Signal {}

  private static final class Watched {
    LocalEndpoint endpoint;
    final Map<HealthCheck, CheckRun> runs = new LinkedHashMap<>();
    HealthRecord published = HealthRecord.NONE;

    Watched(LocalEndpoint endpoint) {
      this.endpoint = endpoint;
    }
  }

  private final HostContext context;
  private final EndpointController local;
  private final DrainController drains;
  private final Map<String, Watched> watched = new TreeMap<>();

  /** The state that stands in for the engine's report on each backend of the previous run. */
  private final Map<String, BackendState> inherited = new TreeMap<>();

  private Map<String, HealthCheck> checkByService = Map.of();
  private @Nullable Map<String, BackendState> engine;
  private long nextNanos = Long.MAX_VALUE;

  public HealthController(
      ClusterContext cluster, EndpointController local, DrainController drains) {
    this.drains = drains;
    context = cluster.context();
    this.local = local;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(ServiceInput.Probed.class, this::probed);
    bus.on(
        DrainController.Changed.class,
        changed -> Optional.ofNullable(watched.get(changed.endpointId())).ifPresent(this::publish));
    bus.on(
        ServiceInput.EngineHealth.class,
        report -> {
          engine = report.states();
          watched.values().forEach(this::publish);
        });
  }

  /** Starts and stops checks. {@code atStart} is for the backends of the previous run. */
  void select(Collection<Selection> selections, boolean atStart) {
    Map<String, Set<HealthCheck>> wanted = wantedChecks(selections);
    Map<String, Set<HealthCheck>> vouched = replacements(selections);
    if (atStart) {
      wanted.forEach((id, checks) -> {
        List<Integer> failed =
            Objects.requireNonNull(local.published().get(id)).options().failedChecks();
        inherited.put(
            id,
            checks.stream()
                    .allMatch(
                        check -> failed.contains(check.id()) || check.probe() instanceof Probe.Idle)
                ? BackendState.UNHEALTHY
                : BackendState.HEALTHY);
      });
    }
    for (String id : watched.keySet()) {
      if (!wanted.containsKey(id)) {
        context.gossip(new GossipInput.RemoveRecord(HealthRecord.KEY_PREFIX + id));
        local.failing(id, List.of());
      }
    }
    watched.keySet().retainAll(wanted.keySet());
    wanted.forEach((id, checks) -> {
      LocalEndpoint endpoint = Objects.requireNonNull(local.published().get(id));
      Watched backend = watched.computeIfAbsent(id, _ -> new Watched(endpoint));
      backend.endpoint = endpoint;
      backend.runs.keySet().retainAll(checks);
      for (HealthCheck check : checks) {
        CheckRun run =
            backend.runs.computeIfAbsent(
                check,
                _ ->
                    atStart
                            && endpoint.options().failedChecks().contains(check.id())
                            && !(check.probe() instanceof Probe.None)
                        ? CheckRun.failing(check, context.now())
                        : new CheckRun(
                            check,
                            atStart || vouched.getOrDefault(id, Set.of()).contains(check),
                            context.now()));
        nextNanos = Math.min(nextNanos, run.dueNanos());
      }
      publish(backend);
    });
  }

  /** By endpoint, the checks of updated services that replace one that it passes. */
  private Map<String, Set<HealthCheck>> replacements(Collection<Selection> selections) {
    Map<String, HealthCheck> before = checkByService;
    checkByService = new TreeMap<>();
    Map<String, Set<HealthCheck>> replacements = new TreeMap<>();
    for (Selection selection : selections) {
      HealthCheck check = selection.service().balancing().health();
      HealthCheck old = before.getOrDefault(selection.service().name(), check);
      checkByService.put(selection.service().name(), check);
      if (!old.equals(check)) {
        watched.keySet().stream()
            .filter(id -> recordOf(id).stateOf(old.id()) == BackendState.HEALTHY)
            .forEach(id -> replacements.computeIfAbsent(id, _ -> new LinkedHashSet<>()).add(check));
      }
    }
    return replacements;
  }

  private Map<String, Set<HealthCheck>> wantedChecks(Collection<Selection> selections) {
    Map<String, Set<HealthCheck>> wanted = new TreeMap<>();
    for (Selection selection : selections) {
      Service service = selection.service();
      for (var backend : selection.endpoints()) {
        if (backend.host().equals(context.self)) {
          String id = backend.endpoint().id();
          Set<HealthCheck> checks = wanted.computeIfAbsent(id, _ -> new LinkedHashSet<>());
          checks.add(service.balancing().health());
          if (service.settingOf(id).drained()) {
            checks.add(service.balancing().drainCheck());
          }
        }
      }
    }
    return wanted;
  }

  HealthRecord recordOf(String endpointId) {
    Watched backend = watched.get(endpointId);
    return backend == null ? HealthRecord.NONE : backend.published;
  }

  private void probed(ServiceInput.Probed result) {
    Watched backend = watched.get(result.order().endpointId());
    CheckRun run = backend == null ? null : backend.runs.get(result.order().check());
    if (backend == null || run == null || run.check.probe() instanceof Probe.Idle) {
      return;
    }
    BackendState before = run.state();
    if (result.failure() != null
        && before == BackendState.STARTING
        && runtimeState(backend.endpoint) == BackendState.STARTING) {
      run.scheduleNext(context.now()); // Docker creates the endpoint before it starts the container
    } else {
      run.finished(result.failure() == null, context.now());
    }
    nextNanos = Math.min(nextNanos, run.dueNanos());
    if (run.state() == before) {
      return;
    }
    String name = backend.endpoint.record().name();
    if (run.state() == BackendState.UNHEALTHY) {
      context.event("backend-unhealthy", name, run.check.probe() + " failed: " + result.failure());
    } else if (run.state() == BackendState.HEALTHY) {
      context.event("backend-healthy", name, run.check.probe() + " passed");
    }
    publish(backend);
  }

  private void publish(Watched backend) {
    Optional<DrainController.Progress> drain = drains.progress(backend.endpoint.record().id());
    BackendState runtime =
        drain.map(DrainController.Progress::state).orElse(runtimeState(backend.endpoint));
    SortedMap<Integer, BackendState> states = new TreeMap<>();
    backend.runs.forEach((check, run) ->
        states.put(check.id(), runtime == BackendState.HEALTHY ? run.state() : runtime));
    HealthRecord record =
        new HealthRecord(states, drain.map(DrainController.Progress::clients).orElse(List.of()));
    if (!record.equals(backend.published)) {
      backend.published = record;
      local.failing(
          backend.endpoint.record().id(),
          states.keySet().stream()
              .filter(check -> states.get(check) == BackendState.UNHEALTHY)
              .toList());
      context.gossip(
          new GossipInput.PutRecord(
              HealthRecord.KEY_PREFIX + backend.endpoint.record().id(),
              backend.published.encode()));
      context.bus.publish(new Changed(backend.endpoint.record()));
    }
  }

  private BackendState runtimeState(LocalEndpoint endpoint) {
    Owner owner = endpoint.owner();
    if (owner.runtime() == Owner.Kind.HOST) {
      return BackendState.UNHEALTHY; // bridged DNAT cannot lead to an address of the host
    }
    if (owner.runtime() != Owner.Kind.DOCKER) {
      return BackendState.HEALTHY;
    }
    if (engine == null && inherited.containsKey(endpoint.record().id())) {
      return inherited.get(endpoint.record().id());
    }
    return engine == null
        ? BackendState.STARTING
        : engine.getOrDefault(owner.id(), BackendState.STARTING);
  }

  @Override
  public void runDue() {
    if (nextNanos > context.now()) {
      return;
    }
    nextNanos = Long.MAX_VALUE;
    for (Watched backend : watched.values()) {
      EndpointRecord record = backend.endpoint.record();
      for (CheckRun run : backend.runs.values()) {
        if (run.dueNanos() <= context.now()) {
          run.started();
          context
              .out()
              .probeBackend(
                  new ProbeOrder(
                      record.id(), local.netnsOf(record.id()), record.ips().getFirst(), run.check));
        }
        nextNanos = Math.min(nextNanos, run.dueNanos());
      }
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return nextNanos;
  }
}
