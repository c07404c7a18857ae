package io.weft.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.link.PeerLink;
import io.weft.hostnet.service.TrafficReader;
import io.weft.node.api.WeftVersion;
import io.weft.node.control.ControlLoop;
import io.weft.node.control.CoreClient;
import io.weft.node.dns.pipeline.DnsStats;
import io.weft.node.health.Health;
import io.weft.node.health.HealthMonitor;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.health.AddressUse;
import io.weft.overlay.health.Quorum;
import io.weft.overlay.registry.Service;
import io.weft.overlay.service.Backend;
import io.weft.overlay.service.Rotation;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The control plane's metrics, sampled once for each scrape or export. */
public final class AgentMetrics {
  private static final Logger LOG = LoggerFactory.getLogger(AgentMetrics.class);

  /** The gauges whose series' presence is their meaning; see {@link StateGauge}. */
  private static final Set<String> STATES = Set.of("weft.warning", "weft.service.backends");

  private record Family(String name, String help) {}

  /** The gauges of one scrape. */
  private static final class Sample {
    private final Map<Family, Map<Tags, Number>> rows = new HashMap<>();

    private boolean balances;
    private List<LocalEndpoint> endpoints = List.of();

    void gauge(String name, String help, Number value, String... tags) {
      rows.computeIfAbsent(new Family(name, help), _ -> new HashMap<>()).put(Tags.of(tags), value);
    }
  }

  private final MeterRegistry registry;
  private final MetricRegistries registries;
  private final CoreClient calls;
  private final HealthMonitor monitor;
  private final PolicyMetrics policy;
  private final CounterFamily connections;
  private final ContainerMetrics containers;
  private final Map<Family, MultiGauge> gauges = new HashMap<>();

  public AgentMetrics(
      MetricRegistries registries, ControlLoop loop, HealthMonitor monitor, DnsStats dns) {
    this.registries = registries;
    this.registry = registries.all();
    this.calls = new CoreClient(loop);
    this.monitor = monitor;
    policy = new PolicyMetrics(registry);
    containers = new ContainerMetrics(registry);
    connections =
        new CounterFamily(
            registry,
            "weft.service.connections",
            "Connections and UDP flows that this host has balanced",
            "service");
    ProcessMetrics.bind(registry);
    Gauge.builder("weft.build.info", () -> 1)
        .description("Always 1; the labels identify the build")
        .tags("version", WeftVersion.current(), "java_version", Runtime.version().toString())
        .register(registry);
    FunctionCounter.builder("weft.datagrams.dropped", loop, ControlLoop::droppedDatagrams)
        .description("Datagrams dropped because the control loop queue was full or too slow")
        .register(registry);
    FunctionCounter.builder("weft.cpu.wait", loop, ControlLoop::cpuWaitSeconds)
        .baseUnit("seconds")
        .description("Time that the control thread waited for a CPU")
        .register(registry);
    Gauge.builder("weft.timeout.stretch", loop, ControlLoop::stretch)
        .description("Factor by which overload lengthens timeouts; 1 with enough CPU time")
        .register(registry);
    for (DnsStats.Result result : DnsStats.Result.values()) {
      FunctionCounter.builder("weft.dns.queries", dns, stats -> (double) stats.count(result))
          .description("DNS queries of local endpoints, by result")
          .tag("result", label(result))
          .register(registry);
    }
  }

  /**
   * All metrics in the Prometheus text format.
   *
   * @throws ApiException if the control loop is stuck
   */
  public synchronized String scrape() {
    Sample sample = calls.read(AgentMetrics::sampleCore);
    monitor.addresses().forEach(subnet -> addAddresses(sample, subnet));
    addHealth(sample, monitor.check());
    connections.update(sample.balances ? TrafficReader.connectionTotals() : Map.of());
    updateContainers(sample.endpoints);
    for (Family family : sample.rows.keySet()) {
      MeterRegistry target = STATES.contains(family.name()) ? registries.page() : registry;
      gauges.computeIfAbsent(
          family, f -> MultiGauge.builder(f.name()).description(f.help()).register(target));
    }
    gauges.forEach(
        (family, gauge) -> set(family, gauge, sample.rows.getOrDefault(family, Map.of())));
    return registries.scrape();
  }

  private void updateContainers(List<LocalEndpoint> endpoints) {
    try {
      containers.update(ContainerStats.read(endpoints), System.nanoTime());
    } catch (RuntimeException e) {
      // The other metrics must still be served. Frozen counters would look like no loss.
      LOG.warn("event=container-counters-unavailable cause=\"{}\"", e.toString());
      containers.update(List.of(), System.nanoTime());
    }
  }

  private void set(Family family, MultiGauge gauge, Map<Tags, Number> values) {
    List<MultiGauge.Row<?>> rows = new ArrayList<>();
    values.forEach((tags, value) -> rows.add(MultiGauge.Row.of(tags, value)));
    gauge.register(rows, true);
    if (STATES.contains(family.name())) {
      registries.exportState(family.name(), family.help(), values);
    }
  }

  public PolicyMetrics policy() {
    return policy;
  }

  private static Sample sampleCore(HostQueries core) {
    Sample sample = new Sample();
    sample.endpoints = core.localEndpoints();
    List<MemberState> members = core.members().stream().map(Member::state).toList();
    for (MemberState state : MemberState.values()) {
      sample.gauge(
          "weft.members",
          "Members in each state",
          Collections.frequency(members, state),
          "state",
          label(state));
    }
    sample.gauge(
        "weft.relay.circuits",
        "Tunnels of other hosts that this host relays, per direction",
        core.relayedTunnels());
    long links = core.links().stream().filter(PeerLink::up).count();
    long rejected = core.rejected().values().stream().mapToLong(Long::longValue).sum();
    sample.gauge("weft.links", "Established TLS links", links, "state", "up");
    sample.gauge(
        "weft.links",
        "Established TLS links",
        core.links().stream().filter(link -> !core.linkRelays(link.id()).isEmpty()).count(),
        "state",
        "relayed");
    sample.gauge(
        "weft.inputs.rejected", "Inputs rejected since the start", rejected, "state", "total");
    sample.gauge(
        "weft.endpoints", "Endpoints on this host", sample.endpoints.size(), "state", "local");
    sample.gauge(
        "weft.registry.index",
        "Log index of the local replica",
        core.registryIndex(),
        "state",
        "applied");
    boolean leads = core.engine().role() == EngineStatus.Role.LEADER;
    sample.gauge("weft.raft.leader", "1 if this host is the Raft leader", leads ? 1 : 0);
    sample.gauge("weft.raft.term", "Raft term; 0 on a non-voter", core.engine().term());
    addServices(sample, core);
    addExpiry(sample, "host", core.identity().certificate());
    addExpiry(sample, "ca", core.identity().caCertificate());
    return sample;
  }

  private static void addServices(Sample sample, ServiceQueries core) {
    sample.balances = !core.plannedServices().isEmpty();
    for (Service service : core.balancedServices()) {
      List<Backend> backends = core.backends(service.name());
      sample.gauge(
          "weft.service.active.backends",
          "Backends that get this host's new connections",
          Rotation.active(service.balancing(), backends).size(),
          "service",
          service.name());
      backends.stream()
          .collect(Collectors.groupingBy(Backend::state, Collectors.counting()))
          .forEach((state, count) ->
              sample.gauge(
                  "weft.service.backends",
                  "Backends in each state",
                  count,
                  "service",
                  service.name(),
                  "state",
                  state.label()));
    }
  }

  private static void addExpiry(Sample sample, String kind, X509Certificate certificate) {
    sample.gauge(
        "weft.certificate.expiry.timestamp.seconds",
        "Unix time at which a certificate expires",
        certificate.getNotAfter().toInstant().getEpochSecond(),
        "certificate",
        kind);
  }

  private static void addAddresses(Sample sample, AddressUse use) {
    String[] tags = {"network", use.network(), "subnet", use.subnet()};
    sample.gauge("weft.addresses.used", "Addresses in use", use.used(), tags);
    sample.gauge("weft.addresses.free", "Assignable addresses not in use", use.free(), tags);
    sample.gauge("weft.blocks.free", "Address blocks available for lease", use.freeBlocks(), tags);
  }

  private static void addHealth(Sample sample, Health health) {
    Quorum quorum = health.quorum();
    sample.gauge(
        "weft.quorum", "1 if this host reaches a registry quorum", quorum.available() ? 1 : 0);
    sample.gauge("weft.voters", "Voters of the registry", quorum.voters().size());
    sample.gauge("weft.voters.reachable", "Voters that are alive", quorum.reachable());
    boolean unenforced =
        health.problems().stream().anyMatch(p -> p.code().equals("policy-unenforced"));
    sample.gauge(
        "weft.policy.unenforced", "1 if a policy is not enforced on this host", unenforced ? 1 : 0);
    health.warnings().stream()
        .map(w -> List.of("code", w.code(), "level", w.level()))
        .distinct()
        .forEach(tags ->
            sample.gauge(
                "weft.warning",
                "1 for each kind of current warning",
                1,
                tags.toArray(String[]::new)));
  }

  private static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
