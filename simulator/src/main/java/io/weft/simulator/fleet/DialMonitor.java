package io.weft.simulator.fleet;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.PeerAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * INV-SYN-4: who does not answer is dialled ever more rarely, and after a wait of random length, so
 * that those who have lost the same host do not all come back to it in one moment.
 */
final class DialMonitor {
  /** How many dials of one host to one address in {@link #DIAL_WINDOW_NANOS} are a storm. */
  private static final int MAX_DIALS = 35;

  private static final long DIAL_WINDOW_NANOS = 10_000_000_000L;

  private static final long NANOS_PER_MILLI = 1_000_000L;

  /** So many waits are looked at together. */
  private static final int WAITS = 24;

  /**
   * Of waits that are drawn evenly from nothing up to one of the backoff's steps, one in sixteen is
   * a whole step, as exactly as {@link #EXACTLY} says; so many of them come never.
   */
  private static final int MOST_WHOLE = 16;

  private static final double EXACTLY = 0.02;

  /** Whom a host dials, and how often in a row that has failed. */
  private static final class Target {
    private final List<Long> times = new ArrayList<>();
    private long failedNanos = -1;
  }

  private final Fleet fleet;
  private final Map<String, Target> targets = new TreeMap<>();

  /** The dials under way, by host and link. */
  private final Map<String, Target> open = new TreeMap<>();

  private int waits;
  private int wholeWaits;

  DialMonitor(Fleet fleet) {
    this.fleet = fleet;
  }

  /** Its next process begins anew. */
  void stopped(FleetHost host) {
    targets.keySet().removeIf(key -> key.startsWith(host.number + ">"));
    open.keySet().removeIf(key -> key.startsWith(host.number + "/"));
  }

  void dialled(FleetHost host, long linkId, PeerAddress to) {
    long now = fleet.world().nowNanos();
    Target target = targets.computeIfAbsent(host.number + ">" + to, key -> new Target());
    open.put(host.number + "/" + linkId, target);
    if (target.failedNanos >= 0) {
      waited(host, now - target.failedNanos);
    }
    target.times.removeIf(at -> at < now - DIAL_WINDOW_NANOS);
    target.times.add(now);
    if (target.times.size() > MAX_DIALS * fleet.bounds().dialFactor()) {
      fleet
          .findings()
          .violated(
              "INV-SYN-4",
              host,
              "%d dials to %s within %d s"
                  .formatted(target.times.size(), to, DIAL_WINDOW_NANOS / 1_000_000_000L));
    }
  }

  /** How the dial ended. */
  void answered(FleetHost host, long linkId, boolean isOpen) {
    @Nullable Target target = open.remove(host.number + "/" + linkId);
    if (target != null) {
      target.failedNanos = isOpen ? -1 : fleet.world().nowNanos();
    }
  }

  private void waited(FleetHost host, long nanos) {
    waits++;
    wholeWaits += isWhole(host.config().gossip().tuning(), nanos / NANOS_PER_MILLI) ? 1 : 0;
    if (waits < WAITS) {
      return;
    }
    if (wholeWaits > MOST_WHOLE) {
      fleet
          .findings()
          .violated(
              "INV-SYN-4",
              host,
              "%d of %d reconnect delays had no jitter".formatted(wholeWaits, waits));
    }
    waits = 0;
    wholeWaits = 0;
  }

  private static boolean isWhole(GossipConfig gossip, long millis) {
    long most = gossip.reconnectMaxMillis();
    for (long step = gossip.reconnectMinMillis(); step < most; step *= 2) {
      if (Math.abs(millis - step) < EXACTLY * step) {
        return true;
      }
    }
    return Math.abs(millis - most) < EXACTLY * most;
  }
}
