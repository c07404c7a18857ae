package io.weft.overlay.tunnelhealth;

import io.weft.overlay.time.TimeoutClock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Probes the liveness and path MTU of the tunnel to one peer.
 *
 * <p>Periodic probes confirm the current state. An unexpected result starts a trial: up to {@link
 * #ROUNDS} pairs of a small and a full-size probe. With no response, the path is down. If only
 * small probes get responses, a binary search finds the path MTU, and the path is degraded.
 * Recovery takes more responses than staying up ({@link #ANSWERS_TO_RETURN}); this hysteresis
 * prevents flapping.
 */
final class PeerPath {
  /** The size of a small probe, similar to a default ping. */
  static final int SMALL_BYTES = 64;

  static final int ROUNDS = 8;
  static final int ANSWERS_TO_RETURN = 3;

  private static final long MILLI = 1_000_000L;
  private static final long ROUND_NANOS = 300 * MILLI;
  private static final long LEAST_WAIT_NANOS = 300 * MILLI;
  private static final long MOST_WAIT_NANOS = 1_500 * MILLI;

  /** A probe counts as lost after this long; until then, a late response is accepted. */
  private static final long FORGOTTEN_NANOS = 3_000 * MILLI;

  private static final long DOWN_RETRY_NANOS = 2_000 * MILLI;

  /** The delay before probing without keys; longer than a normal key exchange. */
  private static final long KEYLESS_NANOS = 3_000 * MILLI;

  /** The grace period for the peer to install its keys. */
  private static final long CONNECT_NANOS = 8_000 * MILLI;

  /** This many small responses without a full-size one indicate an MTU limit, not packet loss. */
  private static final int SMALL_ANSWERS_TO_SEARCH = 6;

  /**
   * Replaces {@link #SMALL_ANSWERS_TO_SEARCH} at the end of a trial; below it, the path is only
   * lossy.
   */
  private static final int LEAST_SMALL_ANSWERS = 3;

  private static final int SEARCH_COPIES = 3;

  /** A new tunnel is silent only after this many rounds, since the peer may still lack its keys. */
  private static final int CONNECTING_ROUNDS = 4;

  private static final long BUSY_FOR_NANOS = 10_000 * MILLI;

  /** On an idle tunnel, one in this many probes is full-size. */
  private static final int FULL_EACH = 3;

  private enum Mode {
    RESTING,
    /** No keys are agreed, but those of the previous agent may still work (INV-NET-4). */
    KEYLESS,
    STEADY,
    TRIAL,
    SEARCH
  }

  private record Sent(long number, long atNanos, int bytes, boolean counts) {}

  private final RandomGenerator random;
  private final Deque<Sent> sent = new ArrayDeque<>();
  private final Outcomes outcomes = new Outcomes();
  private final RoundTripTime rtt = new RoundTripTime();

  private WatchedPeer peer;
  private Pace pace = Pace.of(1, 1);
  private PathState state = PathState.CONNECTING;
  private Mode mode = Mode.RESTING;
  private int passesBytes;
  private long dueNanos = Long.MAX_VALUE;
  private long connectingSince;
  private long busyUntil = Long.MIN_VALUE;

  /** The outstanding periodic probe. */
  private @Nullable Sent awaited;

  private int turn;
  private int rounds;
  private int smallAnswers;
  private int fullAnswers;
  private boolean heard;
  private boolean silent;
  private boolean active;

  private MtuSearch search = new MtuSearch(SMALL_BYTES, SMALL_BYTES);

  PeerPath(WatchedPeer peer, RandomGenerator random) {
    this.peer = peer;
    this.random = random;
  }

  WatchedPeer peer() {
    return peer;
  }

  long dueNanos() {
    return dueNanos;
  }

  PathStatus status() {
    int loss = state == PathState.DOWN ? 100 : outcomes.lossPercent();
    return new PathStatus(
        peer,
        reported(),
        passesBytes,
        rtt.nanos(),
        loss,
        heard,
        state == PathState.DEGRADED,
        silent,
        active);
  }

  /** A degraded path is reported as up once the networks' MTU fits it. */
  private PathState reported() {
    return state == PathState.DEGRADED && passesBytes >= peer.fullBytes() ? PathState.UP : state;
  }

  void update(long now, WatchedPeer next, Pace nextPace, PathEffects out) {
    boolean otherSize = next.probeBytes() != peer.probeBytes();
    boolean otherPath = !next.path().equals(peer.path());
    PathState before = reported();
    peer = next;
    if (pace.stretch() > 1 && nextPace.stretch() == 1) {
      forgetLoss(); // it was probably this host's fault, and would blame the underlay for minutes
    }
    // Pace limits the stretch of the interval between periodic probes.
    boolean betweenProbes = mode == Mode.STEADY && awaited == null && state != PathState.DOWN;
    if (!betweenProbes) {
      dueNanos = TimeoutClock.rescale(now, dueNanos, pace.stretch(), nextPace.stretch());
    }
    pace = nextPace;
    if (reported() != before) {
      out.changed(status());
    }
    if (!next.ready()) {
      if (mode != Mode.KEYLESS) {
        rest();
        become(PathState.CONNECTING, 0, out);
        mode = Mode.KEYLESS;
        dueNanos = now + KEYLESS_NANOS * pace.stretch();
      }
    } else if (!next.present()) {
      rest();
      heard = false;
      become(PathState.DOWN, 0, out);
    } else if (mode == Mode.RESTING || mode == Mode.KEYLESS) {
      passesBytes = 0;
      connectingSince = now;
      beginTrial(now);
    } else if (otherPath) {
      forgetLoss();
      beginTrial(now);
    } else if (otherSize && state != PathState.DOWN) {
      beginTrial(now);
    }
  }

  private void rest() {
    silent = false;
    active = false;
    mode = Mode.RESTING;
    dueNanos = Long.MAX_VALUE;
    sent.clear();
    awaited = null;
  }

  /** Records traffic on the tunnel, which raises the probe rate. */
  void active(long now) {
    boolean was = busy(now);
    busyUntil = now + BUSY_FOR_NANOS;
    if (!was && mode == Mode.STEADY && state == PathState.UP && awaited == null) {
      turn = -1; // so the next probe has full size
      dueNanos = now;
    }
  }

  private boolean busy(long now) {
    return busyUntil != Long.MIN_VALUE && now - busyUntil < 0;
  }

  /** Records a probe received from the peer. */
  void heard(long now) {
    if (mode == Mode.TRIAL || state == PathState.DOWN) {
      heard = true;
    }
  }

  void answered(long now, ProbePacket answer, PathEffects out) {
    Sent probe = take(answer);
    if (probe == null) {
      return;
    }
    silent = false;
    long took = now - probe.atNanos();
    rtt.measured(took);
    out.measured(peer, took);
    count(probe, true);
    boolean full = probe.bytes() >= peer.probeBytes();
    switch (mode) {
      case RESTING -> {}
      case KEYLESS -> {
        awaited = null;
        passesBytes = SMALL_BYTES;
      }
      case STEADY -> steadyAnswer(now, probe, full, out);
      case TRIAL -> {
        if (full) {
          fullAnswers++;
        } else {
          smallAnswers++;
        }
        trialAnswer(now, out);
      }
      case SEARCH -> searchAnswer(now, probe, full, out);
    }
  }

  private @Nullable Sent take(ProbePacket answer) {
    for (Iterator<Sent> all = sent.iterator(); all.hasNext(); ) {
      Sent probe = all.next();
      if (probe.number() == answer.number()) {
        all.remove();
        return probe.bytes() == answer.length() ? probe : null;
      }
    }
    return null;
  }

  private void steadyAnswer(long now, Sent probe, boolean full, PathEffects out) {
    if (state == PathState.DOWN || (state == PathState.DEGRADED && full)) {
      beginTrial(now);
    } else if (state == PathState.DEGRADED && probe.bytes() > passesBytes) {
      beginSearch(now, probe.bytes(), out);
    } else if (probe.equals(awaited)) {
      awaited = null;
      dueNanos = probe.atNanos() + pace.next(busy(now), random);
    }
  }

  private void beginTrial(long now) {
    mode = Mode.TRIAL;
    awaited = null;
    rounds = 0;
    smallAnswers = 0;
    fullAnswers = 0;
    heard = false;
    dueNanos = now;
  }

  private void trialAnswer(long now, PathEffects out) {
    boolean returning = state == PathState.DOWN || state == PathState.DEGRADED;
    if (fullAnswers >= (returning ? ANSWERS_TO_RETURN : 1)) {
      become(PathState.UP, peer.probeBytes(), out);
      steady(now + pace.next(busy(now), random));
    } else if (fullAnswers == 0 && smallAnswers >= SMALL_ANSWERS_TO_SEARCH) {
      beginSearch(now, SMALL_BYTES, out);
    }
  }

  void runDue(long now, PathEffects out) {
    while (now - dueNanos >= 0 && dueNanos != Long.MAX_VALUE) {
      expire(now);
      active = busy(now) && mode != Mode.KEYLESS;
      switch (mode) {
        case RESTING -> dueNanos = Long.MAX_VALUE;
        case KEYLESS -> keylessDue(now, out);
        case STEADY -> steadyDue(now, out);
        case TRIAL -> trialDue(now, out);
        case SEARCH -> searchDue(now, out);
      }
    }
  }

  private void keylessDue(long now, PathEffects out) {
    if (awaited != null || !peer.present()) {
      passesBytes = 0;
    }
    awaited = peer.present() ? send(now, SMALL_BYTES, false, out) : null;
    dueNanos = now + DOWN_RETRY_NANOS * pace.stretch();
  }

  private void steady(long due) {
    mode = Mode.STEADY;
    awaited = null;
    dueNanos = due;
  }

  private void steadyDue(long now, PathEffects out) {
    if (awaited != null) {
      fallSilent(out);
      beginTrial(now);
      return;
    }
    turn++;
    switch (state) {
      case DOWN -> {
        send(now, SMALL_BYTES, true, out);
        dueNanos = now + DOWN_RETRY_NANOS * pace.stretch();
      }
      case DEGRADED -> {
        if (turn % 2 == 0) {
          await(now, send(now, passesBytes, true, out));
        } else {
          // Test whether the path MTU has grown, by one step or to full size.
          int little = passesBytes + MtuSearch.STEP_BYTES;
          if (little < peer.probeBytes()) {
            send(now, little, false, out);
          }
          send(now, peer.probeBytes(), false, out);
          dueNanos = now + pace.next(busy(now), random);
        }
      }
      case UP, CONNECTING -> {
        boolean full = turn % (active ? Pace.ACTIVE_PROBES : FULL_EACH) == 0;
        await(now, send(now, full ? peer.probeBytes() : SMALL_BYTES, true, out));
      }
    }
  }

  private void await(long now, Sent probe) {
    awaited = probe;
    dueNanos = now + waitNanos();
  }

  private long waitNanos() {
    return rtt.waitNanos(LEAST_WAIT_NANOS, MOST_WAIT_NANOS) * pace.stretch();
  }

  private void fallSilent(PathEffects out) {
    if (!silent) {
      silent = true;
      out.wentSilent();
    }
  }

  private void trialDue(long now, PathEffects out) {
    if (rounds >= CONNECTING_ROUNDS && fullAnswers + smallAnswers == 0) {
      fallSilent(out);
    }
    if (rounds < ROUNDS) {
      rounds++;
      send(now, SMALL_BYTES, true, out);
      send(now, peer.probeBytes(), true, out);
      dueNanos = now + (rounds < ROUNDS ? ROUND_NANOS * pace.stretch() : waitNanos());
      return;
    }
    if (fullAnswers == 0 && smallAnswers >= LEAST_SMALL_ANSWERS) {
      beginSearch(now, SMALL_BYTES, out);
    } else if (fullAnswers + smallAnswers > 0 || state == PathState.DOWN) {
      // Inconclusive or still down: keep the current state.
      steady(now + pace.busyNanos());
    } else if (state == PathState.CONNECTING
        && now - connectingSince < CONNECT_NANOS * pace.stretch()) {
      beginTrial(now);
    } else {
      become(PathState.DOWN, 0, out);
      steady(now + DOWN_RETRY_NANOS * pace.stretch());
    }
  }

  private void beginSearch(long now, int passes, PathEffects out) {
    mode = Mode.SEARCH;
    awaited = null;
    search = new MtuSearch(passes, peer.probeBytes());
    searchOn(now, out);
  }

  private void searchOn(long now, PathEffects out) {
    if (search.ended()) {
      become(PathState.DEGRADED, search.passes(), out);
      steady(now + pace.busyNanos());
      return;
    }
    if (state != PathState.DEGRADED) {
      // The result lowers MTUs, so every step retries the full size to rule out packet loss.
      send(now, peer.probeBytes(), false, out);
    }
    for (int i = 0; i < SEARCH_COPIES; i++) {
      send(now, search.tries(), false, out);
    }
    dueNanos = now + waitNanos();
  }

  private void searchAnswer(long now, Sent probe, boolean full, PathEffects out) {
    if (full) {
      beginTrial(now);
    } else if (probe.bytes() == search.tries()) {
      search.tried(true);
      searchOn(now, out);
    }
  }

  private void searchDue(long now, PathEffects out) {
    search.tried(false);
    searchOn(now, out);
  }

  private Sent send(long now, int bytes, boolean counts, PathEffects out) {
    Sent probe = new Sent(random.nextLong(), now, bytes, counts);
    sent.addLast(probe);
    out.send(peer.address(), ProbePacket.probe(probe.number(), bytes));
    return probe;
  }

  private void expire(long now) {
    while (!sent.isEmpty() && now - sent.getFirst().atNanos() > FORGOTTEN_NANOS * pace.stretch()) {
      count(sent.removeFirst(), false);
    }
  }

  /** Updates the loss rate, ignoring probes above the path MTU. */
  private void count(Sent probe, boolean answered) {
    if (probe.counts() && (state != PathState.DEGRADED || probe.bytes() <= passesBytes)) {
      outcomes.add(answered);
    }
  }

  private void become(PathState next, int passes, PathEffects out) {
    boolean changed = next != state || (next == PathState.DEGRADED && passes != passesBytes);
    state = next;
    passesBytes = passes;
    if (changed) {
      forgetLoss();
      out.changed(status());
    }
  }

  /**
   * Resets the loss rate, so that probes from an outage do not count against the recovered path.
   */
  private void forgetLoss() {
    outcomes.clear();
    List<Sent> earlier = List.copyOf(sent);
    sent.clear();
    earlier.forEach(p -> sent.add(new Sent(p.number(), p.atNanos(), p.bytes(), false)));
  }
}
