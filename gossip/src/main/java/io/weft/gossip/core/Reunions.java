package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.wire.Body;
import java.util.random.RandomGenerator;

/**
 * Rate-limits anti-entropy with reconnected members, so that a heal causes no storm (INV-SYN-4).
 * After a burst, one exchange starts per gossip interval, in random order. These begin with a
 * single hash, since the tables usually match by then.
 */
final class Reunions {
  static final int AT_ONCE = 8;

  /**
   * Responses get a higher limit, since every peer contacts a seed or a returning member.
   */
  static final int ANSWERS_EACH = 4;

  private final Sync sync;
  private final Agenda agenda;
  private final PacedWork questions;
  private final PacedWork answers;

  Reunions(GossipConfig config, Sync sync, Agenda agenda, RandomGenerator random) {
    this.sync = sync;
    this.agenda = agenda;
    long interval = config.gossipIntervalMillis() * Turn.NANOS_PER_MILLI;
    questions = new PacedWork(AT_ONCE, interval, random);
    answers = new PacedWork(ANSWERS_EACH * AT_ONCE, interval / ANSWERS_EACH, random);
  }

  /**
   * Called when a link opens or a reconnect ping is acknowledged.
   */
  void met(Turn turn, MemberEntry peer) {
    if (questions.admits(turn)) {
      sync.digest(turn, peer);
    } else {
      questions.later(peer.id(), then -> ask(then, peer));
      note();
    }
  }

  private boolean ask(Turn turn, MemberEntry peer) {
    if (peer.present()) {
      sync.total(turn, peer);
    }
    return peer.present();
  }

  /**
   * Only responses over links are limited, since they can hold the whole table.
   */
  void onSummary(Turn turn, Route route, MemberEntry peer, Body.Summary summary) {
    if (route instanceof Route.Datagram || answers.admits(turn)) {
      sync.onSummary(turn, peer, summary);
    } else {
      answers.later(peer.id(), then -> sync.onSummary(then, peer, summary));
      note();
    }
  }

  void runDue(Turn turn) {
    questions.runDue(turn);
    answers.runDue(turn);
    note();
  }

  private void note() {
    agenda.reunionNanos = Math.min(questions.nextDeadlineNanos(), answers.nextDeadlineNanos());
  }
}
