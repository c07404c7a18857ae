package io.weft.overlay.registry.atomix;

import io.atomix.cluster.MemberId;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * How long each peer's answer is waited for (decision 0052). Raft makes no progress unless answers
 * take much less than an election timeout (Raft paper, section 5.6): where they keep coming too
 * late, it is the timeout that is wrong. No safety rests on it.
 */
final class Patience {
  /** Fewer are a stall or a cut, after which all is as quick as before. */
  private static final int LATE_TIMES = 3;

  /** So many timely answers make up for a late one: a starved host gives some of both. */
  private static final int TIMELY_FOR_A_LATE = 8;

  /** A leader that is gone must still be replaced while clients wait. */
  private static final int MOST_TIMES = 8;

  /** Ten seconds of heartbeats, by default. */
  private static final int PROMPT_IN_A_ROW = 40;

  private final class Peer {
    long millis = leastMillis;

    /** How many timely answers it takes until the late ones are made up for. */
    int owed;

    long lastLateNanos;
  }

  private final long leastMillis;
  private final LongConsumer longest;

  /** Only those that were late; by id. */
  private final TreeMap<String, Peer> peers = new TreeMap<>();

  private long ledNanos;
  private int promptInARow;

  /**
   * The same for all at first.
   *
   * @param longest hears, in milliseconds, how long the slowest peer is waited for now
   */
  Patience(long leastMillis, LongConsumer longest) {
    this.leastMillis = leastMillis;
    this.longest = longest;
  }

  long millis(MemberId of) {
    Peer peer = peers.get(of.id());
    return peer == null ? leastMillis : peer.millis;
  }

  /** An answer has come in time. */
  void timely(MemberId from, long askedNanos, long nowNanos) {
    Peer peer = peers.get(from.id());
    if (peer == null) {
      return;
    }
    peer.owed = Math.max(0, peer.owed - 1);
    if (peer.owed == 0 && 4 * millisBetween(askedNanos, nowNanos) < peer.millis) {
      peer.millis -= Math.ceilDiv(peer.millis, 8);
    }
    if (peer.owed == 0 && peer.millis <= leastMillis) {
      peers.remove(from.id());
    }
    tell();
  }

  /** An answer has come that was no longer waited for. */
  void late(MemberId from, long askedNanos, long nowNanos) {
    Peer peer = peers.computeIfAbsent(from.id(), _ -> new Peer());
    if (peer.owed > 0 && askedNanos - peer.lastLateNanos < 0) {
      return; // it has waited out the same stall as the last one
    }
    peer.lastLateNanos = nowNanos;
    peer.owed = Math.min(peer.owed + TIMELY_FOR_A_LATE, LATE_TIMES * TIMELY_FOR_A_LATE);
    if (peer.owed > (LATE_TIMES - 1) * TIMELY_FOR_A_LATE) {
      long twice = 2 * millisBetween(askedNanos, nowNanos);
      peer.millis = Math.clamp(twice, peer.millis, MOST_TIMES * leastMillis);
      tell();
    }
  }

  /**
   * The leader is heard. A follower asks nothing, and so learns from no answer; but the next
   * heartbeat is sent only once the last is answered, so that prompt ones show a quick way.
   */
  void led(long nowNanos) {
    boolean prompt = millisBetween(ledNanos, nowNanos) < leastMillis;
    ledNanos = nowNanos;
    promptInARow = prompt && !peers.isEmpty() ? promptInARow + 1 : 0;
    if (promptInARow >= PROMPT_IN_A_ROW) {
      peers.clear();
      tell();
    }
  }

  /** Its link is down: nobody waits longer for its sake. */
  void forget(MemberId peer) {
    peers.remove(peer.id());
    tell();
  }

  private void tell() {
    longest.accept(
        peers.values().stream().mapToLong(peer -> peer.millis).max().orElse(leastMillis));
  }

  private static long millisBetween(long fromNanos, long untilNanos) {
    return (untilNanos - fromNanos) / 1_000_000;
  }
}
