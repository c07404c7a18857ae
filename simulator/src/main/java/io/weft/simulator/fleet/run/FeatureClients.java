package io.weft.simulator.fleet.run;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.registry.BackendSetting;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.TrafficSplit;
import io.weft.overlay.registry.batch.Adopt;
import io.weft.overlay.registry.batch.Batch;
import io.weft.overlay.registry.dns.ChangeDns;
import io.weft.overlay.registry.identities.IdentityCommands;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.routes.RouteCommands;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.simulator.fleet.checks.InvariantMonitor;
import io.weft.simulator.fleet.checks.PolicyOracle;
import io.weft.simulator.fleet.checks.Services;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.FeatureWork;
import io.weft.simulator.scenario.Work;
import io.weft.vxlan.desired.Bandwidth;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Carries out {@link FeatureWork}. A step is retried until it succeeds or a later one replaces it.
 */
final class FeatureClients {
  private static final long RETRY_NANOS = 2_000_000_000L;
  private static final int MAX_TRIES = 30;
  private static final String MANIFEST_OWNER = "scenario";

  private final Fleet fleet;
  private final InvariantMonitor monitor;
  private final Map<List<Object>, FeatureWork> pending = new LinkedHashMap<>();

  FeatureClients(Fleet fleet, InvariantMonitor monitor) {
    this.fleet = fleet;
    this.monitor = monitor;
  }

  void begin(FeatureWork work) {
    switch (work) {
      case Work.CreateService w ->
          submit(
              w,
              "service " + w.name(),
              () ->
                  new ServiceCommands.CreateService(w.name(), w.network(), null, Services.spec(w)));
      case FeatureWork.RemoveService w ->
          submit(w, "service " + w.name(), () -> new ServiceCommands.RemoveService(w.name()));
      case FeatureWork.SplitService w -> submit(w, "split " + w.name(), () -> split(w));
      case FeatureWork.DrainBackends w -> drain(w);
      case FeatureWork.DnsRecord w -> submit(w, "record " + w.name(), () -> changeDns(w));
      case FeatureWork.LimitBandwidth w -> submit(w, "bandwidth", () -> limit(w));
      case FeatureWork.DeclareRoute w -> w.hosts().forEach(host -> declare(w, host));
      case FeatureWork.DeclareIdentity w -> submit(w, "identity " + w.name(), () -> identity(w));
      case FeatureWork.RemoveIdentity w ->
          submit(w, "identity " + w.name(), () -> new IdentityCommands.RemoveIdentity(w.name()));
      case FeatureWork.ApplyPolicy w ->
          submit(
              w,
              "policy " + w.name(),
              () -> new PolicyCommands.ApplyPolicy(PolicyOracle.toPolicy(w)));
      case FeatureWork.RemovePolicy w ->
          submit(w, "policy " + w.name(), () -> new PolicyCommands.RemovePolicy(policyId(w)));
      case FeatureWork.AdvertiseRoute w ->
          route(w, w.hosts(), w.subnet(), OptionalInt.of(w.metric()));
      case FeatureWork.WithdrawRoute w -> route(w, w.hosts(), w.subnet(), OptionalInt.empty());
      case FeatureWork.FlushRuleset w -> monitor.features().flushRuleset(w.network());
      case FeatureWork.FailBackends _, FeatureWork.Resolve _ -> {} // the checkers read their times
    }
  }

  private RegistryCommand split(FeatureWork.SplitService work) {
    Work.CreateService service =
        fleet.scenario().steps(Work.CreateService.class).stream()
            .filter(s -> s.name().equals(work.name()) && s.network().equals(work.network()))
            .reduce((earlier, next) -> next.atMillis() <= work.atMillis() ? next : earlier)
            .orElseThrow();
    return new ServiceCommands.UpdateService(
        work.name(), Services.spec(service).withSplit(TrafficSplit.parse(work.split())));
  }

  private RegistryCommand identity(FeatureWork.DeclareIdentity work) {
    return new IdentityCommands.PutIdentity(
        work.on(work.hosts().stream().map(number -> fleet.host(number).spec.name()).toList()));
  }

  private void drain(FeatureWork.DrainBackends work) {
    for (String id : monitor.features().services().backendIds(work)) {
      submit(
          work,
          "backend " + id + " of " + work.name(),
          () ->
              new ServiceCommands.SetBackend(
                  work.name(), new BackendSetting(id, 0, true), List.of()));
    }
  }

  private static RegistryCommand changeDns(FeatureWork.DnsRecord work) {
    var records =
        new DnsRecordSet(work.network(), work.name(), DnsRecordSet.Type.A, work.addresses());
    return switch (work.action()) {
      case "add" -> new ChangeDns(ChangeDns.Action.ADD, records);
      case "set" -> new ChangeDns(ChangeDns.Action.SET, records);
      case "remove" -> new ChangeDns(ChangeDns.Action.REMOVE, records);
      default ->
          new Batch(
              MANIFEST_OWNER,
              List.of(
                  new ChangeDns(ChangeDns.Action.SET, records),
                  new Adopt(records.id(), MANIFEST_OWNER)));
    };
  }

  private static RegistryCommand limit(FeatureWork.LimitBandwidth work) {
    return new NetworkCommands.UpdateNetwork(
        work.network(), NetworkSettings.NONE.with(new Bandwidth(work.ingress(), work.egress())));
  }

  private void declare(FeatureWork.DeclareRoute work, int number) {
    if (!mayRoute(number)) {
      return;
    }
    var route =
        new DeclaredRoute(
            work.network(),
            IpPrefix.parseSubnet(work.subnet()),
            fleet.host(number).spec.name(),
            DeclaredRoute.DEFAULT_METRIC,
            true);
    RegistryCommand step =
        work.prune()
            ? new RouteCommands.RemoveRoute(route.id())
            : new RouteCommands.PutRoute(route);
    submit(work, route.id().toString(), () -> new Batch(MANIFEST_OWNER, List.of(step)));
  }

  private boolean mayRoute(int number) {
    boolean admin = fleet.host(number).spec.isAdmin();
    if (!admin) {
      fleet.note("skipped: the route of worker " + number + " would need an approval");
    }
    return admin;
  }

  private String policyId(FeatureWork.RemovePolicy work) {
    String qualified = work.network() + "/" + work.name();
    return monitor.truth().view().policies().stream().anyMatch(p -> p.id().equals(qualified))
        ? qualified
        : work.name();
  }

  private void submit(FeatureWork work, String subject, Supplier<RegistryCommand> command) {
    RandomGenerator random = fleet.world().random().stream(subject + " " + work.atMillis(), 0);
    start(
        work,
        subject,
        done -> {
          List<FleetHost> running = fleet.admins();
          if (running.isEmpty()) {
            return;
          }
          FleetHost host = running.get(random.nextInt(running.size()));
          host.ask(
              new HostInput.Submit(
                  command.get(),
                  Reply.of(
                      _ -> done.run(),
                      refusal -> {
                        monitor.refused(host.number, refusal);
                        if (refusal.kind() == Refusal.Kind.INVALID) {
                          fleet.note("skipped: " + work.key() + ": " + refusal.message());
                          done.run();
                        }
                      })));
        });
  }

  private void route(FeatureWork work, List<Integer> hosts, String subnet, OptionalInt metric) {
    for (int number : hosts) {
      if (!mayRoute(number)) {
        continue;
      }
      start(
          work,
          subnet + " on host " + number,
          done ->
              monitor
                  .features()
                  .routes()
                  .change(fleet.host(number), work.network(), subnet, metric, done));
    }
  }

  private void start(FeatureWork work, String subject, Consumer<Runnable> request) {
    List<Object> key = List.of(subject, work.network());
    pending.put(key, work);
    attempt(key, work, request, MAX_TRIES);
  }

  private void attempt(List<Object> key, FeatureWork work, Consumer<Runnable> request, int tries) {
    if (!work.equals(pending.get(key))) {
      return;
    }
    if (tries == 0) {
      fleet.note(
          "skipped: %s of %s failed %d times".formatted(work.key(), key.getFirst(), MAX_TRIES));
      return;
    }
    request.accept(() -> pending.remove(key, work));
    fleet.world().after(RETRY_NANOS, () -> attempt(key, work, request, tries - 1));
  }
}
