package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import java.util.random.RandomGenerator;

/**
 * Paces the comparisons of whole tables with members that are met again, so that a heal is no storm
 * (INV-SYN-4). A few begin at once. The others wait and follow in random order, one each gossip
 * interval, and begin with one number: by then the two mostly know the same.
 */
final class Reunions {
  /** So many comparisons may begin together, after a time without any. */
  static final int AT_ONCE = 8;

  private final long eachNanos;
  private final Sync sync;
  private final Agenda agenda;
  private final RandomGenerator random;
  private final IdTable<MemberEntry> waiting = new IdTable<>();

  /** From when on the next may begin. */
  private long freeNanos = Long.MIN_VALUE;

  Reunions(GossipConfig config, Sync sync, Agenda agenda, RandomGenerator random) {
    this.eachNanos = config.gossipIntervalMillis() * Turn.NANOS_PER_MILLI;
    this.sync = sync;
    this.agenda = agenda;
    this.random = random;
  }

  /** A link to it has come up, or it has answered a greeting. */
  void met(Turn turn, MemberEntry peer) {
    if (waiting.isEmpty() && freeNanos <= turn.nowNanos()) {
      begun(turn);
      sync.digest(turn, peer);
    } else {
      waiting.put(peer.id(), peer);
      agenda.reunionNanos = freeNanos;
    }
  }

  /** It is the turn of one that waits. */
  void runDue(Turn turn) {
    MemberEntry peer = waiting.values().get(random.nextInt(waiting.size()));
    waiting.remove(peer.id());
    if (peer.present()) {
      begun(turn);
      sync.total(turn, peer);
    }
    agenda.reunionNanos = waiting.isEmpty() ? Long.MAX_VALUE : freeNanos;
  }

  private void begun(Turn turn) {
    freeNanos = Math.max(freeNanos, turn.nowNanos() - (AT_ONCE - 1) * eachNanos) + eachNanos;
  }
}
