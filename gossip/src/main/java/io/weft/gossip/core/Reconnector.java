package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Pings failed members and unreached seeds indefinitely, so that a partition of any length heals
 * unaided (INV-MEM-5). Sends a few pings per interval, with backoff capped at a few seconds.
 */
final class Reconnector {
  /** Applies separately to failed members and to seeds. */
  static final int MAX_PINGS_PER_INTERVAL = 3;

  static final int MAX_SEEDS = 64;

  /** The oldest unacknowledged pings are forgotten beyond this. */
  static final int MAX_PENDING_PINGS = 1_024;

  /**
   * About this many members ping a seed that they have lost. Most members have the same seeds, and
   * each response starts an exchange (INV-LOAD-2).
   */
  static final int SEED_PINGERS = 8;

  private static final int MAX_EXPONENT = 16;

  private static final class Seed {
    int tries;
    long nextNanos;

    /** Cached member at this address. */
    @Nullable MemberEntry member;

    /** Whether the table was searched, so that a null {@link #member} means that there is none. */
    boolean searched;

    /** Whether a member was ever present at this address, and so is pinged when it fails. */
    boolean reached;
  }

  private final GossipConfig config;
  private final Members members;
  private final Prober prober;
  private final RandomGenerator random;
  private final TreeMap<PeerAddress, Seed> seeds = new TreeMap<>();
  private final TreeSet<Long> pendingPings = new TreeSet<>();

  /** The change count at which there was nothing to reconnect, or -1. */
  private long settledAt = -1;

  Reconnector(GossipConfig config, Members members, Prober prober, RandomGenerator random) {
    this.config = config;
    this.members = members;
    this.prober = prober;
    this.random = random;
    members.index().onPresent(this::matchSeed);
  }

  private void matchSeed(MemberEntry present) {
    Seed seed = seeds.get(present.item.address());
    if (seed != null) {
      seed.member = present;
    }
  }

  void join(Step step, List<PeerAddress> addresses) {
    // Later seeds displace earlier ones, whose names may resolve elsewhere by now.
    for (var old = seeds.keySet().iterator();
        old.hasNext() && seeds.size() + addresses.size() > MAX_SEEDS; ) {
      if (!addresses.contains(old.next())) {
        old.remove();
      }
    }
    for (PeerAddress address : addresses) {
      if (!address.equals(members.self().address())
          && seeds.size() < MAX_SEEDS
          && !seeds.containsKey(address)) {
        Seed seed = new Seed();
        seeds.put(address, seed);
        settledAt = -1;
        pingSeed(step, address, seed);
      }
    }
  }

  void forgetSeed(PeerAddress address) {
    seeds.remove(address);
  }

  /** Called each probe interval. */
  void tick(Step step) {
    members
        .expired()
        .selectPings((to, item) -> remember(prober.ping(step, to, new MemberEntry(item))));
    long changes = members.index().changes();
    if (settledAt != changes) {
      pingFailed(step);
      boolean settled = pingSeeds(step) && members.index().gone().isEmpty();
      settledAt = settled ? changes : -1;
    }
  }

  private void pingFailed(Step step) {
    for (MemberEntry e : members.index().dueForReconnect(step.nowNanos(), MAX_PINGS_PER_INTERVAL)) {
      Absence absence = e.absence();
      members.index().reconnectAt(e, step.nowNanos() + backoffNanos(absence.attempts));
      absence.attempts = Math.min(absence.attempts + 1, MAX_EXPONENT);
      remember(prober.ping(step, e.item.address(), e));
    }
  }

  /** Returns whether every seed is a present member. */
  private boolean pingSeeds(Step step) {
    boolean all = true;
    List<Map.Entry<PeerAddress, Seed>> due = new ArrayList<>();
    for (Map.Entry<PeerAddress, Seed> e : seeds.entrySet()) {
      Seed seed = e.getValue();
      if (hasPresentMember(e.getKey(), seed)) {
        seed.reached = true;
        seed.tries = 0;
        seed.nextNanos = step.nowNanos();
      } else {
        all = false;
        if (seed.nextNanos <= step.nowNanos()) {
          due.add(e);
        }
      }
    }
    // Longest waiting first, so that dead seeds cannot starve a live one.
    due.sort(Comparator.comparingLong(e -> e.getValue().nextNanos));
    for (var e : due.subList(0, Math.min(due.size(), MAX_PINGS_PER_INTERVAL))) {
      pingSeed(step, e.getKey(), e.getValue());
    }
    return all;
  }

  private boolean hasPresentMember(PeerAddress address, Seed seed) {
    MemberEntry known = seed.member;
    if (known != null && known.present() && known.item.address().equals(address)) {
      return true;
    }
    if (known == null && seed.searched) {
      return false;
    }
    seed.searched = true;
    seed.member = null;
    for (MemberEntry e : members.index().present()) {
      if (e.item.address().equals(address)) {
        seed.member = e;
        return true;
      }
    }
    return false;
  }

  /** Whether the ack matches a reconnect ping, which calls for a full exchange. */
  boolean onAck(long sequence) {
    return pendingPings.remove(sequence);
  }

  void ping(Step step, MemberEntry entry) {
    remember(prober.ping(step, entry.item.address(), entry));
  }

  /** Pings an unknown peer over its new link. */
  void pingUnknown(Step step, NodeId peer) {
    remember(prober.pingOverLink(step, peer));
  }

  private void pingSeed(Step step, PeerAddress address, Seed seed) {
    seed.nextNanos = step.nowNanos() + backoffNanos(seed.tries);
    seed.tries = Math.min(seed.tries + 1, MAX_EXPONENT);
    int size = members.clusterSize();
    if (!seed.reached || size <= SEED_PINGERS || random.nextInt(size) < SEED_PINGERS) {
      remember(prober.ping(step, address, null));
    }
  }

  private void remember(long sequence) {
    pendingPings.add(sequence);
    if (pendingPings.size() > MAX_PENDING_PINGS) {
      pendingPings.pollFirst();
    }
  }

  private long backoffNanos(int tries) {
    long ceiling =
        Math.min(config.deadProbeMaxMillis(), config.probeIntervalMillis() << tries)
            * Step.NANOS_PER_MILLI;
    return ceiling / 2 + random.nextLong(ceiling / 2 + 1);
  }
}
