package io.weft.simulator.fleet.model;

import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.underlay.MtuController;
import io.weft.overlay.agent.underlay.UnderlayInput;
import io.weft.overlay.tunnelhealth.PathCore;
import io.weft.overlay.tunnelhealth.PathEffects;
import io.weft.overlay.tunnelhealth.PathInput;
import io.weft.overlay.tunnelhealth.PathStatus;
import io.weft.overlay.tunnelhealth.WatchedPeer;
import io.weft.simulator.scenario.FaultKind;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.Scenario;
import java.net.InetAddress;
import java.util.SortedMap;
import java.util.TreeMap;

/** Runs the agents' {@link PathCore} over the model kernels, if the scenario calls for it. */
public final class TunnelProbes {

  private static final long TICK_NANOS = 100_000_000L;
  private static final int TICKS_PER_REPORT = 10;

  private final Fleet fleet;
  private final PacketWalk walk;
  private final SortedMap<Integer, Prober> probers = new TreeMap<>();
  private long ticks;

  public TunnelProbes(Fleet fleet) {
    this.fleet = fleet;
    walk = new PacketWalk(new UnderlayWalk(fleet, true));
  }

  /**
   * Starts the probes only if the scenario needs them. They slow a run down, and change nothing on
   * a flat, intact underlay.
   */
  public void startIfNeeded() {
    Scenario scenario = fleet.scenario();
    if (!scenario.nats().isEmpty()
        || fleet.hosts().stream().anyMatch(RelayGraph::isGateway)
        || scenario.faults().stream()
            .map(FaultSpec::kind)
            .anyMatch(kind -> kind.cuts() || kind == FaultKind.MTU || kind == FaultKind.CPU)) {
      tick();
    }
  }

  /** Starts the probes, whatever the scenario. */
  public void start() {
    if (ticks == 0) {
      tick();
    }
  }

  private void tick() {
    for (FleetHost host : fleet.running()) {
      HostCore core = host.core();
      if (core != null && !host.turns().paused()) {
        Prober prober =
            probers.compute(
                host.number,
                (_, known) ->
                    known != null && known.life == host.life() ? known : new Prober(host));
        if (ticks % TICKS_PER_REPORT == 0) {
          prober.report(core);
        }
        prober.step(new PathInput.Timer());
      }
    }
    ticks++;
    fleet.world().after(TICK_NANOS, this::tick);
  }

  /**
   * INV-NET-1: with the fault still in place, every tunnel carries the size that its networks use.
   */
  public void checkWorkedAround() {
    for (FleetHost host : fleet.running()) {
      HostCore core = host.core();
      if (core == null) {
        continue;
      }
      for (WatchedPeer peer : core.watchedPeers()) {
        FleetHost other = fleet.byId(peer.id());
        if (other != null
            && other.running()
            && walk.probe(host, peer.address(), peer.fullBytes()) == null) {
          fleet
              .findings()
              .violated(
                  "INV-NET-1",
                  host,
                  "packets of %d bytes still do not reach %s"
                      .formatted(peer.fullBytes(), peer.name()));
        }
      }
    }
  }

  /** One run of one agent's probe thread. */
  private final class Prober implements PathEffects {
    private final FleetHost host;
    private final long life;
    private final PathCore paths;
    private int mtu;

    Prober(FleetHost host) {
      this.host = host;
      life = host.life();
      paths = new PathCore(fleet.world().random().stream("probes-" + life, host.number));
    }

    void step(PathInput input) {
      paths.step(fleet.world().nowNanos(), input, this);
    }

    void receive(PathInput packet) {
      HostCpu cpu = host.cpu();
      if (cpu.probes.backlog() < ProcessScheduler.MAX_WAITING_DATAGRAMS) {
        cpu.probes.run(cpu.chargeTunnelProbe(), () -> step(packet));
      }
    }

    void report(HostCore core) {
      step(new PathInput.Peers(core.watchedPeers(), core.stretch()));
      host.kernel().paths().drainActive().forEach(peer -> step(new PathInput.Active(peer)));
      host.put(life, new UnderlayInput.Paths(paths.statuses()));
      host.kernel()
          .lostKeys()
          .forEach((peer, spis) -> host.put(life, new HostInput.KeysLost(peer, spis)));
      int current = core.controller(MtuController.class).tunnelMtu();
      if (mtu != 0 && current != mtu) {
        fleet.findings().mark(current < mtu ? "mtu-lowered" : "mtu-raised");
      }
      mtu = current;
    }

    @Override
    public void send(InetAddress peer, byte[] packet) {
      host.cpu().probes.run(host.cpu().charge(CpuCost.DATAGRAM), () -> {});
      FleetHost to = walk.probe(host, peer, packet.length);
      Prober receiver = to == null ? null : probers.get(to.number);
      if (receiver != null) {
        PathInput input = new PathInput.Packet(receiver.host.vtepOf(host), packet);
        receiver
            .host
            .turns()
            .at(receiver.life, fleet.world().nowNanos() + 1, () -> receiver.receive(input));
      }
    }

    @Override
    public void wentSilent() {
      host.put(life, new UnderlayInput.Paths(paths.statuses()));
    }

    @Override
    public void measured(WatchedPeer peer, long rttNanos) {}

    @Override
    public void changed(PathStatus status) {}
  }
}
