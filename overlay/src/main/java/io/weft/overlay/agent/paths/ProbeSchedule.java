package io.weft.overlay.agent.paths;

import io.weft.gossip.budget.Work;
import io.weft.overlay.agent.control.Backoff;
import io.weft.overlay.agent.control.HostContext;

/** Times a peer's probe rounds: a fast burst when something changes, then a backoff. */
final class ProbeSchedule {
  private static final int BURST_ROUNDS = 12;

  /** A burst ends after this many rounds if the direct path is fine. */
  private static final int SHORT_BURST_ROUNDS = 3;

  private static final long BURST_MILLIS = 100;
  private static final long CHALLENGE_MILLIS = 250;
  private static final long SEARCH_MILLIS = 2_000;

  /** After about two minutes, a search slows to the keepalive rate. */
  private static final int SEARCH_ROUNDS = 75;

  /** The keepalive interval, well below the 30 s after which NATs commonly drop a UDP mapping. */
  private static final long KEEPALIVE_MILLIS = 4_000;

  private final HostContext context;
  private long dueNanos;
  private long sentNanos = Long.MIN_VALUE;
  private long earliestNanos = Long.MIN_VALUE;
  private final Backoff interval = new Backoff(BURST_MILLIS, SEARCH_MILLIS);
  private int rounds;
  private boolean wasFine;

  ProbeSchedule(HostContext context) {
    this.context = context;
    dueNanos = context.now();
  }

  long dueNanos() {
    return dueNanos;
  }

  void burst() {
    rounds = 0;
    soon();
  }

  /** Brings the next round forward, but never beyond the burst rate. */
  void soon() {
    dueNanos = Math.min(dueNanos, Math.max(context.now(), earliestNanos));
  }

  /** Slows to the keepalive rate, once a burst has had its first rounds. */
  void endSearch() {
    if (rounds >= SHORT_BURST_ROUNDS - 1) {
      rounds = SEARCH_ROUNDS;
    }
  }

  void roundSent(boolean fine, boolean challenged) {
    rounds = wasFine && !fine ? 1 : Math.min(rounds + 1, SEARCH_ROUNDS);
    wasFine = fine;
    sentNanos = context.now();
    earliestNanos = context.inStretchedMillis(BURST_MILLIS);
    if (rounds < (fine ? SHORT_BURST_ROUNDS : BURST_ROUNDS)) {
      interval.reset();
    } else if (challenged) {
      interval.set(CHALLENGE_MILLIS);
    } else if (fine || rounds == SEARCH_ROUNDS) {
      interval.set(KEEPALIVE_MILLIS);
    } else {
      interval.increase();
    }
    long millis = Math.min(interval.millis() * context.budget.stretch(), KEEPALIVE_MILLIS);
    dueNanos = context.inMillis(millis + context.random.nextLong(millis / 10));
  }

  long sentNanos() {
    return sentNanos;
  }

  /**
   * Whether a due round may be sent; if not, it waits for the budget.
   *
   * @param keepalive whether NAT mappings or circuits depend on the rounds
   */
  boolean admit(boolean keepalive) {
    long readyNanos = context.budget.readyNanos(Work.PROBE);
    if (keepalive) {
      readyNanos = Math.min(readyNanos, sentNanos + KEEPALIVE_MILLIS * HostContext.NANOS_PER_MILLI);
    }
    dueNanos = Math.max(dueNanos, readyNanos);
    return dueNanos <= context.now();
  }

  void skip() {
    dueNanos = context.inMillis(KEEPALIVE_MILLIS);
  }
}
