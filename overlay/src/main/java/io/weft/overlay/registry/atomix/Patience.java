package io.weft.overlay.registry.atomix;

import io.atomix.cluster.MemberId;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Per-peer response timeouts that adapt to latency (docs/internals/registry.md). Raft makes
 * progress only if responses take much less than the election timeout (Raft paper, section 5.6).
 * Safety does not depend on this.
 * <p>A slow response raises the timeout until the next one; repeated slowness raises it for longer.
 */
final class Patience {
  /**
   * Fewer late responses suggest a transient stall or partition.
   */
  private static final int LATE_TIMES = 3;

  /**
   * Timely responses that offset a late one; an overloaded host gives a mix.
   */
  private static final int TIMELY_FOR_A_LATE = 8;

  /**
   * With slower responses, no request could meet its 15 s limit.
   */
  private static final int MOST_TIMES = 16;

  /**
   * Prompt heartbeats for this many minimum timeouts end a stall.
   */
  private static final int PROMPT_AFTER_A_STALL = 1;

  /**
   * After this many (10 s by default), all timeouts are reset.
   */
  private static final int PROMPT_AFTER_SLOWNESS = 20;

  private final class Peer {
    /**
     * Based on repeated late responses.
     */
    long learntMillis = leastMillis;

    /**
     * Based on the last response.
     */
    long lastMillis = leastMillis;

    /**
     * Timely responses still needed to offset the late ones.
     */
    int owed;

    long lastLateNanos;

    long millis() {
      return Math.max(learntMillis, lastMillis);
    }
  }

  private final long leastMillis;
  private final LongConsumer longest;

  /**
   * Only peers that have been late, by ID.
   */
  private final TreeMap<String, Peer> peers = new TreeMap<>();

  private @Nullable MemberId leader;
  private long ledNanos;
  private boolean ledLate;
  private long promptSinceNanos;

  /**
   * Starts at the minimum.
   * @param longest receives the slowest peer's timeout in milliseconds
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

  /**
   * Records a response, even one that had timed out.
   */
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
      return; // delayed by the same stall as the last one
    }
    peer.lastLateNanos = nowNanos;
    peer.owed = Math.min(peer.owed + TIMELY_FOR_A_LATE, LATE_TIMES * TIMELY_FOR_A_LATE);
    if (peer.owed > (LATE_TIMES - 1) * TIMELY_FOR_A_LATE) {
      peer.learntMillis = enoughFor(millisBetween(askedNanos, nowNanos));
    }
  }

  /**
   * Records a heartbeat. A follower sends no requests, but the leader waits for each response
   * before the next heartbeat, so their spacing reveals the latency.
   */
  void led(MemberId by, long nowNanos) {
    // Exclude the heartbeat interval, which is half the minimum timeout.
    long dueNanos = Math.min(ledNanos + leastMillis * 1_000_000 / 2, nowNanos);
    boolean same = leader != null && Frames.sameMember(leader, by);
    boolean late = same && millisBetween(dueNanos, nowNanos) >= leastMillis;
    if (late && !ledLate) {
      // A single late one may follow a partition, and be a departing leader's last.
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

  /**
   * Called when the peer's link goes down.
   */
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
