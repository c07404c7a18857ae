package io.weft.simulator.fleet.checks;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.dns.HostProbe;
import io.weft.overlay.records.WeftLabels;
import io.weft.security.identity.NodeId;
import io.weft.simulator.checker.Exemption;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.Probes;
import io.weft.simulator.fleet.model.RelayGraph;
import io.weft.simulator.scenario.FaultKind;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.FeatureWork;
import io.weft.simulator.scenario.Invariants;
import io.weft.simulator.scenario.Work;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Runs the checks of services, policy, DNS, routes and limits. A {@link Lapse} is a violation once
 * it has lasted for the bound, in total, while the injected faults stayed the same.
 */
public final class FeatureMonitor implements Probes {
  private static final long INTERVAL_MILLIS = 2_000;

  private final Fleet fleet;
  private final RaftTruth truth;
  private final FrameWays ways;
  private final RelayGraph graph;
  private final Containers containers;
  private final RoundTrips trips;
  private final QuorumLoss quorum;
  private final Services services;
  private final SubnetRoutes routes;
  private final PolicyMonitor policies;
  private final DnsChecker dns;
  private final RequestedSettings requested = new RequestedSettings();
  private final BandwidthChecker bandwidth;
  final IdentityChecker identities;
  private final boolean used;
  private final long boundMillis;
  private final Map<List<Object>, Long> lapsedMillis = new LinkedHashMap<>();
  private long checkedMillis;

  FeatureMonitor(Fleet fleet, RaftTruth truth, FrameWays ways, QuorumLoss quorum) {
    this.quorum = quorum;
    this.fleet = fleet;
    this.truth = truth;
    this.ways = ways;
    graph = new RelayGraph(fleet);
    containers = new Containers(fleet, ways);
    trips = new RoundTrips(fleet, containers);
    services = new Services(fleet, truth, containers, trips);
    routes = new SubnetRoutes(fleet, truth, trips);
    policies = new PolicyMonitor(fleet, containers, ways.exemptions());
    dns = new DnsChecker(fleet.findings());
    bandwidth = new BandwidthChecker(fleet.findings(), requested);
    identities = new IdentityChecker(fleet, truth, containers);
    used = fleet.scenario().workload().stream().anyMatch(FeatureMonitor::usesFeature);
    boundMillis =
        Math.max(
            Invariants.featureBoundMillis(fleet.scenario().expect()),
            fleet.bounds().featureMillis());
  }

  private static boolean usesFeature(Work work) {
    return work instanceof FeatureWork
        || (work instanceof Work.Attach attach
            && (attach.dns()
                || attach.labels().keySet().stream().anyMatch(WeftLabels.BANDWIDTH::contains)));
  }

  /** Takes each log entry at its first commit. */
  void committed(byte[] command) {
    if (used) {
      requested.committed(command, truth.lastResult());
    }
  }

  public Containers containers() {
    return containers;
  }

  public Services services() {
    return services;
  }

  public SubnetRoutes routes() {
    return routes;
  }

  /** Flushes the firewall of each host with an endpoint in this network. */
  public void flushRuleset(String network) {
    containers.wired().stream()
        .filter(container -> container.order.network().equals(network))
        .map(container -> container.host)
        .distinct()
        .forEach(policies::flushRuleset);
  }

  PolicyMonitor policies() {
    return policies;
  }

  @Override
  public boolean serves(String endpointId) {
    return containers.byId(endpointId).filter(services::serves).isPresent();
  }

  @Override
  public boolean responds(int from, HostProbe probe) {
    boolean responds =
        switch (probe) {
          case HostProbe.Ping ping ->
              containers.on(fleet.host(from)).stream()
                  .anyMatch(c ->
                      c.order.netns().equals(ping.netns())
                          && trips.responder(c, IpAddress.of(ping.target())).isPresent());
          case HostProbe.Ports ports -> {
            int to = fleet.fabric().addressing().hostAt(from, ports.address());
            yield to != 0 && !fleet.host(to).machineOff() && fleet.fabric().tcpPasses(from, to);
          }
        };
    if (responds) {
      fleet.findings().mark("names-kept");
    }
    return responds;
  }

  void look() {
    long now = fleet.world().nowNanos() / 1_000_000;
    if (!used || now < checkedMillis + INTERVAL_MILLIS) {
      return;
    }
    boolean steady = fleet.disruptions().planned().stream().allMatch(fault -> isSteady(fault, now));
    checkedMillis = now;
    if (now <= fleet.scenario().durationMillis()) {
      fleet.running().forEach(policies::resolve);
    }
    if (!steady) {
      lapsedMillis.clear();
    }
    for (Lapse lapse : lapses()) {
      if (!steady) {
        fleet.findings().tolerated(Exemption.FEATURES_RECOVERING, lapse.invariant());
      } else if (lapsedMillis.merge(
                  List.of(lapse.invariant(), lapse.host(), lapse.subject()),
                  INTERVAL_MILLIS,
                  Long::sum)
              > boundMillis
          && !fleet.world().halted()) {
        fleet
            .findings()
            .violated(
                lapse.invariant(),
                lapse.host(),
                "%s (for over %d s)".formatted(lapse.detail(), boundMillis / 1_000));
      }
    }
  }

  /** Whether a fault is yet to come, long over, or one that the hosts must work around. */
  private boolean isSteady(FaultSpec fault, long now) {
    long end = fleet.scenario().endMillis(fault);
    boolean crash = fault.kind() == FaultKind.CRASH;
    boolean constant = crash || (fault.kind().cuts() && fault.kind() != FaultKind.FLAP);
    boolean inPlace =
        fault.atMillis() <= checkedMillis && (now < end || (crash && fault.forMillis() == 0));
    return now < fault.atMillis() || now >= end + boundMillis || (constant && inPlace);
  }

  /** The guarantees that should hold now, but do not. */
  List<Lapse> lapses() {
    if (!used) {
      return List.of();
    }
    List<Lapse> lapses = new ArrayList<>();
    List<FleetHost> members = fleet.running().stream().filter(ways::isMember).toList();
    List<Container> live = containers.wired().stream().filter(containers::isLive).toList();
    for (FleetHost host : members) {
      if (fleet.audits(host)) {
        Viewpoint view = viewpoint(host, members, live);
        policies.check(view, lapses::add);
        services.check(view, lapses::add);
        routes.check(view, lapses::add);
        routes.checkDeclared(view, requested, lapses::add);
        bandwidth.check(view, lapses::add);
        identities.check(view, lapses::add);
        if (dns.checkCustom(view, requested, lapses::add)) {
          fleet.findings().mark("custom-record-served");
        }
        dns.check(view, lapses::add);
      }
    }
    return Collections.unmodifiableList(lapses);
  }

  private Viewpoint viewpoint(FleetHost host, List<FleetHost> members, List<Container> live) {
    HostCore core = Objects.requireNonNull(host.core());
    Set<FleetHost> hosts = new LinkedHashSet<>(graph.reachable(host, members));

    List<NodeId> voters = truth.view().wantedVoters();
    long votes =
        hosts.stream().filter(h -> voters.contains(h.identity()) && !h.disk().lostLog).count();
    return new Viewpoint(
        host,
        core,
        hosts,
        live.stream().filter(c -> hosts.contains(c.host)).toList(),
        // The registry's voters count only once Raft has admitted them, which needs a quorum too.
        votes * 2 > voters.size() && !quorum.isExcused(),
        fleet.findings());
  }
}
