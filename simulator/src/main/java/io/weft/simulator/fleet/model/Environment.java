package io.weft.simulator.fleet.model;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.wire.GossipCodec;
import io.weft.overlay.config.ConfigLoader;
import io.weft.overlay.config.ConfigResult;
import io.weft.overlay.config.WeftConfig;
import io.weft.security.token.JoinToken;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.network.Addressing;
import io.weft.simulator.network.Fabric;
import io.weft.simulator.network.FabricTap;
import io.weft.simulator.network.PathProfile;
import io.weft.simulator.scenario.NetworkSpec;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioHost;
import io.weft.simulator.scenario.TimeBounds;
import io.weft.simulator.world.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The environment shared by the hosts of a run: time, the network and its observers. */
public class Environment {
  private static final int GOSSIP_PORT = 7940;

  private final Scenario scenario;
  private final TimeBounds bounds;
  private final World world;
  private final GossipCodec codec;
  private final RunObserver observer;
  private final Fabric fabric;

  /** One element for each remaining use of the tokens that joining hosts share. */
  final Deque<JoinToken> spareTokenUses = new ArrayDeque<>();

  private final List<String> notes = new ArrayList<>();
  private @Nullable HostMonitor monitor;

  /** Time and a network for hosts that run no agent. */
  public static Environment withoutAgents(Scenario scenario, RunObserver observer) {
    return new Environment(scenario, scenario.seed(), observer);
  }

  Environment(Scenario scenario, long seed, RunObserver observer) {
    this.scenario = scenario;
    // Caches about 128 records per host.
    this.codec =
        new GossipCodec(Integer.SIZE - Integer.numberOfLeadingZeros(scenario.hosts().size() * 128));
    this.bounds = TimeBounds.of(scenario);
    this.world = new World(seed);
    this.observer = observer;
    SortedMap<Integer, PeerAddress> addresses = new TreeMap<>();
    scenario.hosts().forEach(host -> addresses.put(host.number(), address(host.number())));
    this.fabric =
        new Fabric(
            world, paths(scenario), new Addressing(world, addresses, scenario.nats()), new Tap());
  }

  /** Must be called before the first agent starts. */
  public void monitor(HostMonitor checks) {
    monitor = checks;
  }

  public HostMonitor monitor() {
    return Objects.requireNonNull(monitor);
  }

  private static PeerAddress address(int number) {
    return PeerAddress.parse("10.0.%d.%d:%d".formatted(number / 250, number % 250, GOSSIP_PORT));
  }

  GossipCodec codec() {
    return codec;
  }

  private final class Tap implements FabricTap {
    @Override
    public void sent(int from, int to, @Nullable Channel channel, int bytes) {
      if (monitor != null) {
        monitor.sent(from, to, channel, bytes);
      }
      observer.message(world.nowNanos(), from, to, name(channel), bytes);
    }

    @Override
    public void arrived(int from, int to, @Nullable Channel channel, long tookNanos) {
      observer.arrived(world.nowNanos(), from, to, name(channel), tookNanos);
    }

    private static String name(@Nullable Channel channel) {
      return channel == null ? RunObserver.DATAGRAMS : channel.name();
    }
  }

  private static PathProfile[][] paths(Scenario scenario) {
    int size = scenario.hosts().getLast().number() + 1;
    PathProfile[][] paths = new PathProfile[size][size];
    for (PathProfile[] row : paths) {
      Arrays.fill(row, profile(scenario.network()));
    }
    Map<NetworkSpec, PathProfile> shared = new LinkedHashMap<>();
    for (ScenarioHost from : scenario.hosts()) {
      for (ScenarioHost to : scenario.hosts()) {
        paths[from.number()][to.number()] =
            shared.computeIfAbsent(scenario.path(from, to), Environment::profile);
      }
    }
    return paths;
  }

  private static PathProfile profile(NetworkSpec spec) {
    return new PathProfile(
        spec.latencyMedianMicros(),
        spec.latencyP99Micros(),
        spec.loss(),
        spec.duplicate(),
        spec.reorder(),
        spec.bandwidthBitsPerSecond(),
        spec.mtu());
  }

  /** The scenario's settings, with overrides. */
  public WeftConfig configuration(Map<String, String> over) {
    SortedMap<String, String> flags = new TreeMap<>(scenario.config());
    flags.putAll(over);
    return switch (ConfigLoader.load("", null, Map.of(), flags)) {
      case ConfigResult.Valid valid -> valid.config().config();
      case ConfigResult.Invalid invalid ->
          throw new IllegalArgumentException("the scenario's config: " + invalid.errors());
    };
  }

  public Scenario scenario() {
    return scenario;
  }

  public TimeBounds bounds() {
    return bounds;
  }

  public World world() {
    return world;
  }

  public Fabric fabric() {
    return fabric;
  }

  public RunObserver observer() {
    return observer;
  }

  /** The smallest MTU of a host's paths. */
  int mtu(int number) {
    int least = Integer.MAX_VALUE;
    for (ScenarioHost host : scenario.hosts()) {
      int other = host.number();
      if (other != number) {
        least = Math.min(least, fabric.mtu(number, other));
      }
    }
    return least == Integer.MAX_VALUE ? scenario.network().mtu() : least;
  }

  public void note(String text) {
    notes.add("%.3f s: %s".formatted(world.nowNanos() / 1e9, text));
    observer.event(world.nowNanos(), "note", 0, text);
    world.trace().add(text);
  }

  public List<String> notes() {
    return notes;
  }
}
