package io.weft.overlay.agent.identity;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.Generations;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.control.Placement;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * Decides whether an agent may start, before it uses the host's identity.
 *
 * <p>No timeout can tell a moved host from a copy of a partitioned one. So a directory takes over
 * on another machine only if its agent stopped cleanly and has not run since, or if an operator
 * says so.
 */
public final class StartCheck {

  /** The pause between two rounds of queries. */
  public static final long ROUND_MILLIS = 2_000;

  /** Gives an original that was stopped for cloning the time to start again. */
  static final long GRACE_MILLIS = 10_000;

  /** The time limit of the check. Peers notice a stopped agent well within this time. */
  static final long TIMEOUT_MILLIS = 30_000;

  /** The result of a round. */
  public sealed interface Verdict {}

  /** Save this record and start. */
  public record Start(Instance instance) implements Verdict {}

  /** Query the peers again. */
  public record Retry() implements Verdict {}

  /** Do not start. */
  public record Refuse(String cause) implements Verdict {}

  private final Instance stored;
  private final Placement here;
  private final long nextGeneration;
  private final boolean hasPeers;

  /**
   * Checks one start.
   *
   * @param generation of the directory's last start; 0 for none
   */
  public StartCheck(Instance stored, Placement here, long generation, boolean hasPeers) {
    this.stored = stored;
    this.here = here;
    this.nextGeneration = Generations.afterRun(generation);
    this.hasPeers = hasPeers;
  }

  /** False for an ordinary restart, which needs no network. */
  public boolean needsSightings() {
    boolean rebooted = !stored.placement().boot().equals(here.boot());
    return !stored.placement().sameDisk(here) || adopted() || (rebooted && readdressed());
  }

  /** Decides from the responses of the latest round. */
  public Verdict decide(List<Sighting> sightings, long waitedMillis, long wallMillis) {

    for (Sighting seen : sightings) {
      boolean ranElsewhere =
          seen.generation() >= nextGeneration && !Objects.equals(seen.address(), here.address());
      if (seen.firsthand()) {
        return running(seen);
      } else if (ranElsewhere && !adopted()) {
        return new Refuse("the original has run at " + seen.address() + " since the copy was made");
      }
    }
    boolean moved = copied() && readdressed();
    if (moved && stored.state() != Instance.State.STOPPED) {
      return new Refuse(
          "the original at %s was not stopped before the copy was made and may still be running"
              .formatted(stored.placement().address()));
    }
    for (Sighting seen : sightings) {
      if (seen.alive() && (copied() || !Objects.equals(seen.address(), here.address()))) {
        return waitedMillis < TIMEOUT_MILLIS ? new Retry() : running(seen);
      }
    }
    boolean unanswered = hasPeers && sightings.isEmpty() && !adopted();
    if (unanswered && copied() && !Objects.equals(stored.placement().address(), here.address())) {
      return waitedMillis < TIMEOUT_MILLIS
          ? new Retry()
          : new Refuse("no peer responded to confirm that the original is down");
    }
    // Silence cannot block a directory without a record: all hosts may be upgrading at once.
    boolean unrecorded = stored.placement().equals(Placement.UNKNOWN);
    if (((moved && hasPeers) || (unrecorded && unanswered)) && waitedMillis < GRACE_MILLIS) {
      return new Retry();
    }
    return new Start(next(sightings, moved || adopted(), wallMillis));
  }

  private Instance next(List<Sighting> sightings, boolean takesOver, long wallMillis) {
    long highest = sightings.stream().mapToLong(Sighting::epoch).reduce(stored.epoch(), Math::max);
    boolean restored = stored.restored() || (copied() && stored.placement().address() != null);
    // A host that lost its record, or was restored in place, must outrank its own past.
    if (!takesOver && highest == stored.epoch()) {
      return new Instance(here, Instance.State.RUNNING, highest, stored.movedFrom(), restored);
    }
    PeerAddress from =
        sightings.stream()
            .max(Comparator.comparingLong(Sighting::generation))
            .map(Sighting::address)
            .orElse(stored.placement().address());
    return new Instance(
        here, Instance.State.RUNNING, Math.max(highest + 1, wallMillis), from, restored);
  }

  private static Refuse running(Sighting seen) {
    return new Refuse("the original is running at " + seen.address());
  }

  private boolean adopted() {
    return stored.state() == Instance.State.ADOPTED && stored.placement().sameDisk(here);
  }

  private boolean copied() {
    return !stored.placement().equals(Placement.UNKNOWN) && !stored.placement().sameDisk(here);
  }

  private boolean readdressed() {
    PeerAddress before = stored.placement().address();
    return before != null && !before.equals(here.address());
  }
}
