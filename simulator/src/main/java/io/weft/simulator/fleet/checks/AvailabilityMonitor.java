package io.weft.simulator.fleet.checks;

import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.RelayGraph;
import io.weft.simulator.scenario.FaultKind;
import io.weft.simulator.scenario.Protocol;
import java.util.List;

/**
 * INV-RAFT-2: a healthy, mutually connected quorum commits, whatever happens to the other hosts. It
 * only watches the workload's writes, because its own would keep Raft from going idle.
 */
final class AvailabilityMonitor {
  private static final String INVARIANT = "INV-RAFT-2";

  /** The time that a quorum has to commit: a link's timeout, and as long again for an election. */
  private static final long BOUND_MILLIS = 30_000;

  /** A write fails within this time, so a longer silence means that no client is waiting. */
  private static final long NO_DEMAND_NANOS = 20_000_000_000L;

  private final Fleet fleet;
  private final QuorumLoss quorum;
  private final Measures measures;
  private final RelayGraph graph;
  private final long boundNanos;
  private long gapSinceNanos;
  private long demandUntilNanos = -1;

  AvailabilityMonitor(Fleet fleet, QuorumLoss quorum, Measures measures) {
    this.fleet = fleet;
    this.quorum = quorum;
    this.measures = measures;
    graph = new RelayGraph(fleet);
    boundNanos =
        FleetHost.millis(
            BOUND_MILLIS + fleet.bounds().registryMillis() + fleet.bounds().relayMillis());
  }

  void requested() {
    long nowNanos = fleet.world().nowNanos();
    if (nowNanos > demandUntilNanos) {
      gapSinceNanos = nowNanos;
    }
    demandUntilNanos = nowNanos + NO_DEMAND_NANOS;
  }

  void committed() {
    long nowNanos = fleet.world().nowNanos();
    measures.count(Measures.COMMITS);
    if (nowNanos <= demandUntilNanos) {
      measures.writeGap(nowNanos - gapSinceNanos);
      // A shorter fault could not have caused a gap beyond the bound.
      if (fleet
          .disruptions()
          .since(nowNanos, fault -> fault.untilNanos() - fault.fromNanos() > boundNanos)) {
        fleet.findings().exercised(INVARIANT);
      }
    }
    demandUntilNanos = -1;
  }

  /** A request to this host timed out, or was refused for lack of a quorum. */
  void failed(FleetHost host) {
    requested();
    long gapNanos = fleet.world().nowNanos() - gapSinceNanos;
    measures.writeGap(gapNanos);
    if (gapNanos > boundNanos
        && isHealthy(host)
        && quorum.configurations().stream().allMatch(voters -> reachesQuorum(host, voters))) {
      fleet
          .findings()
          .violated(
              INVARIANT,
              host,
              "no write has committed for %d s, although it reaches a healthy, connected quorum"
                  .formatted(gapNanos / 1_000_000_000));
    }
  }

  private boolean reachesQuorum(FleetHost host, List<NodeId> voters) {
    return hasClique(
        fleet.hosts().stream()
            .filter(voter -> voters.contains(voter.identity()) && isHealthy(voter))
            .filter(voter -> voter == host || areConnected(host, voter))
            .toList(),
        voters.size() / 2 + 1);
  }

  private boolean hasClique(List<FleetHost> hosts, int size) {
    if (size == 0 || hosts.size() < size) {
      return size == 0;
    }
    List<FleetHost> rest = hosts.subList(1, hosts.size());
    return hasClique(
            rest.stream().filter(host -> areConnected(hosts.getFirst(), host)).toList(), size - 1)
        || hasClique(rest, size);
  }

  private boolean isHealthy(FleetHost host) {
    return host.running()
        && !host.disk().lostLog
        && !fleet.disruptions().mayMissRemoval(host)
        && !fleet
            .disruptions()
            .since(
                fleet.world().nowNanos() - boundNanos,
                fault ->
                    fault.names(host.number)
                        && !fault.is(FaultKind.DUPLICATE, FaultKind.REORDER, FaultKind.MTU));
  }

  private boolean areConnected(FleetHost a, FleetHost b) {
    return graph.adjacent(a, b)
        && !fleet
            .disruptions()
            .since(
                fleet.world().nowNanos() - boundNanos,
                fault ->
                    fault.separates(Protocol.TCP, a.number, b.number)
                        || fault.separates(Protocol.UDP, a.number, b.number));
  }
}
