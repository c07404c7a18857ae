package io.weft.gossip.link;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;
import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Schedules dials and tracks those in progress.
 * <p>A reinstalled host has several identities at one address, of which the newest is in use. To
 * avoid flooding it, the newest target has its own dial rate and all others share one (INV-SYN-4).
 */
final class DialPlan {

  static final long NANOS_PER_MILLI = 1_000_000;

  /**
   * Exceeds the transport's connect and handshake timeouts. Otherwise an abandoned dial could
   * succeed, replace the peer's existing link, and then be closed here.
   */
  static final long DIAL_TIMEOUT_MILLIS = 25_000;

  private static final int MAX_EXPONENT = 20;

  private final GossipConfig config;
  private final RandomGenerator random;
  private final TreeMap<Long, Target> dials = new TreeMap<>();

  /**
   * The number of targets at an address, and which is the newest.
   */
  private record Crowd(int size, long last) {}

  private final TreeMap<PeerAddress, Crowd> crowds = new TreeMap<>();

  private final TreeSet<Target> deadlines =
      new TreeSet<>(
          Comparator.<Target>comparingLong(t -> t.filedNanos).thenComparingLong(t -> t.number));

  private long nextLinkId = 2;
  private long nextNumber;

  DialPlan(GossipConfig config, RandomGenerator random) {
    this.config = config;
    this.random = random;
  }

  /**
   * Creates an unscheduled target.
   */
  Target add(PeerAddress address, @Nullable NodeId expected) {
    Target target = new Target(address, expected, nextNumber++);
    enter(target);
    return target;
  }

  /**
   * Changes the address, resets the backoff and abandons any dial in progress.
   */
  void move(Target target, PeerAddress to) {
    leave(target.address);
    target.address = to;
    enter(target);
    target.failures = 0;
    forget(target);
  }

  void remove(Target target) {
    leave(target.address);
    target.waiting = false;
    forget(target);
  }

  private void enter(Target target) {
    crowds.compute(target.address, (a, c) -> new Crowd(c == null ? 1 : c.size + 1, target.number));
  }

  private void leave(PeerAddress address) {
    crowds.computeIfPresent(address, (a, c) -> c.size > 1 ? new Crowd(c.size - 1, c.last) : null);
  }

  /**
   * Number of targets that share this one's dial rate, including itself.
   */
  private int sharers(Target target) {
    Crowd crowd = crowds.get(target.address);
    return crowd == null || crowd.last == target.number ? 1 : crowd.size;
  }

  /**
   * Dials immediately, or with jitter if other targets share the address.
   */
  void dialFirst(Target target, long now) {
    Crowd crowd = crowds.get(target.address);
    int others = crowd == null ? 0 : crowd.size - 1;
    long ceiling = config.reconnectMinMillis() * others * NANOS_PER_MILLI;
    dialAt(target, others == 0 ? now : now + random.nextLong(ceiling + 1));
  }

  /**
   * Completes a dial and returns its unscheduled target; null if the dial is unknown.
   */
  @Nullable Target answered(long linkId) {
    Target target = dials.get(linkId);
    if (target != null) {
      target.waiting = false;
      forget(target);
    }
    return target;
  }

  /**
   * Abandons the dial in progress.
   */
  void forget(Target target) {
    if (target.dialId >= 0) {
      dials.remove(target.dialId);
      target.dialId = -1;
    }
    file(target);
  }

  void dialAt(Target target, long atNanos) {
    target.waiting = true;
    target.notBeforeNanos = atNanos;
    file(target);
  }

  void rest(Target target) {
    target.waiting = false;
    file(target);
  }

  /**
   * Exponential backoff with full jitter.
   */
  void backOff(long now, Target target) {
    target.failures = Math.min(target.failures + 1, MAX_EXPONENT);
    long ceilingMillis =
        Math.min(config.reconnectMaxMillis(), config.reconnectMinMillis() << (target.failures - 1));
    dialAt(target, now + random.nextLong(ceilingMillis * sharers(target) * NANOS_PER_MILLI + 1));
  }

  /**
   * Starts a dial and returns its link ID.
   */
  long begin(long now, Target target) {
    target.waiting = false;
    target.dialId = nextLinkId;
    nextLinkId += 2;
    target.dialDeadlineNanos = now + DIAL_TIMEOUT_MILLIS * NANOS_PER_MILLI;
    dials.put(target.dialId, target);
    file(target);
    return target.dialId;
  }

  /**
   * Returns a target whose backoff or dial timeout has expired, or null.
   */
  @Nullable Target due(long now) {
    return nextDeadlineNanos() <= now ? deadlines.first() : null;
  }

  /** {@link Target#NONE} for never. */
  long nextDeadlineNanos() {
    return deadlines.isEmpty() ? Target.NONE : deadlines.first().filedNanos;
  }

  /**
   * Must be called after every change to a target's deadline.
   */
  private void file(Target target) {
    long deadline = target.deadline();
    if (deadline == target.filedNanos) {
      return;
    }
    if (target.filedNanos != Target.NONE) {
      deadlines.remove(target);
    }
    target.filedNanos = deadline;
    if (deadline != Target.NONE) {
      deadlines.add(target);
    }
  }
}
