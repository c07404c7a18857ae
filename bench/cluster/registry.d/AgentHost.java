package io.weft.node.agent;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.signing.IdentitySigner;
import io.weft.gossip.transport.netty.NettyTransport;
import io.weft.linux.ffi.NativeHeap;
import io.weft.node.audit.RotatingAuditLog;
import io.weft.node.cli.OldGeneration;
import io.weft.node.config.Settings;
import io.weft.node.control.ControlLoop;
import io.weft.node.control.Inbox;
import io.weft.node.datadir.HostFiles;
import io.weft.node.datadir.RegistryWriter;
import io.weft.node.dataplane.DataPlaneWorker;
import io.weft.node.dataplane.PortWirer;
import io.weft.node.events.AuditTrail;
import io.weft.node.events.EventLog;
import io.weft.node.metrics.RaftMetrics;
import io.weft.node.resource.registry.RegistryWatch;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.config.WeftConfig;
import io.weft.overlay.consensus.EpochEngine;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.endpoint.WireOrder;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.tunnel.HybridExchange;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.driver.ProbeLink;
import io.weft.vxlan.driver.TunnelStats;
import io.weft.vxlan.manager.ApplyReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;
import java.util.random.RandomGenerator;

/**
 * An agent for bench/cluster/registry: the agent's own parts on a loopback address, all but the
 * data plane, whose plans are taken and not carried out. Prints what it is to the registry whenever
 * that changes, and "committed" after the first command of its own. Arguments: its data directory,
 * its address, the seed's; and how many networks and leases to make, if any.
 */
final class AgentHost {
  private static final int INNER_MTU = 1400;
  private static final long LOOK_MILLIS = 20;
  private static final long QUARANTINE_MILLIS = 600_000;

  private AgentHost() {}

  public static void main(String[] args) throws Exception {
    LogManager.getLogManager().reset(); // Bouncy Castle's words about each start
    OldGeneration.tend();
    NativeHeap.keepLittle();
    HostFiles files = new HostFiles(Path.of(args[0]));
    PeerAddress address = PeerAddress.parse(args[1]);
    NodeIdentity identity = files.loadIdentity();
    Inbox inbox = new Inbox(AgentHost::failed);
    NettyTransport transport = new NettyTransport(address, identity, peer -> false);
    WeftConfig settings = Settings.load(null, new TreeMap<>());
    EpochEngine engine = new AgentStart(settings, files, identity).engine(inbox);
    Blob caKey = files.loadWrappedCaKey();
    HostOptions options =
        new HostOptions(
            identity,
            address,
            new TreeMap<>(),
            files.nextGeneration(System.currentTimeMillis()),
            settings.gossip().tuning(),
            settings.topology(),
            files.loadGossipKeys(),
            DriverKind.USER,
            4500,
            0,
            INNER_MTU,
            caKey == null ? null : new HostOptions.Founding(caKey, QUARANTINE_MILLIS),
            engine.hasState(),
            false,
            List.of(PeerAddress.parse(args[2])),
            List.of(),
            List.of(),
            files.replica().load(),
            LocalState.NONE,
            WeftConfig.Relay.DEFAULT,
            "bench",
            FeatureLevel.SUPPORTED);
    HostCore core =
        new HostCore(
            options,
            new HybridExchange(),
            new IdentitySigner(identity),
            RandomGenerator.of("L64X128MixRandom"));
    DataPlaneWorker worker =
        new DataPlaneWorker(
            new Nowhere(), new NoPorts(), new Managers(List.of()), inbox::put, AgentHost::failed);
    AgentEffects effects =
        new AgentEffects(
            transport,
            engine,
            new RaftMetrics(new SimpleMeterRegistry()),
            worker,
            files,
            new RegistryWriter(files.replica()::save, AgentHost::failed),
            new EventLog(),
            new RegistryWatch(),
            new AuditTrail(new RotatingAuditLog(files)),
            inbox::put,
            end -> System.exit(0),
            peer -> {});
    ControlLoop loop = new ControlLoop(core, effects, () -> failed("the control loop failed"));
    inbox.open(loop::put);
    loop.put(new HostInput.Start());
    worker.start();
    loop.start();
    transport.start(inbox);
    if (args.length > 3) {
      fill(loop, Integer.parseInt(args[3]), Integer.parseInt(args[4]));
    }
    tell(loop, identity, files.directory().getParent());
  }

  private static void fill(ControlLoop loop, int networks, int leases) {
    Thread.ofPlatform()
        .daemon(true)
        .start(() -> {
          try {
            new Filling(loop).run(networks, leases);
            System.out.println("filled");
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private static void tell(ControlLoop loop, NodeIdentity identity, Path all) throws Exception {
    String told = "";
    boolean asked = false;
    while (true) {
      String now =
          loop.read(core ->
                  core.registry().created()
                      + " "
                      + core.registryRole()
                      + " "
                      + core.registry().wantedVoters().size())
              .get(1, TimeUnit.MINUTES);
      if (!now.equals(told)) {
        System.out.println(now);
        told = now;
      }
      if (!asked && now.startsWith("true")) {
        asked = true;
        register(loop, identity.id(), identity.name());
        if (now.equals("true leader 1")) {
          for (int n = 2; Files.exists(all.resolve("host" + n)); n++) {
            NodeIdentity other = new HostFiles(all.resolve("host" + n)).loadIdentity();
            register(loop, other.id(), other.name());
          }
        }
      }
      Thread.sleep(LOOK_MILLIS);
    }
  }

  /** A host that joins by token is registered with it; here the founder does it for all. */
  private static void register(ControlLoop loop, NodeId self, String name) {
    loop.put(
        new HostInput.Submit(
            new HostCommands.RegisterHost(self, name),
            new Reply<CommandResult.Answer>() {
              @Override
              public void done(CommandResult.Answer answer) {
                System.out.println("committed");
              }

              @Override
              public void refused(Refusal refusal) {
                register(loop, self, name);
              }
            }));
  }

  private static void failed(String cause) {
    System.err.println("failed: " + cause);
    Runtime.getRuntime().halt(1);
  }

  private static final class NoPorts implements PortWirer {

    @Override
    public void attach(WireOrder order) {}

    @Override
    public void detach(String endpointId) {}
  }

  private static final class Nowhere implements DataPlane {
    @Override
    public io.weft.vxlan.driver.DriverKind kind() {
      return io.weft.vxlan.driver.DriverKind.USER;
    }

    @Override
    public String why() {
      return "no packet is carried here";
    }

    @Override
    public int innerMtu(int underlayMtu) {
      return INNER_MTU;
    }

    @Override
    public ApplyReport apply(DesiredState desired) {
      return new ApplyReport(List.of(), List.of());
    }

    @Override
    public ProbeLink probeLink() {
      throw new UnsupportedOperationException("no packet is carried here");
    }

    @Override
    public List<TunnelStats> tunnels() {
      return List.of();
    }

    @Override
    public SortedMap<String, Long> drops() {
      return new TreeMap<>();
    }

    @Override
    public void close() {}
  }
}
