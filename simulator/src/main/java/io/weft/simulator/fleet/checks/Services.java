package io.weft.simulator.fleet.checks;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.TrafficSplit;
import io.weft.simulator.checker.Exemption;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.FeatureWork;
import io.weft.simulator.scenario.Work;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.PortRange;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A scenario's load-balanced services, and the check of INV-SVC-1. */
public final class Services {
  /** A service needs a selector, so one that selects everything gets this label. */
  private static final Map<String, String> EVERY_ENDPOINT = Map.of("sim", "all");

  private static final int PORT = 80;

  private final Fleet fleet;
  private final RaftTruth truth;
  private final Containers containers;
  private final RoundTrips trips;
  private final List<Work.CreateService> defined;
  private final List<FeatureWork.FailBackends> outages;

  Services(Fleet fleet, RaftTruth truth, Containers containers, RoundTrips trips) {
    this.fleet = fleet;
    this.truth = truth;
    this.containers = containers;
    this.trips = trips;
    defined = fleet.scenario().steps(Work.CreateService.class);
    outages = fleet.scenario().steps(FeatureWork.FailBackends.class);
  }

  public SortedMap<String, String> endpointLabels(Map<String, String> own) {
    SortedMap<String, String> labels = new TreeMap<>(own);
    if (defined.stream().anyMatch(service -> service.select().isEmpty())) {
      labels.putAll(EVERY_ENDPOINT);
    }
    return labels;
  }

  public static ServiceSpec spec(Work.CreateService work) {
    Work.Balancing balancing = work.balancing();
    return new ServiceSpec(
        new LabelSelector(work.select().isEmpty() ? new TreeMap<>(EVERY_ENDPOINT) : work.select()),
        List.of(new ServicePort(PortRange.Protocol.TCP, PORT, PORT, List.of())),
        ServiceSpec.algorithm(balancing.algorithm()),
        new HealthCheck(
            new Probe.Tcp(PORT),
            balancing.intervalMillis(),
            1_000,
            balancing.maxFails(),
            balancing.ejectMillis()));
  }

  /** The IDs of the endpoints that a step drains. */
  public List<String> backendIds(FeatureWork.DrainBackends step) {
    return defined.stream()
        .filter(work -> work.name().equals(step.name()) && work.network().equals(step.network()))
        .flatMap(work -> containers.wired().stream().filter(c -> c.has(work.select())))
        .filter(
            c -> c.order.network().equals(step.network()) && step.hosts().contains(c.host.number))
        .map(Container::id)
        .distinct()
        .toList();
  }

  /** A drain in one service takes the backend out of all. */
  private boolean isDrained(Container backend) {
    return truth.view().services().stream().anyMatch(s -> s.settingOf(backend.id()).drained());
  }

  boolean serves(Container backend) {
    return !failedWithin(backend, 0);
  }

  private boolean failedWithin(Container backend, long millis) {
    return outagesOf(backend).anyMatch(outage -> nowMillis() < outage.untilMillis() + millis);
  }

  private Stream<FeatureWork.FailBackends> outagesOf(Container backend) {
    return outages.stream()
        .filter(o ->
            o.atMillis() <= nowMillis()
                && o.hosts().contains(backend.host.number)
                && o.network().equals(backend.order.network()));
  }

  private long nowMillis() {
    return fleet.world().nowNanos() / 1_000_000;
  }

  private static @Nullable Service in(RegistryView registry, Work.CreateService work) {
    return registry.services().stream()
        .filter(s ->
            s.name().equals(work.name())
                && s.network().equals(work.network())
                && s.isBalanced()
                && spec(work).equals(s.balancing().withSplit(null)))
        .findFirst()
        .orElse(null);
  }

  private static List<List<IpPort>> slots(Container client, Service service) {
    return client
        .host
        .kernel()
        .features()
        .slots(
            client.vni,
            client.ip.toInetAddress(),
            new IpPort(service.address().toInetAddress(), PORT));
  }

  private Optional<Container> backendAt(Container client, IpPort slot, Work.CreateService work) {
    return trips
        .responder(client, IpAddress.of(slot.ip()))
        .filter(backend -> slot.port() == PORT && backend.has(work.select()));
  }

  void check(Viewpoint view, Consumer<Lapse> lapses) {
    for (Work.CreateService work : defined) {
      Service service = in(truth.view(), work);
      Container client = view.client(work.network()).orElse(null);
      if (service == null || client == null) {
        continue;
      }
      if (view.quorum() || service.equals(in(view.core().registry(), work))) {
        check(view, client, service, work, lapses);
      } else {
        fleet.findings().exempt(Exemption.NO_QUORUM, "INV-SVC-1");
      }
    }
  }

  private void check(
      Viewpoint view,
      Container client,
      Service service,
      Work.CreateService work,
      Consumer<Lapse> lapses) {
    long detectionMillis = work.balancing().intervalMillis() * work.balancing().maxFails();
    TrafficSplit split = service.balancing().split();
    SplitOracle oracle = split == null ? null : new SplitOracle(split);
    List<Container> backends =
        view.containers().stream()
            .filter(c -> c.vni == client.vni && c.has(work.select()) && !isDrained(c))
            .filter(c -> oracle == null || !oracle.withdraws(c))
            .toList();
    if (oracle != null && oracle.split().shares().containsValue(0)) {
      slots(client, service).stream()
          .flatMap(List::stream)
          .distinct()
          .flatMap(slot -> backendAt(client, slot, work).stream())
          .filter(oracle::withdraws)
          .map(c ->
              new Lapse(
                  "INV-SVC-1",
                  view.host(),
                  List.of(work, oracle, c),
                  "service %s sends connections to %s, whose share is 0".formatted(work.name(), c)))
          .forEach(lapses);
    }
    List<Container> healthy =
        backends.stream().filter(c -> !failedWithin(c, detectionMillis)).toList();
    if (healthy.isEmpty()) {
      fleet.findings().mark("service-without-backend");
      return;
    }
    fleet.findings().exercised("INV-SVC-1");
    BiConsumer<Object, String> report =
        (subject, detail) ->
            lapses.accept(
                new Lapse(
                    "INV-SVC-1",
                    view.host(),
                    List.of(work, subject),
                    "service %s %s, although %s is healthy and reachable"
                        .formatted(work.name(), detail, healthy.getFirst())));
    List<List<IpPort>> turns = slots(client, service);
    Map<IpPort, Double> slots = new LinkedHashMap<>();
    for (List<IpPort> turn : turns) {
      turn.forEach(slot -> slots.merge(slot, 1.0 / turns.size() / turn.size(), Double::sum));
    }
    if (slots.isEmpty()) {
      report.accept(List.of(client, healthy.getFirst()), "refuses connections");
      return;
    }
    Map<Container, Double> used = new LinkedHashMap<>();
    for (IpPort slot : slots.keySet()) {
      fleet.findings().checked("INV-SVC-1");
      Container backend = backendAt(client, slot, work).orElse(null);
      if (backend == null) {
        report.accept(
            List.of(slot, containers.ownerCount(client.vni, IpAddress.of(slot.ip()))),
            "sends connections to " + slot + ", where no backend responds");
      } else if (view.quorum() ? isDrained(backend) : service.settingOf(backend.id()).drained()) {
        report.accept(List.of(backend), "sends connections to the drained backend " + backend);
      } else if (serves(backend)) {
        used.put(backend, slots.get(slot));
      } else {
        outagesOf(backend)
            .filter(
                o -> o.atMillis() + detectionMillis <= nowMillis() && nowMillis() < o.untilMillis())
            .findFirst()
            .ifPresentOrElse(
                outage ->
                    report.accept(
                        List.of(backend, outage),
                        "sends connections to the failed backend " + backend),
                () -> fleet.findings().tolerated(Exemption.BACKEND_JUST_FAILED, "INV-SVC-1"));
      }
    }
    if (used.size() == slots.size() && !backends.stream().allMatch(this::serves)) {
      fleet.findings().mark("backend-avoided");
    }
    if (used.size() == slots.size()
        && view.containers().stream().anyMatch(c -> service.settingOf(c.id()).drained())) {
      fleet.findings().mark("backend-drained");
    }
    List<Container> settled =
        backends.stream()
            .filter(c -> !failedWithin(c, detectionMillis + work.balancing().ejectMillis()))
            .toList();
    if (oracle != null && used.size() == slots.size()) {
      oracle
          .violation(used, settled)
          .ifPresentOrElse(
              detail -> report.accept(List.of(oracle, detail), detail),
              () -> fleet.findings().mark("split-exact"));
    }
    // Hashing may leave a backend without a slot.
    if (service.balancing().algorithm() == Frontend.Algorithm.SOURCE_HASH
        || settled.size() < backends.size()) {
      return;
    }
    if (oracle == null) {
      checkRotation(view.host(), work, backends, used.keySet(), lapses);
      return;
    }
    for (String value : oracle.split().shares().keySet()) {
      Predicate<Container> member = c -> oracle.value(c).equals(value) && oracle.share(value) > 0;
      checkRotation(
          view.host(),
          work,
          backends.stream().filter(member).toList(),
          used.keySet().stream().filter(member).toList(),
          lapses);
    }
  }

  /** A host uses all backends of its region and no others, or all if its region has none. */
  private static void checkRotation(
      FleetHost host,
      Work.CreateService work,
      List<Container> backends,
      Collection<Container> used,
      Consumer<Lapse> lapses) {
    String region = host.spec.allLabels().get(Routing.REGION_LABEL);
    Predicate<Container> nearby =
        c -> region != null && region.equals(c.host.spec.allLabels().get(Routing.REGION_LABEL));
    boolean anyNearby = Stream.concat(backends.stream(), used.stream()).anyMatch(nearby);
    for (Container backend : backends) {
      boolean wanted = !anyNearby || nearby.test(backend);
      if (wanted != used.contains(backend)) {
        lapses.accept(
            new Lapse(
                "INV-SYN-1",
                host,
                List.of(work, backend),
                "service %s %s backend %s"
                    .formatted(
                        work.name(), wanted ? "does not use" : "leaves its region for", backend)));
      }
    }
  }
}
