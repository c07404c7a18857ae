package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.wire.Body;
import java.util.random.RandomGenerator;

/**
 * Paces the comparisons of whole tables with members that are met again, so that a heal is no storm
 * (INV-SYN-4). A few begin at once. The others wait and follow in random order, one each gossip
 * interval, and begin with one number: by then the two mostly know the same.
 */
final class Reunions {
  /** So many comparisons may begin together, after a time without any. */
  static final int AT_ONCE = 8;

  /**
   * So many times as many are answered as are begun: a seed, or one that is back, is met by all.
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

  /** A link to it has come up, or it has answered a greeting. */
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

  /** A member compares. Over a link the answer may be a whole table, else one datagram. */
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
