package io.weft.simulator.fleet.run;

import static io.weft.simulator.fleet.run.ClientContext.MAX_TRIES;
import static io.weft.simulator.fleet.run.ClientContext.RETRY_NANOS;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.keys.KeyCommands;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.keyring.GossipKeys;
import io.weft.simulator.fleet.checks.AddressHistory;
import io.weft.simulator.fleet.checks.InvariantMonitor;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.FeatureWork;
import io.weft.simulator.scenario.Work;
import java.util.List;
import java.util.function.Function;

/** Schedules a scenario's workload, and plays the operator's commands in it. */
final class Workload {

  /** The attempt limit for operator commands, which wait for failure detection or a quorum. */
  private static final int OPERATOR_TRIES = 30;

  /** Network names are lowercase, so no scenario can create this one. */
  private static final String ABSENT_NETWORK = "ABSENT";

  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final Fleet fleet;
  private final InvariantMonitor monitor;
  private final Rivals rivals;
  private final Traffic traffic;
  private final FeatureClients features;
  private final ClientContext context;
  final EndpointClients endpoints;

  Workload(
      Fleet fleet,
      InvariantMonitor monitor,
      Rivals rivals,
      AddressHistory addresses,
      Traffic traffic) {
    this.traffic = traffic;
    this.fleet = fleet;
    this.monitor = monitor;
    this.context = new ClientContext(fleet);
    this.endpoints = new EndpointClients(fleet, monitor, context, addresses);
    this.rivals = rivals;
    this.features = new FeatureClients(fleet, monitor);
  }

  void schedule(Work work) {
    fleet.world().at(work.atMillis() * NANOS_PER_MILLI, () -> begin(work));
  }

  /** Stops issuing requests. */
  void end() {
    context.end();
    rivals.end();
  }

  private void begin(Work work) {
    switch (work) {
      case Work.CreateNetwork w -> createNetwork(w, MAX_TRIES);
      case Work.RemoveNetwork w -> removeNetwork(w);
      case FeatureWork w -> features.begin(w);
      case Work.Attach w -> endpoints.attach(w);
      case Work.Churn w -> endpoints.churn(w);
      case Work.Contend w -> rivals.begin(w);
      case Work.Move w -> endpoints.move(w);
      case Work.Write w -> write(w, 0);
      case Work.Traffic w -> traffic.begin(w);
      case Work.RotateGossipKey w -> rotate(w, MAX_TRIES);
      case Work.RotateTunnelKeys w when w.viaRegistry() -> beginTunnelEpoch(w, OPERATOR_TRIES);
      case Work.RotateTunnelKeys _ -> fleet.running().forEach(this::rotateTunnels);
      case Work.RemoveHost w -> removeHost(w, OPERATOR_TRIES);
      case Work.SetVoters w -> setVoters(w, OPERATOR_TRIES);
    }
  }

  private void createNetwork(Work.CreateNetwork work, int tries) {
    List<FleetHost> running = fleet.admins();
    Runnable retry = () -> context.again(tries - 1, () -> createNetwork(work, tries - 1));
    if (running.isEmpty() || context.isOver()) {
      retry.run();
      return;
    }
    FleetHost host = context.one(running, work);
    IpPrefix subnet = IpPrefix.parseSubnet(work.subnet());
    String reserve = work.reserve();
    boolean[] answered = {false};
    host.ask(
        new HostInput.Submit(
            new NetworkCommands.CreateNetwork(work.name(), subnet, null, 0, 0, 0)
                .reserving(reserve == null ? null : IpPrefix.parseSubnet(reserve)),
            Reply.of(
                done -> answered[0] = true,
                refusal -> {
                  answered[0] = true;
                  monitor.refused(host.number, refusal);
                  if (refusal.kind() != Refusal.Kind.INVALID && !isThere(work.name())) {
                    retry.run();
                  }
                })));
    // A crashed host never responds.
    fleet
        .world()
        .after(
            20 * RETRY_NANOS,
            () -> {
              if (!answered[0] && !isThere(work.name())) {
                createNetwork(work, tries - 1);
              }
            });
  }

  private boolean isThere(String network) {
    return fleet.running().stream()
        .anyMatch(h -> {
          var core = h.core();
          return core != null && core.registry().network(network).isPresent();
        });
  }

  private void removeNetwork(Work.RemoveNetwork work) {
    List<FleetHost> running = fleet.admins();
    if (!running.isEmpty()) {
      FleetHost host = context.one(running, work);
      host.ask(
          new HostInput.Submit(
              new NetworkCommands.RemoveNetwork(work.name()),
              Reply.of(done -> {}, refusal -> monitor.refused(host.number, refusal))));
    }
  }

  /** Removes a network that does not exist, which takes a commit but changes nothing. */
  private void write(Work.Write work, int turn) {
    if (context.isOver() || fleet.world().nowNanos() > work.untilMillis() * NANOS_PER_MILLI) {
      return;
    }
    List<FleetHost> running = fleet.admins();
    if (running.isEmpty()) {
      monitor.measures().writes().foundNoHost();
    } else {
      FleetHost host = running.get(turn % running.size());
      host.ask(
          new HostInput.Submit(
              new NetworkCommands.RemoveNetwork(ABSENT_NETWORK),
              Reply.of(
                  done -> {},
                  refusal -> {
                    if (refusal.kind() == Refusal.Kind.NO_QUORUM) {
                      monitor.writeFailed(host);
                    }
                  })));
    }
    fleet.world().after(work.everyMillis() * NANOS_PER_MILLI, () -> write(work, turn + 1));
  }

  private void rotateTunnels(FleetHost host) {
    monitor.rotating(host);
    host.ask(new HostInput.RotateTunnelKeys(Reply.of(before -> {}, refusal -> {})));
  }

  private void beginTunnelEpoch(Work.RotateTunnelKeys work, int tries) {
    fleet.running().forEach(monitor::rotating);
    operator(
        work,
        tries - 1,
        reply -> new HostInput.Submit(new KeyCommands.BeginTunnelEpoch(), reply),
        () -> beginTunnelEpoch(work, tries - 1));
  }

  private void rotate(Work.RotateGossipKey work, int tries) {
    List<FleetHost> running = fleet.admins();
    Runnable retry = () -> context.again(tries - 1, () -> rotate(work, tries - 1));
    if (running.isEmpty()) {
      retry.run();
      return;
    }
    FleetHost host = context.one(running, work);
    byte[] secret = new byte[GossipKeys.SECRET_BYTES];
    context.draw(work).nextBytes(secret);
    host.ask(
        new HostInput.RotateGossipKey(
            secret,
            Reply.of(
                epoch -> {},
                refusal -> {
                  monitor.refused(host.number, refusal);
                  switch (refusal.kind()) {
                    case NO_QUORUM, FAILED -> retry.run();
                    case NOT_FOUND, INVALID, REFUSED, FORBIDDEN -> {}
                  }
                })));
  }

  /** Sends an operator command to a voter, since other hosts refuse it. */
  private void operator(
      Work work,
      int tries,
      Function<Reply<CommandResult.Answer>, HostInput> order,
      Runnable again) {
    List<FleetHost> voters =
        fleet.running().stream()
            .filter(h -> {
              var core = h.core();
              return core != null && core.registry().wantedVoters().contains(h.identity());
            })
            .toList();
    if (voters.isEmpty()) {
      context.again(tries, again);
      return;
    }
    FleetHost asked = context.one(voters, work);
    asked.ask(
        order.apply(
            Reply.of(
                done -> {},
                refusal -> {
                  monitor.refused(asked.number, refusal);
                  context.again(tries, again);
                })));
  }

  private void removeHost(Work.RemoveHost work, int tries) {
    operator(
        work,
        tries - 1,
        reply -> new HostInput.RemoveHost(fleet.host(work.host()).identity(), reply),
        () -> removeHost(work, tries - 1));
  }

  private void setVoters(Work.SetVoters work, int tries) {
    VoterPolicy policy =
        new VoterPolicy(
            work.count(),
            work.replaceAfterMillis(),
            work.hosts().stream().map(host -> fleet.host(host).identity()).toList());
    operator(
        work,
        tries - 1,
        reply -> new HostInput.SetVoterPolicy(policy, reply),
        () -> setVoters(work, tries - 1));
  }
}
