package io.weft.simulator.fleet.model;

import io.weft.identity.core.Credential;
import io.weft.overlay.agent.control.Generations;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.registry.Blob;
import io.weft.raft.LogClock;
import io.weft.raft.store.testing.MemoryDisk;
import io.weft.security.identity.NodeId;
import io.weft.security.keyring.GossipKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A host's persistent state and disk faults. */
public final class HostDisk {
  static final String FULL = "no space left on the disk";

  public Identities.@Nullable Made identity;
  private long generation;
  private int usedSpares;

  /** The generation that the running process could not save yet; 0 for none. */
  private long unsavedGeneration;

  long runningGeneration;

  public Instance instance = Instance.UNKNOWN;
  public boolean ranBefore;

  public LocalState local = LocalState.NONE;
  Map<String, Credential> svids = Map.of();

  /** Lazy, because a replica saved as a snapshot and a tail is replayed only when it is read. */
  public @Nullable Supplier<HostOptions.SavedRegistry> registry;

  /** The peers file; null if it was never written. */
  public @Nullable List<KnownPeer> peers;

  List<NodeId> aliased = List.of();
  List<NodeId> detours = List.of();

  GossipKeys gossipKeys = Identities.gossipKeys();

  /** The CA's key, on the founder until it has seen its cluster. */
  @Nullable Blob wrappedCaKey;

  /** The saved log clock; invalid after a power loss. */
  LogClock.@Nullable Reading clock;

  /** Log bytes to corrupt at the next start. */
  public int rottenLogBytes;

  /** Whether the Raft log was found corrupt. */
  public boolean lostLog;

  /** Whether the next start finds the endpoint file corrupt. */
  public boolean rottenEndpoints;

  /** When the operator last discarded a damaged endpoint file. */
  public long endpointsDiscardedNanos = Long.MIN_VALUE;

  /** The Raft storage, by recovery epoch. */
  private final TreeMap<Long, MemoryDisk> logs = new TreeMap<>();

  private long recoveryEpoch;

  /** The generation of the last start that left a record; 0 for none. */
  public long lastGeneration() {
    return Generations.spare(generation, usedSpares);
  }

  /** Chooses a start's generation. A full disk refuses every write, but lets a spare be deleted. */
  void beginGeneration(long wallMillis) {
    runningGeneration = Generations.next(lastGeneration(), wallMillis);
    unsavedGeneration = runningGeneration;
    if (hasSpace()) {
      saveGeneration();
    } else if (usedSpares < Generations.SPARES) {
      usedSpares++;
      runningGeneration = lastGeneration();
    }
  }

  void saveGeneration() {
    if (unsavedGeneration != 0) {
      generation = unsavedGeneration;
      unsavedGeneration = 0;
      usedSpares = 0;
    }
  }

  long recoveryEpoch() {
    return recoveryEpoch;
  }

  MemoryDisk log(long epoch) {
    return logs.computeIfAbsent(
        epoch,
        number -> {
          MemoryDisk log = new MemoryDisk("registry-" + number);
          log.full(!hasSpace());
          return log;
        });
  }

  void beginEpoch(long begun) {
    recoveryEpoch = begun;
    logs.keySet().removeIf(number -> number != begun);
  }

  void losePower(RandomGenerator random) {
    clock = null;
    logs.values().forEach(torn ? log -> log.losePower(random) : MemoryDisk::loseUnsynced);
  }

  /** Replaces the data directory with a copy of another. */
  public void copyFrom(HostDisk other) {
    logs.clear();
    other.logs.forEach((number, log) -> logs.put(number, log.copy()));
    logs.values().forEach(log -> log.full(!hasSpace()));
    recoveryEpoch = other.recoveryEpoch;
    identity = other.identity;
    instance = other.instance;
    generation = other.generation;
    usedSpares = other.usedSpares;
    local = other.local;
    svids = other.svids;
    registry = other.registry;
    peers = other.peers;
    aliased = other.aliased;
    detours = other.detours;
    gossipKeys = other.gossipKeys;
    wrappedCaKey = other.wrappedCaKey;
  }

  void wipe() {
    instance = Instance.UNKNOWN;
    logs.clear();
    clock = null;
    recoveryEpoch = 0;
    rottenLogBytes = 0;
    lostLog = false;
    rottenEndpoints = false;
    identity = null;
    generation = 0;
    usedSpares = 0;
    local = LocalState.NONE;
    svids = Map.of();
    registry = null;
    peers = null;
    aliased = List.of();
    detours = List.of();
    gossipKeys = Identities.gossipKeys();
    wrappedCaKey = null;
  }

  /** The base latency that a slow disk multiplies. */
  private static final long SAVE_NANOS = 500_000L;

  private final List<Double> factors = new ArrayList<>();
  private boolean torn;
  private int full;
  private long waitedNanos;

  /** The engine's sync count at the last {@link #engineNanos} call. */
  private int engineSyncs;

  /** Adds or removes a slowdown; the largest factor applies. */
  public void slow(double times, boolean on) {
    if (on) {
      factors.add(times);
    } else {
      factors.remove((Object) times);
    }
  }

  private double factor() {
    return factors.isEmpty() ? 1 : factors.stream().reduce(1.0, Math::max);
  }

  /** Sets whether the next power loss tears unsynced writes instead of dropping them all. */
  public void tears(boolean on) {
    torn = on;
  }

  public void full(boolean on) {
    full += on ? 1 : -1;
    logs.values().forEach(log -> log.full(!hasSpace()));
  }

  public boolean hasSpace() {
    return full == 0;
  }

  long saveNanos() {
    return (long) (SAVE_NANOS * factor());
  }

  /** Accounts for a synced write; returns false if the disk is full. */
  boolean written() {
    if (!hasSpace()) {

      return false;
    }
    if (factor() > 1) {
      waitedNanos += saveNanos();
    }
    return true;
  }

  /** The engine's sync latency since the last call; 0 on a healthy disk. */
  long engineNanos() {
    int syncs = 0;
    for (MemoryDisk log : logs.values()) {
      syncs += log.syncs();
    }
    int more = Math.max(0, syncs - engineSyncs);
    engineSyncs = syncs;
    return factor() > 1 ? more * saveNanos() : 0;
  }

  /** The current step's disk latency; 0 on a healthy disk. */
  long waitedNanos() {
    return waitedNanos;
  }

  void stepBegins() {
    waitedNanos = 0;
  }

  public HostOptions.@Nullable SavedRegistry loadRegistry() {
    return registry == null ? null : registry.get();
  }
}
