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
 *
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

  /** The number of targets at an address, and which is the newest. */
  private record AddressGroup(int size, long last) {}

  private final TreeMap<PeerAddress, AddressGroup> groups = new TreeMap<>();

  private final TreeSet<Target> deadlines =
      new TreeSet<>(
          Comparator.<Target>comparingLong(t -> t.indexedNanos).thenComparingLong(t -> t.number));

  private long nextLinkId = 2;
  private long nextNumber;

  DialPlan(GossipConfig config, RandomGenerator random) {
    this.config = config;
    this.random = random;
  }

  /** Creates an unscheduled target. */
  Target add(PeerAddress address, @Nullable NodeId expected) {
    Target target = new Target(address, expected, nextNumber++);
    enter(target);
    return target;
  }

  /** Changes the address, resets the backoff and abandons any dial in progress. */
  void move(Target target, PeerAddress to) {
    leave(target.address);
    target.address = to;
    enter(target);
    target.failures = 0;
    abandonDial(target);
  }

  void remove(Target target) {
    leave(target.address);
    target.waiting = false;
    abandonDial(target);
  }

  private void enter(Target target) {
    groups.compute(
        target.address, (a, c) -> new AddressGroup(c == null ? 1 : c.size + 1, target.number));
  }

  private void leave(PeerAddress address) {
    groups.computeIfPresent(
        address, (a, c) -> c.size > 1 ? new AddressGroup(c.size - 1, c.last) : null);
  }

  /** Number of targets that share this one's dial rate, including itself. */
  private int sharers(Target target) {
    AddressGroup group = groups.get(target.address);
    return group == null || group.last == target.number ? 1 : group.size;
  }

  /** Dials immediately, or with jitter if other targets share the address. */
  void dialFirst(Target target, long now) {
    AddressGroup group = groups.get(target.address);
    int others = group == null ? 0 : group.size - 1;
    long ceiling = config.reconnectMinMillis() * others * NANOS_PER_MILLI;
    dialAt(target, others == 0 ? now : now + random.nextLong(ceiling + 1));
  }

  /** Completes a dial and returns its unscheduled target; null if the dial is unknown. */
  @Nullable Target completeDial(long linkId) {
    Target target = dials.get(linkId);
    if (target != null) {
      target.waiting = false;
      abandonDial(target);
    }
    return target;
  }

  /** Abandons the dial in progress. */
  void abandonDial(Target target) {
    if (target.dialId >= 0) {
      dials.remove(target.dialId);
      target.dialId = -1;
    }
    reindex(target);
  }

  void dialAt(Target target, long atNanos) {
    target.waiting = true;
    target.notBeforeNanos = atNanos;
    reindex(target);
  }

  void unschedule(Target target) {
    target.waiting = false;
    reindex(target);
  }

  /** Exponential backoff with full jitter. */
  void backOff(long now, Target target) {
    target.failures = Math.min(target.failures + 1, MAX_EXPONENT);
    long ceilingMillis =
        Math.min(config.reconnectMaxMillis(), config.reconnectMinMillis() << (target.failures - 1));
    dialAt(target, now + random.nextLong(ceilingMillis * sharers(target) * NANOS_PER_MILLI + 1));
  }

  /** Starts a dial and returns its link ID. */
  long begin(long now, Target target) {
    target.waiting = false;
    target.dialId = nextLinkId;
    nextLinkId += 2;
    target.lastDialNanos = now;
    target.dialDeadlineNanos = now + DIAL_TIMEOUT_MILLIS * NANOS_PER_MILLI;
    dials.put(target.dialId, target);
    reindex(target);
    return target.dialId;
  }

  /** Returns a target whose backoff or dial timeout has expired, or null. */
  @Nullable Target due(long now) {
    return nextDeadlineNanos() <= now ? deadlines.first() : null;
  }

  /** {@link Target#NONE} for never. */
  long nextDeadlineNanos() {
    return deadlines.isEmpty() ? Target.NONE : deadlines.first().indexedNanos;
  }

  /** Must be called after every change to a target's deadline. */
  private void reindex(Target target) {
    long deadline = target.deadline();
    if (deadline == target.indexedNanos) {
      return;
    }
    if (target.indexedNanos != Target.NONE) {
      deadlines.remove(target);
    }
    target.indexedNanos = deadline;
    if (deadline != Target.NONE) {
      deadlines.add(target);
    }
  }
}
