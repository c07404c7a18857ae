package io.weft.overlay.agent.paths;

import io.weft.overlay.agent.control.Backoff;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Selects among candidates, with hysteresis. It only ever leaves a path for one that answers: if
 * all are silent, the peer's agent may be down while its data plane still forwards (INV-NET-4).
 */
final class Selection {
  private static final int FAILOVER_PROBES = 3;

  /**
   * The number of probes needed to leave a lossy path, to fall back to TLS, or to replace a working
   * path.
   */
  private static final int CAREFUL_PROBES = 8;

  private static final double MARGIN = 0.2;
  private static final double MIN_MARGIN_MILLIS = 5;
  private static final long MIN_HOLD_MILLIS = 2_000;
  private static final long MAX_HOLD_MILLIS = 16_000;

  /** A switch this soon after an upgrade doubles the hold-down time. */
  private static final long FLAP_NANOS = 30_000_000_000L;

  private Candidate current;
  private @Nullable Candidate challenger;
  private long challengeEndsNanos;
  private boolean failingOver;
  private final Backoff hold = new Backoff(MIN_HOLD_MILLIS, MAX_HOLD_MILLIS);
  private long stableAtNanos = Long.MIN_VALUE;
  private String reason = "";

  Selection(Candidate initial) {
    current = initial;
  }

  Candidate current() {
    return current;
  }

  /** Why the last switch happened. */
  String reason() {
    return reason;
  }

  /** Whether a switch waits for more probes, or for the hold-down time. */
  boolean isChallenged() {
    return challenger != null || failingOver;
  }

  /**
   * Reconsiders the selection.
   *
   * @param candidates those that are permitted, which need not include the current one
   */
  void update(long now, List<Candidate> candidates) {
    List<Candidate> others =
        Candidate.filter(candidates, c -> c != current && c.history.works(now));
    others.sort(Comparator.comparingDouble(Candidate::costMillis));
    boolean withdrawn = !candidates.contains(current);
    for (Candidate other : others) {
      if (withdrawn || failsOverTo(other, now)) {
        select(
            now,
            other,
            withdrawn ? "the previous path is unavailable" : "the previous path does not respond");
        return;
      }
    }
    failingOver = !others.isEmpty() && current.history.misses(now) >= CAREFUL_PROBES;
    List<Candidate> better = Candidate.filter(others, this::isBetter);
    if (better.isEmpty() || !current.history.works(now)) {
      challenger = null;
    } else if (challenger == null || !better.contains(challenger)) {
      challenger = better.getFirst();
      challengeEndsNanos = now + Duration.ofMillis(hold.millis()).toNanos();
    } else if (now >= challengeEndsNanos
        && challenger.history.samples() >= CAREFUL_PROBES
        && challenger.history.misses(now) == 0) {
      select(
          now,
          challenger,
          challenger.penaltyMillis() < current.penaltyMillis()
              ? "a more direct path works"
              : "lower round-trip time or loss");
      stableAtNanos = now + FLAP_NANOS;
    }
  }

  private boolean failsOverTo(Candidate other, long now) {
    if (current.history.samples() == 0 && other.isUdp()) {
      return current.history.misses(now) > 0;
    }
    int needed = other.tls || current.history.loss() > 0 ? CAREFUL_PROBES : FAILOVER_PROBES;
    return current.history.misses(now) >= needed - 1
        && other.history.answersSince(current.history) >= needed;
  }

  /**
   * Whether a candidate's cost beats the current one's by the margin. The margin applies in one
   * direction only, so it never delays the return to a direct path.
   */
  private boolean isBetter(Candidate other) {
    double cost = current.costMillis();
    double margin =
        other.penaltyMillis() < current.penaltyMillis()
            ? 0
            : Math.max(MIN_MARGIN_MILLIS, MARGIN * cost);
    return other.costMillis() < cost - margin;
  }

  void select(long now, Candidate next, String why) {
    if (now < stableAtNanos) {
      hold.increase();
    } else {
      hold.reset();
    }
    current = next;
    failingOver = false;
    challenger = null;
    reason = why;
  }
}
