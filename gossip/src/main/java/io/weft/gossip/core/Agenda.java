package io.weft.gossip.core;

/**
 * Deadlines and pending-work flags of all components of one core. Components update their fields on
 * change, so an idle step reads one object instead of a dozen. That avoids cache misses when a
 * thousand simulated hosts take turns.
 * <p>Times are on the caller's clock; {@link Long#MAX_VALUE} means never.
 */
final class Agenda {
  long nowNanos;

  /**
   * Set by {@link Prober}.
   */
  long nextProbeNanos;

  /**
   * Earliest deadline in {@link OpenProbes}.
   */
  long openProbesNanos = Long.MAX_VALUE;

  /**
   * Earliest deadline in {@link Relays}.
   */
  long relaysNanos = Long.MAX_VALUE;

  /**
   * Earliest suspicion timeout in {@link Roster}.
   */
  long suspicionNanos = Long.MAX_VALUE;

  /**
   * Earliest expiry of stale records in {@link RecordStore}.
   */
  long leftoverNanos = Long.MAX_VALUE;

  /**
   * Earliest deadline in {@link Questions}.
   */
  long questionNanos = Long.MAX_VALUE;

  /**
   * Next deferred exchange in {@link Reunions}.
   */
  long reunionNanos = Long.MAX_VALUE;

  /**
   * Number of entries in {@link Tips}.
   */
  int tips;

  /**
   * Whether {@link Roster} has a member that failed or left.
   */
  boolean gone;

  /**
   * Whether {@link RecordStore} is known to be missing records.
   */
  boolean behind;

  /**
   * Whether {@link RecordStore} has tombstones or stale records to expire.
   */
  boolean aging;

  /**
   * Whether {@link News} has member or record updates queued.
   */
  boolean news;

  /**
   * Whether {@link Broadcasts} has events or queries queued.
   */
  boolean untold;

  /**
   * Whether {@link Broadcasts} retains any events or queries.
   */
  boolean kept;

  /**
   * Whether any message from the cluster has arrived; set by {@link Broadcasts}.
   */
  boolean joined;

  boolean tidings() {
    return news || untold;
  }

  /**
   * The earliest deadline that also applies while leaving.
   */
  long nextNanos() {
    return Math.min(Math.min(suspicionNanos, reunionNanos), Math.min(leftoverNanos, questionNanos));
  }

  long nextProberNanos() {
    return tips > 0
        ? Long.MIN_VALUE / 2 // overdue, but safe from overflow
        : Math.min(nextProbeNanos, Math.min(openProbesNanos, relaysNanos));
  }
}
