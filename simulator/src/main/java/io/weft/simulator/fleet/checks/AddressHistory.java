package io.weft.simulator.fleet.checks;

import io.weft.overlay.agent.HostCore;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.security.identity.NodeId;
import io.weft.simulator.checker.AddressChecker;
import io.weft.simulator.checker.Exemption;
import io.weft.simulator.checker.SetFullChecker;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.HostKernel;
import io.weft.simulator.history.AddressCalls;
import io.weft.simulator.history.HistoryRecorder;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The clients' history of attaches and detaches, for the chaos suite's checkers: no address is
 * assigned twice, and no acknowledged endpoint is lost.
 */
public final class AddressHistory {
  /** Hosts in the final read; {@link Convergence} checks that the others agree. */
  private static final int READERS = 5;

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final Fleet fleet;
  private final HistoryRecorder history;
  private final InvariantMonitor monitor;

  /** The endpoints that were acknowledged and not detached since, by ID. */
  private final Map<String, Attached> live = new TreeMap<>();

  private int calls;

  private record Attached(FleetHost host, EndpointRecord endpoint) {}

  public AddressHistory(Fleet fleet, InvariantMonitor monitor) {
    this.fleet = fleet;
    this.monitor = monitor;
    this.history = fleet.history();
  }

  /** One request, from a client of its own. It stays open if no response comes. */
  public record Call(HistoryRecorder history, String user, String f, ObjectNode asked) {
    public void done() {
      history.ok(user, f, asked);
    }

    /** Records a refusal as indeterminate, because the request may have had a partial effect. */
    public void refused(String why) {
      history.info(user, f, why);
    }
  }

  public Call attaching(FleetHost host) {
    return call(AddressCalls.ATTACH, JSON.objectNode().put("host", host.identity().shortForm()));
  }

  public void attached(Call call, FleetHost host, EndpointRecord endpoint) {
    if (!fleet.isLarge()) {
      look(); // the address's former owner may have been destroyed since the last check
    }
    history.ok(call.user(), call.f(), json(host.identity(), endpoint));
    live.put(endpoint.id(), new Attached(host, endpoint));
  }

  /** Records the endpoints that a fault has just destroyed. Any other loss fails the history. */
  public void look() {
    Set<FleetHost> owners = live.values().stream().map(Attached::host).collect(Collectors.toSet());
    for (FleetHost host : fleet.hosts()) {
      if (!owners.contains(host)) {
        continue;
      }
      if (monitor.ways().exemptions().mayLoseEndpoints(host)) {
        excuse(each -> each.host() == host && !exists(each));
      }
      if (!host.spec.isAdmin() && host.kernel().isExpired(host.wallMillis())) {
        excuse(each -> each.host() == host && !monitor.truth().view().active(host.identity()));
      }
    }
  }

  private boolean exists(Attached each) {
    HostKernel.Port port = each.host().kernel().ports().get(each.endpoint().id());
    return port != null && monitor.ways().isThere(each.host(), port);
  }

  /**
   * Records each lost endpoint as a detach with an unknown outcome, so that the checkers accept its
   * loss.
   */
  private void excuse(Predicate<Attached> lost) {
    for (Attached each : live.values().stream().filter(lost).toList()) {
      fleet.findings().exempt(Exemption.ADDRESS_HISTORY, "INV-IPAM-1", "INV-SYN-1");
      detaching(each.endpoint().id()).refused("lost to a fault");
    }
  }

  public Call detaching(String id) {
    live.remove(id);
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

  /** Does the final reads and checks the history. Call this after convergence. */
  public void check() {
    if (calls == 0 || fleet.world().halted()) {
      return;
    }
    excuse(each ->
        (fleet.disruptions().silenced().contains(each.host().identity()) && !each.host().running())
            || monitor.truth().view().networkById(each.endpoint().networkId()).isEmpty());
    int readers = fleet.scenario().expect().checks("INV-MEM-5") ? READERS : 0;
    for (FleetHost host : fleet.running().stream().limit(readers).toList()) {
      HostCore core = host.core();
      if (fleet.running().stream().anyMatch(peer -> monitor.mayIgnore(host, peer))) {
        fleet.findings().exempt(Exemption.REPLICA_STALE, "INV-IPAM-1", "INV-SYN-1");
      } else if (core != null) {
        fleet.findings().checked("INV-SYN-1");
        read(host.spec.name(), core);
      }
    }
    fleet
        .findings()
        .checkHistory(fleet.history().history(), new AddressChecker(), new SetFullChecker());
  }

  private void read(String observer, HostCore core) {
    ObjectNode shown = JSON.objectNode().put("observer", observer);
    ArrayNode ids = shown.putArray("ids");
    core.liveEndpoints()
        .values()
        .forEach(owned -> owned.forEach(endpoint -> ids.add(endpoint.id())));
    call(AddressCalls.SHOWN, shown).done();
    if (monitor.quorumDestroyed()) {
      fleet.findings().exempt(Exemption.NO_QUORUM, "INV-IPAM-1");
      return; // replicas may disagree on the leases
    }
    fleet.findings().checked("INV-IPAM-1");
    core.registry()
        .networks()
        .forEach(network -> call(AddressCalls.READ, view(observer, core, network.id())).done());
  }

  private static ObjectNode view(String observer, HostCore core, String network) {
    ObjectNode view = JSON.objectNode().put("network", network).put("observer", observer);
    ArrayNode endpoints = view.putArray("endpoints");
    core.liveEndpoints()
        .forEach((owner, owned) ->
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
