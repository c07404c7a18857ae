package io.weft.simulator.fleet.model;

import io.weft.overlay.config.WeftConfig;
import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The hosts and shared state of one run. */
public final class Fleet extends Environment {
  private static final int MAX_FULLY_AUDITED = 64;
  private static final int AUDITED = 16;

  private final Findings findings;
  private final Disruptions disruptions;
  private final HistoryRecorder history;
  private final SortedMap<Integer, FleetHost> hosts = new TreeMap<>();
  private final Map<String, FleetHost> byName = new LinkedHashMap<>();

  /** A cache: a host gets a new ID when it is reinstalled. */
  private final Map<NodeId, FleetHost> byId = new LinkedHashMap<>();

  private int endpointCount;

  public Fleet(Scenario scenario, long seed, RunObserver observer) {
    super(scenario, seed, observer);
    this.findings = new Findings(this);
    this.disruptions = new Disruptions(scenario, world());
    this.history = new HistoryRecorder(world()::nowNanos);
    WeftConfig settings = configuration(Map.of());
    for (ScenarioHost spec : scenario.hosts()) {
      FleetHost host =
          new FleetHost(
              this,
              hosts.values(),
              spec,
              fabric().addressing().address(spec.number()),
              spec.config().isEmpty() ? settings : configuration(spec.config()));
      hosts.put(spec.number(), host);
      byName.put(spec.name(), host);
      host.kernel().audited(audits(host));
      fabric().attach(spec.number(), new HostInbox(host, this::byId));
    }
  }

  /** Client operations and injected faults. */
  public HistoryRecorder history() {
    return history;
  }

  public Disruptions disruptions() {
    return disruptions;
  }

  public Findings findings() {
    return findings;
  }

  public Collection<FleetHost> hosts() {
    return hosts.values();
  }

  public FleetHost host(int number) {
    FleetHost host = hosts.get(number);
    if (host == null) {
      throw new IllegalArgumentException("no host " + number);
    }
    return host;
  }

  public @Nullable FleetHost byName(String name) {
    return byName.get(name);
  }

  /** The host with this ID, or null. */
  public @Nullable FleetHost byId(NodeId id) {
    FleetHost known = byId.get(id);
    if (known != null && known.identity().equals(id)) {
      return known;
    }
    for (FleetHost host : hosts.values()) {
      if (host.identity().equals(id)) {
        byId.put(id, host);
        return host;
      }
    }
    return null;
  }

  /** Whether checks that cost O(hosts) each must be sampled. */
  public boolean isLarge() {
    return scenario().hosts().size() > MAX_FULLY_AUDITED;
  }

  /** Whether this host's views and kernel are checked continuously, not only for convergence. */
  public boolean audits(FleetHost host) {
    return !isLarge() || host.number % (scenario().hosts().size() / AUDITED) == 1;
  }

  public List<FleetHost> running() {
    return hosts.values().stream().filter(FleetHost::running).toList();
  }

  /** The running hosts on which an operator can change the cluster. */
  public List<FleetHost> admins() {
    return running().stream().filter(host -> host.spec.isAdmin()).toList();
  }

  /** Returns an endpoint ID with a unique prefix. */
  public String nextEndpointId() {
    endpointCount++;
    return "%012x%08x".formatted(endpointCount * 0x1000001L, endpointCount);
  }
}
