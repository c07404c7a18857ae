package io.weft.gossip.core;

import io.weft.gossip.budget.WorkBudget;

/**
 * Deadlines and pending-work flags of all components of one core. Components update their fields on
 * change, so an idle step reads one object instead of a dozen. That avoids cache misses when a
 * thousand simulated hosts take turns.
 *
 * <p>Times are on the caller's clock; {@link Long#MAX_VALUE} means never.
 */
final class Schedule {
  final WorkBudget budget = new WorkBudget();

  long nowNanos;

  /** Set by {@link Prober}. */
  long nextProbeNanos;

  /** Earliest deadline in {@link OpenProbes}. */
  long openProbesNanos = Long.MAX_VALUE;

  /** Earliest deadline in {@link IndirectProbes}. */
  long indirectProbesNanos = Long.MAX_VALUE;

  /** Earliest suspicion timeout in {@link MemberIndex}. */
  long suspicionNanos = Long.MAX_VALUE;

  /** Earliest expiry of stale records in {@link RecordStore}. */
  long staleRecordsNanos = Long.MAX_VALUE;

  /** Earliest deadline in {@link PendingQueries}. */
  long queryNanos = Long.MAX_VALUE;

  /** Next round of {@link EventSync}. */
  long eventsNanos = Long.MAX_VALUE;

  /** Next round of {@link EventHints}. */
  long eventHintsNanos = Long.MAX_VALUE;

  /** Whether {@link EventSync} knows of any events. */
  boolean eventStreams;

  /** Next deferred exchange in {@link SyncThrottle}. */
  long deferredSyncNanos = Long.MAX_VALUE;

  /** Number of entries in {@link ProbeHints}. */
  int hints;

  /** Whether {@link MemberIndex} has a member that failed or left. */
  boolean gone;

  /** Whether {@link RecordStore} is known to be missing records. */
  boolean behind;

  /** Whether {@link RecordStore} has tombstones or stale records to expire. */
  boolean aging;

  /** Whether {@link Disseminator} has member or record updates queued. */
  boolean updatesQueued;

  /** Whether {@link Broadcasts} has events or queries queued. */
  boolean broadcastsQueued;

  /** Whether {@link Broadcasts} retains any events or queries. */
  boolean broadcastsRetained;

  /** Whether any message from the cluster has arrived; set by {@link Broadcasts}. */
  boolean joined;

  boolean hasGossip() {
    return updatesQueued || broadcastsQueued;
  }

  /** The earliest deadline that also applies while leaving. */
  long nextNanos() {
    return Math.min(
        Math.min(suspicionNanos, deferredSyncNanos),
        Math.min(staleRecordsNanos, Math.min(queryNanos, Math.min(eventsNanos, eventHintsNanos))));
  }

  long nextProberNanos() {
    return hints > 0
        ? Long.MIN_VALUE / 2 // overdue, but safe from overflow
        : Math.min(nextProbeNanos, Math.min(openProbesNanos, indirectProbesNanos));
  }
}
