package io.weft.overlay.registry.atomix;

import io.atomix.cluster.MemberId;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * How long each peer's answer is waited for (docs/internals/registry.md). Raft makes no progress
 * unless answers take much less than an election timeout (Raft paper, section 5.6): where they come
 * too late, it is the timeout that is wrong. No safety rests on it.
 *
 * <p>A peer's last answer counts at once and only until the next; what keeps coming late counts for
 * longer.
 */
final class Patience {
  /** Fewer are a stall or a cut, after which all is as quick as before. */
  private static final int LATE_TIMES = 3;

  /** So many timely answers make up for a late one: a starved host gives some of both. */
  private static final int TIMELY_FOR_A_LATE = 8;

  /** With slower answers no request is done within its 15 s. */
  private static final int MOST_TIMES = 16;

  /** Heartbeats that are prompt for so many of the least waits show that a stall is over. */
  private static final int PROMPT_AFTER_A_STALL = 1;

  /** And for so many, that nobody is slow any more: ten seconds, by default. */
  private static final int PROMPT_AFTER_SLOWNESS = 20;

  private final class Peer {
    /** By what has kept coming late. */
    long learntMillis = leastMillis;

    /** By its last answer. */
    long lastMillis = leastMillis;

    /** How many timely answers it takes until the late ones are made up for. */
    int owed;

    long lastLateNanos;

    long millis() {
      return Math.max(learntMillis, lastMillis);
    }
  }

  private final long leastMillis;
  private final LongConsumer longest;

  /** Only those that were late; by id. */
  private final TreeMap<String, Peer> peers = new TreeMap<>();

  private @Nullable MemberId leader;
  private long ledNanos;
  private boolean ledLate;
  private long promptSinceNanos;

  /**
   * The least at first.
   *
   * @param longest hears, in milliseconds, how long the slowest peer is waited for now
   */
  Patience(long leastMillis, LongConsumer longest) {
    this.leastMillis = leastMillis;
    this.longest = longest;
  }

  long millis(MemberId of) {
    Peer peer = peers.get(of.id());
    return peer == null ? leastMillis : peer.millis();
  }

  long slowestMillis() {
    return peers.values().stream().mapToLong(Peer::millis).max().orElse(leastMillis);
  }

  long mostMillis() {
    return MOST_TIMES * leastMillis;
  }

  /** An answer has come, also one that was no longer waited for. */
  void answered(MemberId from, long askedNanos, long nowNanos) {
    long tookMillis = millisBetween(askedNanos, nowNanos);
    if (tookMillis < leastMillis && !peers.containsKey(from.id())) {
      return;
    }
    Peer peer = learn(from, askedNanos, nowNanos);
    peer.lastMillis = tookMillis < leastMillis ? leastMillis : enoughFor(tookMillis);
    if (peer.owed == 0 && peer.learntMillis <= leastMillis) {
      peers.remove(from.id());
    }
    tell();
  }

  private Peer learn(MemberId of, long askedNanos, long nowNanos) {
    Peer peer = peers.computeIfAbsent(of.id(), _ -> new Peer());
    long tookMillis = millisBetween(askedNanos, nowNanos);
    if (tookMillis >= peer.learntMillis) {
      late(peer, askedNanos, nowNanos);
    } else {
      timely(peer, tookMillis);
    }
    return peer;
  }

  private long enoughFor(long tookMillis) {
    return Math.clamp(2 * tookMillis, leastMillis, mostMillis());
  }

  private static void timely(Peer peer, long tookMillis) {
    peer.owed = Math.max(0, peer.owed - 1);
    if (peer.owed == 0 && 4 * tookMillis < peer.learntMillis) {
      peer.learntMillis -= Math.ceilDiv(peer.learntMillis, 8);
    }
  }

  private void late(Peer peer, long askedNanos, long nowNanos) {
    if (peer.owed > 0 && askedNanos - peer.lastLateNanos < 0) {
      return; // it has waited out the same stall as the last one
    }
    peer.lastLateNanos = nowNanos;
    peer.owed = Math.min(peer.owed + TIMELY_FOR_A_LATE, LATE_TIMES * TIMELY_FOR_A_LATE);
    if (peer.owed > (LATE_TIMES - 1) * TIMELY_FOR_A_LATE) {
      peer.learntMillis = enoughFor(millisBetween(askedNanos, nowNanos));
    }
  }

  /**
   * The leader is heard. A follower asks nothing, and so learns from no answer; but the next
   * heartbeat is sent only once the last is answered, so that the time between two shows the way.
   */
  void led(MemberId by, long nowNanos) {
    // The leader's own pause between two is half the least, and no lateness.
    long dueNanos = Math.min(ledNanos + leastMillis * 1_000_000 / 2, nowNanos);
    boolean same = leader != null && Frames.sameMember(leader, by);
    boolean late = same && millisBetween(dueNanos, nowNanos) >= leastMillis;
    if (late && !ledLate) {
      // One alone may be the end of a cut, and the last word of a leader that leaves.
      var _ = learn(by, dueNanos, nowNanos);
    } else if (same) {
      answered(by, dueNanos, nowNanos);
    }
    ledLate = late;
    if (!same || peers.isEmpty() || millisBetween(ledNanos, nowNanos) >= leastMillis) {
      promptSinceNanos = nowNanos;
    }
    leader = by;
    ledNanos = nowNanos;
    long promptMillis = millisBetween(promptSinceNanos, nowNanos);
    if (promptMillis >= PROMPT_AFTER_SLOWNESS * leastMillis) {
      peers.clear();
    } else if (promptMillis >= PROMPT_AFTER_A_STALL * leastMillis) {
      peers.values().forEach(peer -> peer.lastMillis = leastMillis);
    }
    tell();
  }

  /** Its link is down: nobody waits longer for its sake. */
  void forget(MemberId peer) {
    peers.remove(peer.id());
    tell();
  }

  private void tell() {
    longest.accept(slowestMillis());
  }

  private static long millisBetween(long fromNanos, long untilNanos) {
    return (untilNanos - fromNanos) / 1_000_000;
  }
}
