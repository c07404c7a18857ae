package io.weft.gossip.embed;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.core.GossipCore;
import io.weft.gossip.core.GossipInput;
import io.weft.gossip.link.LinkCore;
import io.weft.gossip.transport.PeerLookup;
import io.weft.gossip.transport.Transport;
import io.weft.gossip.transport.netty.PortTakenException;
import io.weft.security.keyring.GossipKeyring;
import io.weft.security.secret.ClusterSecret;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Configures and starts a {@link Membership}. Obtain one from {@link Membership#builder}. */
public final class Builder {
  /** The default port for both UDP and TCP. */
  public static final int DEFAULT_PORT = 7940;

  private final String name;
  private final ClusterSecret secret;
  private final List<String> seeds = new ArrayList<>();
  private final TreeMap<String, String> labels = new TreeMap<>();
  private PeerAddress bind = PeerAddress.parse("0.0.0.0:" + DEFAULT_PORT);
  private @Nullable PeerAddress advertised;
  private GossipConfig config = GossipConfig.defaults();
  private MemberRuntime runtime = new SystemRuntime();
  private long expiryNanos = Long.MAX_VALUE;
  private Duration drainTimeout = Duration.ofSeconds(10);
  private boolean leaveOnClose;
  private boolean requireSeeds;

  Builder(String name, ClusterSecret secret) {
    this.name = name;
    this.secret = secret;
  }

  /** Sets the listen address. Defaults to all interfaces on port {@value #DEFAULT_PORT}. */
  public Builder bind(PeerAddress address) {
    bind = address;
    return this;
  }

  /**
   * Sets the address that peers use. Defaults to the bind address or, if that is a wildcard, to the
   * source address of the route to the seeds.
   */
  public Builder advertise(PeerAddress address) {
    advertised = address;
    return this;
  }

  /**
   * Adds seeds as "host" or "host:port". Each is resolved to all its addresses at the start and
   * every five seconds. A seed is retried indefinitely while no live member has its address. The
   * list may include this member, and the first member needs none. A name that does not resolve yet
   * is logged and retried; see {@link #requireSeeds}.
   */
  public Builder seeds(String... hosts) {
    seeds.addAll(List.of(hosts));
    return this;
  }

  /**
   * Sets whether {@link #start} fails if there are seeds and none of them resolves, so that a
   * mistyped name cannot start a cluster of one. The seeds need not be running. Defaults to false.
   */
  public Builder requireSeeds(boolean require) {
    requireSeeds = require;
    return this;
  }

  /** Adds a label, visible to all members. */
  public Builder label(String key, String value) {
    labels.put(key, value);
    return this;
  }

  /** Overrides {@link GossipConfig#defaults}. Use the same settings on every member. */
  public Builder config(GossipConfig newConfig) {
    config = newConfig;
    return this;
  }

  /**
   * Forgets a member and its records this long after it failed or left. Members that were gone
   * before this one joined are never listed. An expired member that is still alive rejoins once it
   * is reachable. By default, failed members stay listed. Use the same setting on every member.
   *
   * @throws IllegalArgumentException unless the time is positive
   */
  public Builder expireAfter(Duration absence) {
    if (!absence.isPositive()) {
      throw new IllegalArgumentException("the expiry time must be positive, not " + absence);
    }
    expiryNanos = TimeUnit.NANOSECONDS.convert(absence);
    return this;
  }

  /** Sets whether {@link Membership#close} first announces a departure. Defaults to false. */
  public Builder leaveOnClose(boolean leave) {
    leaveOnClose = leave;
    return this;
  }

  /**
   * Sets how long {@link Membership#leave} waits for running handlers, their responses, and
   * accepted events and one-way messages. Defaults to 10 seconds; zero does not wait.
   *
   * @throws IllegalArgumentException unless the time is 0 to 24 h
   */
  public Builder drainTimeout(Duration timeout) {
    if (timeout.isNegative() || timeout.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException("the drain timeout must be 0 to 24 h, not " + timeout);
    }
    drainTimeout = timeout;
    return this;
  }

  /** Replaces the real threads, clock and network. The simulator calls this. */
  public Builder runtime(MemberRuntime newRuntime) {
    runtime = newRuntime;
    return this;
  }

  /**
   * Binds the port and starts contacting the seeds in the background; see {@link
   * Membership#joined}.
   *
   * @throws PortTakenException if the port is in use or the address is not local
   * @throws UnknownHostException if {@link #requireSeeds} is set and no seed resolves
   * @throws IllegalArgumentException if a setting is invalid
   */
  public Membership start() throws UnknownHostException {
    Map<String, List<PeerAddress>> resolved = SeedNames.resolve(runtime, seeds, requireSeeds);
    SortedMap<String, String> checkedLabels = new GossipInput.SetLabels(labels).labels();
    MemberRuntime.Binding binding = runtime.bind(name, secret, bind);
    Transport transport = binding.transport();
    try {
      PeerAddress address =
          advertisedAddress(transport.localAddress(), SeedNames.flatten(resolved));
      return run(binding, address, resolved, checkedLabels);
    } catch (RuntimeException e) {
      transport.close();
      throw e;
    }
  }

  private PeerAddress advertisedAddress(PeerAddress bound, List<PeerAddress> peers) {
    if (advertised != null) {
      return advertised;
    }
    if (!bound.ip().isAnyLocalAddress()) {
      return bound;
    }
    return PeerLookup.localAddress(peers)
        .map(ip -> new PeerAddress(ip, bound.port()))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "cannot detect an address that other members can reach: call bind(...) or advertise(...)"));
  }

  private Membership run(
      MemberRuntime.Binding binding,
      PeerAddress address,
      Map<String, List<PeerAddress>> resolved,
      SortedMap<String, String> checkedLabels) {
    RandomGenerator random = runtime.newRandom();
    Transport transport = binding.transport();
    // Nothing is persisted, so the generation comes from the clock. If the clock went backwards,
    // peers report the higher generation and this node advances past it.
    long generation = runtime.currentTimeMillis();
    GossipKeyring keyring =
        new GossipKeyring(
            secret.cluster(), binding.id(), binding.keyGeneration(), secret.gossipKeys());
    GossipCore gossip =
        new GossipCore(
            config,
            binding.id(),
            name,
            address,
            checkedLabels,
            generation,
            binding.signer(),
            random);
    gossip.expireAfterNanos(expiryNanos);
    gossip.receiveSince(runtime.nanoTime());
    Listeners listeners = new Listeners(runtime);
    MemberCore core =
        new MemberCore(
            config,
            gossip,
            new LinkCore(config, binding.id(), random, gossip.budget()),
            keyring,
            transport,
            runtime,
            listeners::deliver);
    MemberLoop loop = new MemberLoop(name, core, transport, runtime);
    loop.start();
    loop.join(resolved);
    Membership membership =
        new Membership(
            transport, listeners, loop, drainTimeout, config.leaveLingerMillis(), leaveOnClose);
    runtime.started(membership);
    return membership;
  }
}
