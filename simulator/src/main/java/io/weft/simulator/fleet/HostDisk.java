package io.weft.simulator.fleet;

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
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What outlives a host's process, and how the disk that it lies on behaves. */
final class HostDisk {
  static final String FULL = "no space left on the disk";

  Identities.@Nullable Made identity;
  long generation;

  /** Ahead of {@link #generation} after a start on a full disk, until the next save. */
  long runningGeneration;

  Instance instance = Instance.UNKNOWN;
  boolean ranBefore;

  /** The peers that the last start has read. */
  List<KnownPeer> peersAtStart = List.of();

  LocalState local = LocalState.NONE;
  HostOptions.@Nullable SavedRegistry registry;

  /** The file of the other members; null where none was ever written, as on a new founder. */
  @Nullable List<KnownPeer> peers;

  List<NodeId> aliased = List.of();
  List<NodeId> detours = List.of();

  /** What the cluster is founded with, until something else is saved. */
  GossipKeys gossipKeys = Identities.gossipKeys();

  /** The CA's key, on the founder until it has seen its cluster. */
  @Nullable Blob wrappedCaKey;

  /** What the consensus engine's clock goes on from; of no use once the machine was off. */
  LogClock.@Nullable Reading clock;

  /** So many bytes of the engine's log have changed since it was last read. */
  int rottenLogBytes;

  /** The engine's log was found damaged, and its host has not become a voter anew since. */
  boolean lostLog;

  /** The file of the endpoints has changed since it was last read. */
  boolean rottenEndpoints;

  /** When the operator last discarded a damaged endpoint file. */
  long endpointsDiscardedNanos = Long.MIN_VALUE;

  /** What the consensus engine writes, by the registry's era. */
  private final TreeMap<Long, MemoryDisk> logs = new TreeMap<>();

  private long era;

  long era() {
    return era;
  }

  MemoryDisk log(long ofEra) {
    return logs.computeIfAbsent(
        ofEra,
        number -> {
          MemoryDisk log = new MemoryDisk("registry-" + number);
          log.full(!hasSpace());
          return log;
        });
  }

  void beginEra(long begun) {
    era = begun;
    logs.keySet().removeIf(number -> number != begun);
  }

  void losePower(RandomGenerator random) {
    clock = null;
    logs.values().forEach(torn ? log -> log.losePower(random) : MemoryDisk::loseUnsynced);
  }

  /** Replaces the data directory with a copy of another. */
  void copyFrom(HostDisk other) {
    logs.clear();
    other.logs.forEach((number, log) -> logs.put(number, log.copy()));
    logs.values().forEach(log -> log.full(!hasSpace()));
    era = other.era;
    identity = other.identity;
    instance = other.instance;
    generation = other.generation;
    local = other.local;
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
    era = 0;
    rottenLogBytes = 0;
    lostLog = false;
    rottenEndpoints = false;
    identity = null;
    generation = 0;
    local = LocalState.NONE;
    registry = null;
    peers = null;
    aliased = List.of();
    detours = List.of();
    gossipKeys = Identities.gossipKeys();
    wrappedCaKey = null;
  }

  // --- how it behaves ---

  /** One save on a healthy disk, for slow ones to be a multiple of. */
  private static final long SAVE_NANOS = 500_000L;

  private final List<Double> factors = new ArrayList<>();
  private boolean torn;
  private int full;
  private long waitedNanos;

  /** How often the consensus engine had synced its files when that was last asked. */
  private int engineSyncs;

  /** So much slower, or one such fault is over; the greatest of several counts. */
  void slow(double times, boolean on) {
    if (on) {
      factors.add(times);
    } else {
      factors.remove((Object) times);
    }
  }

  private double factor() {
    return factors.isEmpty() ? 1 : factors.stream().reduce(1.0, Math::max);
  }

  /**
   * Whether the next loss of power leaves parts of what was being written; else all that was not
   * synced is lost as one.
   */
  void tears(boolean on) {
    torn = on;
  }

  void full(boolean on) {
    full += on ? 1 : -1;
    logs.values().forEach(log -> log.full(!hasSpace()));
  }

  boolean hasSpace() {
    return full == 0;
  }

  /** How long one save takes. */
  long saveNanos() {
    return (long) (SAVE_NANOS * factor());
  }

  /**
   * Something was written and synced.
   *
   * @return whether it is on disk
   */
  boolean written() {
    if (!hasSpace()) {

      return false;
    }
    if (factor() > 1) {
      waitedNanos += saveNanos();
    }
    return true;
  }

  /**
   * How long the consensus engine has waited for what it synced since this was last asked; nothing
   * for a healthy disk.
   */
  long engineNanos() {
    int syncs = 0;
    for (MemoryDisk log : logs.values()) {
      syncs += log.syncs();
    }
    int more = Math.max(0, syncs - engineSyncs);
    engineSyncs = syncs;
    return factor() > 1 ? more * saveNanos() : 0;
  }

  /** How long the present step has waited for this disk; nothing for a healthy one. */
  long waitedNanos() {
    return waitedNanos;
  }

  void stepBegins() {
    waitedNanos = 0;
  }
}
