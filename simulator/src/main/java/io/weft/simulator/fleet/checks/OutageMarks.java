package io.weft.simulator.fleet.checks;

import io.weft.overlay.agent.HostCore;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Marks the rare states of offline hosts, full disks and single-voter clusters. */
public final class OutageMarks {
  private final Fleet fleet;
  private final Set<Integer> startedOffline = new TreeSet<>();
  private @Nullable NodeId standby;

  OutageMarks(Fleet fleet) {
    this.fleet = fleet;
  }

  void started(FleetHost host) {
    startedOffline.remove(host.number);
    if (host.disk().ranBefore && isOffline(host)) {
      startedOffline.add(host.number);
      fleet.findings().mark("started-offline");
    }
    if (!host.disk().hasSpace()) {
      fleet.findings().mark("started-on-full-disk");
    }
  }

  void attached(FleetHost host) {
    if (startedOffline.contains(host.number) && isOffline(host)) {
      fleet.findings().mark("attached-offline");
    }
  }

  private boolean isOffline(FleetHost host) {
    return fleet.hosts().stream()
        .filter(other -> other != host)
        .noneMatch(other ->
            fleet.fabric().tcpPasses(host.number, other.number)
                || fleet.fabric().udpPasses(host.number, other.number));
  }

  /** Called as a full disk gets space again. */
  public static void diskFreed(Fleet fleet, FleetHost host) {
    HostCore core = host.core();
    if (core != null) {
      core.problems().stream()
          .map(problem -> problem.code())
          .filter(code -> code.equals("disk-write-failed") || code.equals("raft-log-failed"))
          .forEach(fleet.findings()::mark);
    }
  }

  void committed(RegistryView view) {
    NodeId current = view.standby().orElse(null);
    if (current != null && !current.equals(standby)) {
      fleet.findings().mark(standby == null ? "standby-appointed" : "standby-replaced");
    }
    standby = current;
  }
}
