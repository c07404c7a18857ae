package io.weft.overlay.agent;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.testing.CheapSigner;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.config.TopologyConfig;
import io.weft.overlay.config.WeftConfig;
import io.weft.overlay.consensus.ConsensusListener;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.consensus.EpochEngine;
import io.weft.overlay.dns.HostProbe;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.endpoint.PlanFailure;
import io.weft.overlay.records.DriverKind;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.atomix.EngineConfig;
import io.weft.overlay.registry.atomix.EpochLogs;
import io.weft.overlay.registry.machine.RegistryMachine;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.service.Connections;
import io.weft.raft.RaftRuntime;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.keyring.GossipKeys;
import io.weft.vxlan.desired.DesiredState;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One host: its process, which can crash, and what outlives it. */
final class SimHost {
  /** A core that is due at once for so many steps in a row spins. */
  private static final int MAX_STEPS_AT_ONE_TIME = 10_000;

  final HostWorld world;
  final int number;
  final NodeId id;
  final Path engineDirectory;
  PeerAddress address;
  boolean founds;

  /** Endpoints whose probes fail, by ID. */
  final Set<String> failing = new TreeSet<>();

  /** What the probe of a drain finds. */
  Connections connections = Connections.NONE;

  Predicate<HostProbe> probeSucceeds = _ -> false;

  int featureLevel;

  TopologyConfig topology;

  /** Where its datagrams seem to come from, to the hosts that have no such address. */
  @Nullable PeerAddress nat;

  /** Whether it is reachable only at {@link #nat}. */
  boolean hidden;

  // What outlives the process.
  NodeIdentity identity;
  LocalState saved = LocalState.NONE;
  HostOptions.@Nullable SavedRegistry savedRegistry;
  final List<KnownPeer> peers = new ArrayList<>();
  int peersSaved;
  GossipKeys savedKeys = Keys.gossip();
  final TreeSet<String> interfaces = new TreeSet<>();
  long cloneYieldsByNanos = Long.MIN_VALUE;
  long generation;
  Instance instance = Instance.UNKNOWN;
  Duration clockAhead = Duration.ZERO;

  // How the data plane behaves.
  long applyDelayMillis = 5;
  SortedMap<String, String> labels = new TreeMap<>();
  boolean dataPlaneStuck;
  boolean diskFull;
  boolean wirerStuck;
  List<PlanFailure> applyFailures = List.of();
  Set<InetAddress> keysPending = Set.of();
  @Nullable String wireError;
  @Nullable String unwireError;

  // What was seen of the present process.
  final List<HostEvent> events = new ArrayList<>();
  final List<String> trail = new ArrayList<>();
  @Nullable DesiredState plan;
  long planVersion;
  final TreeSet<NodeId> shutOut = new TreeSet<>();

  /** What the kernel does: the last plan that was applied. It outlives the process. */
  @Nullable DesiredState applied;

  boolean hasLeft;
  @Nullable String engineFailure;

  private @Nullable HostCore core;
  private @Nullable EpochEngine engine;
  private long timerNanos = Long.MAX_VALUE;
  private long lastStepNanos;
  private int stepsAtOneTime;
  private int starts;

  SimHost(HostWorld world, int number, NodeIdentity identity, Path engineDirectory) {
    this.world = world;
    this.topology = world.topology;
    this.number = number;
    this.featureLevel = world.featureLevel;
    this.identity = identity;
    this.id = identity.id();
    this.engineDirectory = engineDirectory;
    this.address = ModelNetwork.address(number);
  }

  /** Until a clone yields, a peer may agree on keys with one copy and address the other. */
  boolean isNewlyCloned() {
    return world.clock.nowNanos() < cloneYieldsByNanos;
  }

  boolean isRunning() {
    return core != null;
  }

  @Nullable Object life() {
    return core;
  }

  HostCore core() {
    HostCore running = core;
    if (running == null) {
      throw new IllegalStateException("host " + number + " does not run");
    }
    return running;
  }

  RegistryState registry() {
    return (RegistryState) core().registry();
  }

  void start() {
    if (isRunning()) {
      throw new IllegalStateException("host " + number + " already runs; use restart()");
    }
    generation++;
    starts++;
    events.clear();
    trail.clear();
    Listener listener = new Listener();
    EpochEngine made =
        new EpochEngine(
            new EpochLogs(
                new EngineConfig(engineDirectory, id, 1_000, 250, 5_000, 30_000, 1 << 20),
                world.clock.engineRuntime()),
            RegistryMachine::new,
            listener);
    HostOptions.SavedRegistry copy = savedRegistry;
    try {
      if (copy != null) { // as the agent does
        made.enter(RegistryState.restore(copy.state().toByteArray()).recoveryEpoch()).join();
      }
    } catch (MalformedRegistryException e) {
      throw new AssertionError(e);
    }
    HostOptions options = options(made);
    try {
      HostCore started =
          new HostCore(
              options, new CheapExchange(number), new CheapSigner(id), world.clock.random());
      started.checkWakeups();
      started.checkPlans(1);
      core = started;
      engine = made;
      listener.life = started;
    } catch (MalformedRegistryException e) {
      throw new AssertionError(e);
    }
    plan = null;
    hasLeft = false;
    put(new HostInput.Start(instance));
  }

  HostOptions options() {
    return options(engine());
  }

  private HostOptions options(EpochEngine made) {
    return new HostOptions(
        identity,
        address,
        labels,
        generation,
        GossipConfig.defaults(),
        topology,
        savedKeys,
        DriverKind.KERNEL,
        7942,
        0,
        1400,
        founds
            ? new HostOptions.Founding(Keys.wrappedCa(identity), HostWorld.QUARANTINE_MILLIS)
            : null,
        made.hasState(),
        starts > 1,
        List.of(),
        peers,
        List.of(),
        savedRegistry,
        saved,
        WeftConfig.Relay.DEFAULT,
        "test",
        featureLevel);
  }

  /** The process is gone from one moment to the next. */
  void crash() {
    EpochEngine stopping = engine;
    core = null;
    engine = null;
    timerNanos = Long.MAX_VALUE;
    if (stopping != null) {
      RaftRuntime.install(world.clock.engineRuntime());
      try {
        stopping.close();
      } finally {
        RaftRuntime.install(null);
      }
      world.network.gone(this);
    }
  }

  /** Crashes the process if it is running, and starts a new one. */
  void restart() {
    crash();
    start();
  }

  /** Takes an input after what waits already; lost when the process is gone by then. */
  void put(HostInput input) {
    putIn(core, input);
  }

  void putIn(@Nullable Object life, HostInput input) {
    if (life != null) {
      world.clock.afterMillis(
          0,
          () -> {
            if (core == life) {
              step(input);
            }
          });
    }
  }

  private void step(HostInput input) {
    HostCore running = core;
    if (running == null) {
      return;
    }
    long now = world.clock.nowNanos();
    stepsAtOneTime = now == lastStepNanos ? stepsAtOneTime + 1 : 0;
    lastStepNanos = now;
    try {
      running.step(now, input, new ModelEffects(this, running));
      long next = running.nextDeadlineNanos();
      if (stepsAtOneTime > MAX_STEPS_AT_ONE_TIME) {
        throw new AssertionError("host " + number + " spins: due at " + next + ", now " + now);
      }
      arm(running, next);
    } catch (RuntimeException | AssertionError e) {
      world.thrown.add(e);
    }
  }

  private void arm(HostCore running, long next) {
    if (next == Long.MAX_VALUE || (timerNanos <= next && timerNanos > world.clock.nowNanos())) {
      return;
    }
    timerNanos = Math.max(next, world.clock.nowNanos());
    long due = timerNanos;
    world.clock.at(
        due,
        () -> {
          if (core == running && timerNanos == due) {
            timerNanos = Long.MAX_VALUE;
            step(new HostInput.Timer());
          }
        });
  }

  EpochEngine engine() {
    EpochEngine running = engine;
    if (running == null) {
      throw new IllegalStateException("host " + number + " does not run");
    }
    return running;
  }

  /** The data plane works again, and says that it has applied the last plan. */
  void unstick() {
    dataPlaneStuck = false;
    keysPending = Set.of();
    applied = plan;
    put(new HostInput.PlanApplied(planVersion, List.of()));
  }

  List<String> problems() {
    return core().problems().stream().map(Problem::code).toList();
  }

  boolean saw(String eventType) {
    return events.stream().anyMatch(e -> e.type().equals(eventType));
  }

  /** The remote endpoints' addresses that the present plan reaches. */
  List<String> reachable() {
    DesiredState now = plan;
    return now == null
        ? List.of()
        : now.networks().stream()
            .flatMap(n -> n.remotes().stream())
            .flatMap(r -> r.ips().stream())
            .map(ip -> ip.getHostAddress())
            .sorted()
            .toList();
  }

  private final class Listener implements ConsensusListener {
    @Nullable HostCore life;

    @Override
    public void send(NodeId to, byte[] message) {
      putIn(life, new HostInput.EngineSends(to, message));
    }

    @Override
    public void committed(long index, long timeMillis, byte[] command, byte[] result) {
      putIn(life, new HostInput.Committed(index, timeMillis, command));
    }

    @Override
    public void restored(long index, byte[] snapshot) {
      putIn(life, new HostInput.Restored(index, snapshot));
    }

    @Override
    public void failed(String cause) {
      engineFailure = cause;
    }

    @Override
    public void statusChanged(EngineStatus status) {
      putIn(life, new HostInput.EngineChanged(status));
    }
  }
}
