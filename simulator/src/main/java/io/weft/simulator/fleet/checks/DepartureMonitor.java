package io.weft.simulator.fleet.checks;

import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Token;
import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.WorkerSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * INV-SEC-8: a host that has left, or was removed or replaced, stays out. The scenario says which
 * hosts are ephemeral.
 */
final class DepartureMonitor {
  private static final String INVARIANT = "INV-SEC-8";

  private final Fleet fleet;
  private final RaftTruth truth;
  private final Set<NodeId> out = new TreeSet<>();

  /** The latest CA rotation whose key each host was given. */
  private final Map<NodeId, Integer> heldCa = new TreeMap<>();

  DepartureMonitor(Fleet fleet, RaftTruth truth) {
    this.fleet = fleet;
    this.truth = truth;
  }

  /** Checks the registry after each log entry. */
  void committed() {
    RegistryView view = truth.view();
    view.caKeyHolders().forEach(host -> heldCa.put(host.id(), view.caRotation().number()));
    for (Host host : view.hosts()) {
      if (host.state() != HostState.ACTIVE && !isEphemeral(host)) {
        out.add(host.id());
        fleet.findings().exercised(INVARIANT);
      } else if (out.contains(host.id())) {
        fleet
            .findings()
            .violated(INVARIANT, fleet.byId(host.id()), "has returned under its former identity");
      }
    }
    for (Token token : out.isEmpty() ? List.<Token>of() : view.tokens()) {
      if (!token.revoked() && token.usedBy().stream().anyMatch(out::contains)) {
        fleet
            .findings()
            .violated(
                INVARIANT, null, "token " + token.id() + " of a departed host is not revoked");
      }
    }
  }

  private boolean isEphemeral(Host host) {
    FleetHost machine = fleet.byName(host.name());
    WorkerSpec worker = machine == null ? null : machine.spec.worker();
    return worker != null && worker.ephemeralMillis() > 0;
  }

  /** Adds what a cluster with a quorum has yet to do. A CA rotation needs every member. */
  void pending(List<FleetHost> running, Unmet missing) {
    RegistryView view = truth.view();
    Set<NodeId> present = running.stream().map(FleetHost::identity).collect(Collectors.toSet());
    boolean complete =
        view.hosts().stream()
            .allMatch(host -> host.state() != HostState.ACTIVE || present.contains(host.id()));
    for (NodeId id : running.isEmpty() ? Set.<NodeId>of() : out) {
      if (!view.revoked(id)) {
        missing.add(
            INVARIANT, running.getFirst(), "still admits the departed host " + id.shortForm());
      } else if (complete && heldCa.getOrDefault(id, -1) == view.caRotation().number()) {
        missing.add(
            INVARIANT,
            running.getFirst(),
            "still has the CA whose key the departed host " + id.shortForm() + " held");
      }
    }
  }
}
