package io.weft.simulator.fleet.checks;

import io.weft.gossip.IpText;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.identity.InstanceController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.PacketWalk;
import io.weft.simulator.fleet.model.RogueWorker;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.Work;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;

/**
 * INV-SEC-6: nothing that a {@link RogueWorker} sends takes effect. Its records and frames fall
 * under INV-SEC-7. Roles come from the scenario, not from the registry under test.
 */
final class WorkerMonitor {
  private static final String PEERS = "INV-SEC-6";
  private static final String SCOPES = "INV-SEC-7";

  private final Fleet fleet;
  private final RaftTruth truth;
  private final PacketWalk walk;
  private final WorkerEventCheck events;
  private final List<FleetHost> workers;
  private final List<FleetHost> rogues;
  private List<NodeId> voters = List.of();

  WorkerMonitor(Fleet fleet, RaftTruth truth, FrameWays ways) {
    this.fleet = fleet;
    this.truth = truth;
    walk = new PacketWalk(fleet);
    events = new WorkerEventCheck(fleet, ways);
    workers = fleet.hosts().stream().filter(host -> !host.spec.isAdmin()).toList();
    rogues = workers.stream().filter(host -> host.spec.isRogue()).toList();
  }

  /** Checks each log entry at its first commit. */
  void committed(byte[] command, byte[] result) {
    if (workers.isEmpty()) {
      return;
    }
    try {
      RegistryCodec.Envelope entry = RegistryCodec.decode(command);
      if (RogueWorker.sent(entry) && ResultCodec.decode(result) instanceof CommandResult.Done) {
        fleet
            .findings()
            .violated(
                PEERS,
                null,
                "the registry applied a worker's " + entry.command().getClass().getSimpleName());
      }
    } catch (MalformedRegistryException e) {
      throw new IllegalStateException("cannot decode a locally encoded command", e);
    }
    RegistryView view = truth.view();
    for (FleetHost worker : workers) {
      if (view.wantedVoters().contains(worker.identity())
          || view.wrappedCaKey(worker.identity()).isPresent()) {
        fleet.findings().violated(PEERS, worker, "is a worker, but votes or holds the CA key");
      }
    }
    if (!view.wantedVoters().containsAll(voters) && votersShouldStay()) {
      fleet.findings().violated(PEERS, null, "a voter was replaced without a fault");
    }
    voters = view.wantedVoters();
  }

  private boolean votersShouldStay() {
    Scenario scenario = fleet.scenario();
    return !rogues.isEmpty()
        && scenario.nats().isEmpty()
        && scenario.steps(Work.SetVoters.class).isEmpty()
        && scenario.hosts().stream().allMatch(host -> host.allLabels().isEmpty())
        && scenario.faults().stream()
            .allMatch(fault -> FleetHost.millis(fault.atMillis()) > fleet.world().nowNanos());
  }

  /**
   * Reports a violation if a dropped keyring was the rogue's, since the host would have used it
   * without a quorum.
   */
  void keyringDropped(FleetHost host, HostEvent event) {
    if (event.subject().equals("revision " + RogueWorker.INDEX)) {
      fleet.findings().violated(PEERS, host, "held a worker's false keyring");
    }
  }

  void userEvent(FleetHost host, HostEvent event) {
    events.received(host, Objects.requireNonNull(event.userEvent()));
  }

  void look() {
    if (rogues.isEmpty()) {
      return;
    }
    events.look();
    for (FleetHost host : fleet.hosts()) {
      HostCore core = host.core();
      if (core != null) {
        fleet.findings().exercised(PEERS);
        checkAgent(host, core);
      }
      if (host.kernel().paths().relays().stream()
          .anyMatch(entry -> entry.spi() == RogueWorker.SPI)) {
        fleet.findings().violated(PEERS, host, "installed a forged relay setup");
      }
      rogues.stream()
          .filter(rogue -> rogue != host && rogue.running())
          .forEach(rogue -> forgeFrames(rogue, host));
    }
  }

  private void checkAgent(FleetHost host, HostCore core) {
    if (core.registryIndex() >= RogueWorker.INDEX) {
      fleet.findings().violated(PEERS, host, "installed a worker's false registry");
    }
    if (host.disk().instance.state() == Instance.State.ROLLED_BACK) {
      fleet.findings().violated(PEERS, host, "stopped on a rollback claim");
    }
    if (core.members().stream().anyMatch(member -> member.address().equals(RogueWorker.MOVED))) {
      fleet.findings().violated(PEERS, host, "believed a false move");
    }
    core.controller(InstanceController.class)
        .problems(problem -> {
          if (problem.message().contains(RogueWorker.COPY.toString())) {
            fleet.findings().violated(PEERS, host, "yielded to an invented copy");
          }
        });
    for (FleetHost rogue : rogues) {
      if (core.registry().host(rogue.identity()).isEmpty()) {
        continue; // INV-SEC-7 is relative to the replica
      }
      // A reserved address may move to the rogue after it has copied its former owner.
      for (EndpointRecord e : core.liveEndpointSnapshot().of(rogue.identity()).values()) {
        if (e.aliases().contains(RogueWorker.OUTSIDE_NAME)) {
          fleet.findings().violated(SCOPES, host, "accepted a worker's name with a dot");
        }
        if (e.id().startsWith(RogueWorker.ENDPOINT_PREFIX) && !leases(rogue, e, core.registry())) {
          fleet
              .findings()
              .violated(
                  SCOPES, host, "accepted a worker's record of " + IpText.of(e.ips().getFirst()));
        }
      }
    }
  }

  private static boolean leases(FleetHost host, EndpointRecord endpoint, RegistryView view) {
    return view.leaseAt(endpoint.networkId(), IpAddress.of(endpoint.ips().getFirst()))
        .filter(lease -> lease.holder().equals(host.identity()))
        .isPresent();
  }

  /** Sends each endpoint a frame from its own address, and from the rogue's in other networks. */
  private void forgeFrames(FleetHost rogue, FleetHost victim) {
    for (LocalEndpoint target : victim.disk().local.endpoints()) {
      EndpointRecord to = target.record();
      forge(rogue, victim, to, to.mac(), to.ips().getFirst());
      for (LocalEndpoint own : rogue.disk().local.endpoints()) {
        EndpointRecord from = own.record();
        forge(rogue, victim, to, from.mac(), (from.vni() == to.vni() ? to : from).ips().getFirst());
      }
    }
  }

  private void forge(
      FleetHost rogue, FleetHost victim, EndpointRecord to, MacAddress mac, InetAddress ip) {
    fleet.findings().exercised(SCOPES);
    PacketWalk.End end =
        walk.forge(rogue, rogue.vtepOf(victim), to.vni(), new PacketWalk.Source(mac, ip), to.mac());
    if (end instanceof PacketWalk.Delivered) {
      fleet
          .findings()
          .violated(
              SCOPES,
              victim,
              "accepted a worker's frame from %s in VNI %d".formatted(IpText.of(ip), to.vni()));
    }
  }
}
