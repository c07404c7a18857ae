package io.weft.overlay.agent.paths;

import java.util.ArrayList;
import java.util.List;

/** The outcomes of the recent probes of one candidate. */
final class ProbeHistory {
  private static final int WINDOW = 32;
  private static final int RTT_SAMPLES = 8;

  /** This many consecutive misses are an outage, which says nothing about the path afterwards. */
  private static final int OUTAGE = 4;

  /**
   * The outage threshold for a lossy path, where short runs of misses are normal. Forgetting them
   * would make the worst paths look clean.
   */
  private static final int LOSSY_OUTAGE = 12;

  private static final long MIN_TIMEOUT_NANOS = 90_000_000L;

  /** One probe. */
  static final class Sample {
    private final long sentNanos;
    private long rttNanos = -1;

    private Sample(long sentNanos) {
      this.sentNanos = sentNanos;
    }

    private boolean answered() {
      return rttNanos >= 0;
    }
  }

  /** The probes whose outcome is known: all up to and including the newest answered one. */
  private final List<Sample> settled = new ArrayList<>();

  private final List<Sample> outstanding = new ArrayList<>();

  // Derived from the settled probes, and read far more often than those change.
  private long minRttNanos;
  private int lost;

  private int stretch = 1;

  Sample sent(long now, int timeoutStretch) {
    stretch = timeoutStretch;
    var sample = new Sample(now);
    outstanding.add(sample);
    if (outstanding.size() > WINDOW) {
      // The oldest stay: on a slow path, none of a burst's latest probes is overdue yet.
      outstanding.remove(OUTAGE);
    }
    return sample;
  }

  void answered(Sample sample, long now) {
    sample.rttNanos = now - sample.sentNanos;
    int missed = outstanding.indexOf(sample);
    List<Sample> passed = outstanding.subList(0, missed + 1);
    if (missed >= (loss() > 0 ? LOSSY_OUTAGE : OUTAGE) || settled.isEmpty()) {
      settled.clear();
      settled.add(sample);
    } else {
      settled.addAll(passed);
    }
    passed.clear();
    settled.subList(0, Math.max(0, settled.size() - WINDOW)).clear();
    summarize();
  }

  private void summarize() {
    int answers = 0;
    for (int i = settled.size() - 1; i >= 0; i--) {
      Sample sample = settled.get(i);
      if (sample.answered() && ++answers <= RTT_SAMPLES) {
        minRttNanos = answers == 1 ? sample.rttNanos : Math.min(minRttNanos, sample.rttNanos);
      }
    }
    lost = settled.size() - answers;
  }

  int samples() {
    return settled.size();
  }

  /** The recent minimum, which excludes delays in the agents; 0 if there is none. */
  long rttNanos() {
    return minRttNanos;
  }

  /**
   * The loss rate, from 0 to 1. One lost probe is ignored, since it weighs too much in so small a
   * window.
   */
  double loss() {
    return lost <= 1 ? 0 : (lost - 1.0) / settled.size();
  }

  /** How many of the latest probes are overdue. */
  long misses(long now) {
    long timeout = stretch * Math.max(MIN_TIMEOUT_NANOS, 2 * rttNanos());
    int overdue = outstanding.size();
    while (overdue > 0 && now - outstanding.get(overdue - 1).sentNanos < timeout) {
      overdue--;
    }
    return overdue;
  }

  boolean works(long now) {
    return !settled.isEmpty() && misses(now) < OUTAGE;
  }

  /** Whether the path is known to lose probes, but is responding now. */
  boolean isMerelyLossy(long now) {
    return loss() > 0 && samples() >= WINDOW / 2 && misses(now) == 0;
  }

  /** Whether the path has answered, with no loss and nothing overdue. */
  boolean isClean(long now) {
    return !settled.isEmpty() && misses(now) == 0 && loss() == 0;
  }

  /**
   * How many of this path's probes were answered since the other's last answered one. A backlog
   * that arrives at once, as on TCP after an outage, counts as one.
   */
  long answersSince(ProbeHistory other) {
    long since = other.settled.isEmpty() ? Long.MIN_VALUE : other.settled.getLast().sentNanos;
    List<Sample> answers =
        settled.stream().filter(s -> s.answered() && s.sentNanos > since).toList();
    if (answers.isEmpty()) {
      return 0;
    }
    long firstArrival = answers.getFirst().sentNanos + answers.getFirst().rttNanos;
    return 1 + answers.stream().filter(s -> s.sentNanos > firstArrival).count();
  }
}
