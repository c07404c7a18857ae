package io.weft.simulator.fleet.checks;

import io.weft.gossip.Member;
import io.weft.overlay.agent.HostCore;
import io.weft.security.identity.NodeId;
import io.weft.simulator.checker.Exemption;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * INV-SYN-2: once a host has dropped a deleted endpoint, it never reappears there.
 *
 * <p>After an owner restarts, peers may expire its stale records and then replay its writes,
 * including a put that precedes a delete. A removal therefore counts only on a host that has caught
 * up with the owner.
 */
final class DeletionMonitor {
  /** Checks only every nth tick, since each check reads all hosts' views. */
  private static final int TICKS_PER_CHECK = 4;

  /** Time for a restarted owner's records to reach all peers. */
  private static final long SETTLED_NANOS = 50_000_000_000L;

  /** A host's current run, and when it was first observed. */
  private record Run(long number, long sinceNanos) {}

  /** The endpoints that a host has seen during one run. */
  private record History(long life, Shown shown) {}

  private final Fleet fleet;
  private final Map<Integer, History> histories = new TreeMap<>();
  private final Map<Integer, Run> runs = new TreeMap<>();
  private int ticks;

  DeletionMonitor(Fleet fleet) {
    this.fleet = fleet;
  }

  void look() {
    if (ticks++ % TICKS_PER_CHECK != 0) {
      return;
    }
    Set<String> existing = new LinkedHashSet<>();
    for (FleetHost host : fleet.hosts()) {
      host.disk().local.endpoints().forEach(endpoint -> existing.add(endpoint.record().id()));
      Run run = runs.get(host.number);
      if (run == null || run.number() != host.life()) {
        runs.put(host.number, new Run(host.life(), fleet.world().nowNanos()));
      }
    }
    for (FleetHost host : fleet.hosts()) {
      HostCore core = host.core();
      if (core != null && host.running() && fleet.audits(host)) {
        look(host, core, existing);
      }
    }
  }

  private boolean isSettled(NodeId owner) {
    FleetHost host = fleet.byId(owner);
    Run run = host == null ? null : runs.get(host.number);
    return run != null && fleet.world().nowNanos() - run.sinceNanos() > SETTLED_NANOS;
  }

  /** Whether an endpoint of this owner that the host has just dropped must stay away. */
  private boolean isFinal(HostCore core, NodeId owner) {
    boolean settled =
        isSettled(owner)
            && (!mayLag(owner)
                || core.members().stream()
                    .anyMatch(m -> m.id().equals(owner) && m.present() && hasAll(m)));
    if (settled) {
      fleet.findings().exercised("INV-SYN-2");
    } else {
      fleet.findings().exempt(Exemption.DELETION_UNSETTLED, "INV-SYN-2");
    }
    return settled;
  }

  /** Whether a fault or a removal may have kept the owner's writes from its peers. */
  private boolean mayLag(NodeId owner) {
    FleetHost host = fleet.byId(owner);
    return host == null
        || fleet.disruptions().recent(_ -> true)
        || fleet.disruptions().removalUnderWay(host.number);
  }

  /** Whether this view of a member has all its writes. */
  private boolean hasAll(Member held) {
    FleetHost owner = fleet.byId(held.id());
    HostCore core = owner == null ? null : owner.core();
    return core != null && held.version() >= core.self().version();
  }

  private Shown shownBy(FleetHost host) {
    History history = histories.get(host.number);
    if (history == null || history.life() != host.life()) {
      history = new History(host.life(), new Shown());
      histories.put(host.number, history);
    }
    return history.shown();
  }

  private void look(FleetHost host, HostCore core, Set<String> existing) {
    Map<String, NodeId> now = new LinkedHashMap<>();
    core.liveEndpointSnapshot()
        .byHost()
        .forEach((owner, byId) -> byId.keySet().forEach(id -> now.put(id, owner)));

    shownBy(host)
        .look(now, existing, owner -> isFinal(core, owner))
        .ifPresent(id ->
            fleet
                .findings()
                .violated("INV-SYN-2", host, "shows deleted endpoint " + id + " again"));
  }
}
