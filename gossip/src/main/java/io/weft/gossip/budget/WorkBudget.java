package io.weft.gossip.budget;

/**
 * One host's allowance for the work that failures cause, shared by all peers. While the host waits
 * for CPU time or has a backlog of inputs, its timeouts lengthen and the allowance shrinks
 * (design/overload.md).
 */
public final class WorkBudget {
  public static final int MAX_STRETCH = 16;

  private static final int BURST = 4_000;
  private static final long NANOS_PER_TOKEN = 500_000;

  /**
   * The highest cost factor. It still allows a handshake every few seconds, so that a starved host
   * makes progress.
   */
  private static final int MAX_PRICE = 128;

  private static final double WINDOW_NANOS = 5e9;

  /**
   * Added to the measured run time; otherwise a few short waits would make an idle host seem
   * starved.
   */
  private static final double BASE_RUN_NANOS = WINDOW_NANOS / 100;

  /** The ratio of CPU wait time to run time that the configured timeouts already allow for. */
  private static final double TOLERATED_WAIT = 2;

  /** The share of time spent waiting that the failure detector's timeouts already allow for. */
  private static final double TOLERATED_SHARE = 0.25;

  /** The delay in the input queue that adds 1 to the stretch: half of a probe's timeout. */
  private static final double TOLERATED_DELAY_NANOS = 2.5e8;

  /** A slow disk causes a backlog too, so a backlog alone never counts as CPU starvation. */
  private static final int MAX_BACKLOG_STRETCH = 3;

  private static final double BACKLOG_WINDOW_NANOS = 2e9;

  /**
   * A delay counts up to this multiple of what counted in the previous sample. One pause delays the
   * inputs of two samples, and so stays below the tolerated delay.
   */
  private static final int MAX_DELAY_GROWTH = 4;

  private static final long MIN_DELAY_NANOS = 15_000_000;

  private final TokenBucket bucket = new TokenBucket(BURST, NANOS_PER_TOKEN);

  /**
   * Limits redials to half of the budget's refill rate, since unreachable peers are redialled
   * indefinitely.
   */
  private final TokenBucket redials = new TokenBucket(BURST / 4, 2 * NANOS_PER_TOKEN);

  private long sampledNanos = Long.MIN_VALUE / 2;
  private double recentRunNanos;
  private double recentWaitNanos;
  private long lastingNanos;

  /** The recent peak of the input queue's delay, in units of the tolerated delay. */
  private double backlog;

  private int waitStretch = 1;
  private int stretch = 1;

  /**
   * Reports how long the host has run and has waited for a CPU since the last call, and the longest
   * time that an input was queued. Only this delay shows a host that gets its share of the CPU, but
   * has more work than that share can do.
   */
  public void observe(long nowNanos, long runNanos, long waitNanos, long delayNanos) {
    lastingNanos = Math.min(delayNanos, MAX_DELAY_GROWTH * Math.max(lastingNanos, MIN_DELAY_NANOS));
    backlog =
        Math.max(
            backlog * StrictMath.exp((sampledNanos - nowNanos) / BACKLOG_WINDOW_NANOS),
            Math.min(lastingNanos / TOLERATED_DELAY_NANOS, MAX_BACKLOG_STRETCH));
    double decay = StrictMath.exp((sampledNanos - nowNanos) / WINDOW_NANOS);
    sampledNanos = nowNanos;
    recentRunNanos = recentRunNanos * decay + runNanos;
    recentWaitNanos = recentWaitNanos * decay + waitNanos;
    double ratio = recentWaitNanos / (recentRunNanos + BASE_RUN_NANOS);
    waitStretch = Math.clamp((long) (ratio / TOLERATED_WAIT), 1, MAX_STRETCH);
    stretch = Math.max(waitStretch, backlogStretch());
  }

  private int backlogStretch() {
    return Math.min(1 + (int) backlog, MAX_BACKLOG_STRETCH);
  }

  /** The factor for the timeouts of links and tunnels; 1 with enough CPU time. */
  public int stretch() {
    return stretch;
  }

  /**
   * The factor for suspicion timeouts. It is quadratic, because a peer may be even slower than this
   * host. It is weighted by the excess share of time spent waiting, because a host that runs little
   * reaches a high stretch through delays far shorter than a suspicion. A backlog always counts,
   * because the refutation may be in it.
   */
  public int suspicionStretch() {
    double waitingShare = Math.min(1, recentWaitNanos / WINDOW_NANOS);
    double excess = (waitingShare - TOLERATED_SHARE) / (1 - TOLERATED_SHARE);
    return Math.clamp((long) Math.ceil(price() * excess), backlogStretch(), MAX_STRETCH);
  }

  /**
   * The factor for gossip's intervals and probe timeouts. It stays at 1 until suspicions lengthen,
   * because these times add up to the time to detect a failure.
   */
  public int probeStretch() {
    return stretch == 1 ? 1 : Math.min(stretch, suspicionStretch());
  }

  /**
   * Whether this host waits longer than it runs. A start needs seconds of CPU time, so contention
   * that barely delays this host can stall a starting peer.
   */
  public boolean isContended() {
    return recentWaitNanos > Math.max(recentRunNanos, BASE_RUN_NANOS);
  }

  /** The factor for costs. Quadratic, so that work falls faster than the CPU share. */
  public int price() {
    return Math.min(stretch * stretch, MAX_PRICE);
  }

  /** Whether local CPU starvation or a backlog may explain a missing response. */
  public boolean isLate() {
    return stretch > 1;
  }

  /** Whether this host is late for lack of CPU time, and not just because of a backlog. */
  public boolean isStarved() {
    return waitStretch > 1;
  }

  /** When this kind of work may next start, which may be in the past. */
  public long readyNanos(Work work) {
    long ready = bucket.readyNanos(1 + BURST * work.reservePercent / 100);
    return work == Work.REDIAL ? Math.max(ready, redials.readyNanos(1)) : ready;
  }

  /** Pays for the work if it may start now. */
  public boolean tryStart(long nowNanos, Work work, int count) {
    if (readyNanos(work) > nowNanos) {
      return false;
    }
    charge(nowNanos, work, count);
    return true;
  }

  /**
   * Charges the budget for work that cannot wait. The overdraft is bounded, so that the budget
   * recovers soon after the load ends.
   */
  public void charge(long nowNanos, Work work, int count) {
    long price = (long) count * work.tokens * price();
    bucket.charge(nowNanos, Math.min(price, bucket.tokens(nowNanos) + (long) BURST));
    if (work == Work.REDIAL) {
      redials.charge(nowNanos, price);
    }
  }
}
