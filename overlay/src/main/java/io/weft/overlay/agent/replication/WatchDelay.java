package io.weft.overlay.agent.replication;

import io.weft.overlay.agent.control.HostContext;

/**
 * Delays the link that a host opens to a voter when its {@link RegistryFeed} fails. The feed fails
 * for many hosts at once, and each link costs the voter a handshake (INV-LOAD-2).
 */
final class WatchDelay {
  /** The hosts' links are spread over this much time per host. */
  private static final long MILLIS_PER_HOST = 20;

  private static final long MAX_SPREAD_MILLIS = 15_000;

  /** After a partition, the time for a neighbour's link to reopen and deliver a heartbeat. */
  private static final long RECONNECT_MILLIS = 5_000;

  private static final long HANDSHAKE_MILLIS = 1_000;
  private static final long NOT_STARTED = Long.MIN_VALUE;

  private final HostContext context;
  private boolean everFed;
  private boolean cutOff;
  private long endNanos = NOT_STARTED;

  WatchDelay(HostContext context) {
    this.context = context;
  }

  void fed() {
    everFed = true;
    cutOff = false;
    endNanos = NOT_STARTED;
  }

  /** No voter is reachable, so the delay starts again when one is. */
  void cutOff() {
    cutOff = true;
    endNanos = NOT_STARTED;
  }

  /** When the link may open; the first call starts the delay. A starting host does not wait. */
  long endNanos(int hosts, long ageMillis) {
    if (everFed && endNanos == NOT_STARTED) {
      long spread = spreadMillis(hosts, ageMillis, cutOff);
      endNanos =
          context.inMillis((cutOff ? RECONNECT_MILLIS : 0) + context.random.nextLong(spread + 1));
    }
    return endNanos;
  }

  /** A host that can reach a voter must hear from it before it would report a lost quorum. */
  static long spreadMillis(int hosts, long ageMillis, boolean cutOff) {
    long left = ReplicationController.SILENT_MILLIS - HANDSHAKE_MILLIS - ageMillis;
    return Math.clamp(cutOff ? MAX_SPREAD_MILLIS : left, 0, MILLIS_PER_HOST * hosts);
  }
}
