package io.weft.overlay.registry.atomix;

import io.atomix.cluster.MemberId;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Per-peer response timeouts that adapt to latency (design/registry.md). Raft makes progress only
 * if responses take much less than the election timeout (Raft paper, section 5.6). Safety does not
 * depend on this.
 *
 * <p>A slow response raises the timeout until the next one; repeated slowness raises it for longer.
 */
final class AdaptiveTimeout {
  /**
   * The number of late responses that count as sustained slowness. Fewer suggest a transient stall
   * or partition.
   */
  private static final int LATE_THRESHOLD = 3;

  /** Timely responses that offset a late one; an overloaded host gives a mix. */
  private static final int TIMELY_PER_LATE = 8;

  /**
   * The longest timeout, as a multiple of the minimum. With slower responses, no request could meet
   * its 15 s limit.
   */
  private static final int MAX_FACTOR = 16;

  /** Prompt heartbeats for this many minimum timeouts end a stall. */
  private static final int STALL_RESET_FACTOR = 1;

  /** Prompt heartbeats for this many minimum timeouts (10 s by default) reset all timeouts. */
  private static final int FULL_RESET_FACTOR = 20;

  private final class Peer {
    /** The timeout derived from repeated late responses. */
    long sustainedMillis = minMillis;

    /** The timeout derived from the peer's last response alone. */
    long lastMillis = minMillis;

    /** Timely responses still needed to offset the late ones. */
    int penalty;

    long lastLateNanos;

    long millis() {
      return Math.max(sustainedMillis, lastMillis);
    }
  }

  private final long minMillis;
  private final LongConsumer listener;

  /** Only peers that have been late, by ID. */
  private final TreeMap<String, Peer> peers = new TreeMap<>();

  private @Nullable MemberId leader;
  private long heartbeatNanos;
  private boolean heartbeatLate;
  private boolean heartbeatIdle;
  private long promptSinceNanos;

  /**
   * Starts at the minimum.
   *
   * @param listener receives the slowest peer's timeout in milliseconds
   */
  AdaptiveTimeout(long minMillis, LongConsumer listener) {
    this.minMillis = minMillis;
    this.listener = listener;
  }

  long millis(MemberId of) {
    Peer peer = peers.get(of.id());
    return peer == null ? minMillis : peer.millis();
  }

  long slowestMillis() {
    return peers.values().stream().mapToLong(Peer::millis).max().orElse(minMillis);
  }

  long maxMillis() {
    return MAX_FACTOR * minMillis;
  }

  /** Records a response, even one that had timed out. */
  void onResponse(MemberId from, long sentNanos, long nowNanos) {
    long tookMillis = millisBetween(sentNanos, nowNanos);
    if (tookMillis < minMillis && !peers.containsKey(from.id())) {
      return;
    }
    Peer peer = learn(from, sentNanos, nowNanos);
    peer.lastMillis = tookMillis < minMillis ? minMillis : timeoutFor(tookMillis);
    if (peer.penalty == 0 && peer.sustainedMillis <= minMillis) {
      peers.remove(from.id());
    }
    publish();
  }

  private Peer learn(MemberId of, long sentNanos, long nowNanos) {
    Peer peer = peers.computeIfAbsent(of.id(), _ -> new Peer());
    long tookMillis = millisBetween(sentNanos, nowNanos);
    if (tookMillis >= peer.sustainedMillis) {
      late(peer, sentNanos, nowNanos);
    } else {
      timely(peer, tookMillis);
    }
    return peer;
  }

  private long timeoutFor(long tookMillis) {
    return Math.clamp(2 * tookMillis, minMillis, maxMillis());
  }

  private static void timely(Peer peer, long tookMillis) {
    peer.penalty = Math.max(0, peer.penalty - 1);
    if (peer.penalty == 0 && 4 * tookMillis < peer.sustainedMillis) {
      peer.sustainedMillis -= Math.ceilDiv(peer.sustainedMillis, 8);
    }
  }

  private void late(Peer peer, long sentNanos, long nowNanos) {
    if (peer.penalty > 0 && sentNanos - peer.lastLateNanos < 0) {
      return; // delayed by the same stall as the last one
    }
    peer.lastLateNanos = nowNanos;
    peer.penalty = Math.min(peer.penalty + TIMELY_PER_LATE, LATE_THRESHOLD * TIMELY_PER_LATE);
    if (peer.penalty > (LATE_THRESHOLD - 1) * TIMELY_PER_LATE) {
      peer.sustainedMillis = timeoutFor(millisBetween(sentNanos, nowNanos));
    }
  }

  /**
   * Records a heartbeat. A follower sends no requests, but the leader waits for each response
   * before the next heartbeat, so their spacing reveals the latency.
   */
  void onHeartbeat(MemberId by, boolean idle, long nowNanos) {
    if (heartbeatIdle) {
      // An idle interval is three ordinary ones longer, which is no sign of latency.
      heartbeatNanos = Math.min(heartbeatNanos + 3 * minMillis * 1_000_000 / 2, nowNanos);
    }
    heartbeatIdle = idle;
    // Exclude the heartbeat interval, which is half the minimum timeout.
    long dueNanos = Math.min(heartbeatNanos + minMillis * 1_000_000 / 2, nowNanos);
    boolean same = leader != null && Frames.sameMember(leader, by);
    boolean late = same && millisBetween(dueNanos, nowNanos) >= minMillis;
    if (late && !heartbeatLate) {
      // A single late one may follow a partition, and be a departing leader's last.
      var _ = learn(by, dueNanos, nowNanos);
    } else if (same) {
      onResponse(by, dueNanos, nowNanos);
    }
    heartbeatLate = late;
    if (!same || peers.isEmpty() || millisBetween(heartbeatNanos, nowNanos) >= minMillis) {
      promptSinceNanos = nowNanos;
    }
    leader = by;
    heartbeatNanos = nowNanos;
    long promptMillis = millisBetween(promptSinceNanos, nowNanos);
    if (promptMillis >= FULL_RESET_FACTOR * minMillis) {
      peers.clear();
    } else if (promptMillis >= STALL_RESET_FACTOR * minMillis) {
      peers.values().forEach(peer -> peer.lastMillis = minMillis);
    }
    publish();
  }

  /** Called when the peer's link goes down. */
  void forget(MemberId peer) {
    peers.remove(peer.id());
    publish();
  }

  /** Called when a quorum is known to be prompt. */
  void reset() {
    peers.clear();
    publish();
  }

  private void publish() {
    listener.accept(slowestMillis());
  }

  private static long millisBetween(long fromNanos, long untilNanos) {
    return (untilNanos - fromNanos) / 1_000_000;
  }
}
