package io.weft.simulator.fleet;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.security.identity.NodeId;
import io.weft.simulator.checker.AddressChecker;
import io.weft.simulator.checker.Exemption;
import io.weft.simulator.checker.SetFullChecker;
import io.weft.simulator.history.AddressCalls;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.scenario.FaultKind;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.Work;

/**
 * What users were told of their endpoints, in the words of the chaos suite's histories, and judged
 * by its checkers: no address twice, and nothing lost that was acknowledged.
 */
final class AddressHistory {
  /** So many hosts are read in the end; that all others agree is {@link Convergence}'s to see. */
  private static final int READERS = 5;

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final Fleet fleet;
  private final HistoryRecorder history;
  private int calls;

  AddressHistory(Fleet fleet) {
    this.fleet = fleet;
    this.history = fleet.history();
  }

  /** One call, of a user of its own. One that is never answered stays open. */
  record Call(HistoryRecorder history, String user, String f, ObjectNode asked) {
    void attached(NodeId host, EndpointRecord endpoint) {
      history.ok(user, f, json(host, endpoint));
    }

    void done() {
      history.ok(user, f, asked);
    }

    /** A refusal may come when some of it is done. */
    void refused(String why) {
      history.info(user, f, why);
    }
  }

  Call attaching(FleetHost host) {
    return call(AddressCalls.ATTACH, JSON.objectNode().put("host", host.identity().shortForm()));
  }

  Call detaching(String id) {
    return call(AddressCalls.DETACH, JSON.objectNode().put("id", id));
  }

  private Call call(String f, ObjectNode value) {
    Call call = new Call(history, "tenant-" + ++calls, f, value);
    history.invoke(call.user(), f, value);
    return call;
  }

  private static ObjectNode json(NodeId host, EndpointRecord endpoint) {
    return JSON.objectNode()
        .put("id", endpoint.id())
        .put("network", endpoint.networkId())
        .put("ip", endpoint.ips().getFirst().getHostAddress())
        .put("host", host.shortForm());
  }

  /** Reads and judges; at a moment at which all hosts agree. */
  void judge() {
    if (calls == 0 || fleet.world().halted()) {
      return;
    }
    if (!canBeJudged(fleet.scenario())) {
      fleet.findings().exempt(Exemption.ADDRESS_HISTORY);
      return;
    }
    for (FleetHost host : fleet.running().stream().limit(READERS).toList()) {
      HostCore core = host.core();
      if (core != null) {
        read(host.spec.name(), core);
      }
    }
    fleet
        .findings()
        .checkHistory(fleet.history().history(), new AddressChecker(), new SetFullChecker());
  }

  /** Whether endpoints end only when their users say so, and have addresses of IPv4. */
  private static boolean canBeJudged(Scenario scenario) {
    return scenario.expect().judges("INV-MEM-5")
        && scenario.faults().stream().noneMatch(AddressHistory::endsEndpoints)
        && scenario.workload().stream()
            .noneMatch(
                work ->
                    work instanceof Work.RemoveHost
                        || work instanceof Work.RemoveNetwork
                        || (work instanceof Work.CreateNetwork made
                            && made.subnet().contains(":")));
  }

  private static boolean endsEndpoints(FaultSpec fault) {
    return switch (fault) {
      case FaultSpec.Crash crash ->
          crash.forMillis() == 0 || crash.loseUnsynced() || crash.tornWrite();
      case FaultSpec.DiskCopy f -> f.kind() == FaultKind.RESTORE || f.kind() == FaultKind.MIGRATE;
      case FaultSpec.Wipe _, FaultSpec.Leave _, FaultSpec.CorruptFile _ -> true;
      default -> false;
    };
  }

  private void read(String observer, HostCore core) {
    ObjectNode shown = JSON.objectNode().put("observer", observer);
    ArrayNode ids = shown.putArray("ids");
    core.endpoints().values().forEach(owned -> owned.forEach(endpoint -> ids.add(endpoint.id())));
    call(AddressCalls.SHOWN, shown).done();
    core.registry()
        .networks()
        .forEach(network -> call(AddressCalls.READ, view(observer, core, network.id())).done());
  }

  private static ObjectNode view(String observer, HostCore core, String network) {
    ObjectNode view = JSON.objectNode().put("network", network).put("observer", observer);
    ArrayNode endpoints = view.putArray("endpoints");
    core.endpoints()
        .forEach(
            (owner, owned) ->
                owned.stream()
                    .filter(endpoint -> endpoint.networkId().equals(network))
                    .forEach(endpoint -> endpoints.add(json(owner, endpoint))));
    ArrayNode leases = view.putArray("leases");
    for (Lease lease : core.registry().leases()) {
      if (lease.networkId().equals(network) && lease.state() == LeaseState.LEASED) {
        leases
            .addObject()
            .put("block", lease.block().toString())
            .put("holder", lease.holder().shortForm())
            .put("state", "held");
      }
    }
    return view;
  }
}
