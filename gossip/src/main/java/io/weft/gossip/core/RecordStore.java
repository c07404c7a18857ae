package io.weft.gossip.core;

import io.weft.gossip.signing.RecordSigner;
import io.weft.gossip.wire.OwnerDigest;
import io.weft.security.identity.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the records of every member that has not left, and indexes those needing work to avoid full
 * scans.
 */
final class RecordStore {
  private static final int BEHIND = 1;
  private static final int AGING = 2;
  private static final int SUPERSEDED = 4;

  private final RecordSigner signer;
  private final long staleTimeoutNanos;
  private final Buckets buckets;
  private final Schedule schedule;
  private final IdTable<OwnerRecords> owners = new IdTable<>();
  private final TreeMap<NodeId, OwnerRecords> behind = new TreeMap<>();
  private final TreeMap<NodeId, OwnerRecords> aging = new TreeMap<>();
  private final TreeMap<NodeId, OwnerRecords> superseded = new TreeMap<>();
  private long revisions;

  /**
   * Creates an empty store.
   *
   * @param signer signs local writes
   * @param staleTimeoutNanos how long a stale value stays visible while its replacement is missing
   */
  RecordStore(RecordSigner signer, long staleTimeoutNanos, Buckets buckets, Schedule schedule) {
    this.signer = signer;
    this.staleTimeoutNanos = staleTimeoutNanos;
    this.buckets = buckets;
    this.schedule = schedule;
  }

  RecordSigner signer() {
    return signer;
  }

  long nowNanos() {
    return schedule.nowNanos;
  }

  long staleTimeoutNanos() {
    return staleTimeoutNanos;
  }

  /** For reading only; see {@link #mutable}. */
  @Nullable OwnerRecords get(NodeId owner) {
    return owners.get(owner);
  }

  /** In unspecified order. */
  List<OwnerRecords> all() {
    return owners.values();
  }

  /** Owners with missing records. */
  Collection<OwnerRecords> behind() {
    return behind.values();
  }

  /** Owners with tombstones or stale records. */
  Collection<OwnerRecords> aging() {
    return aging.values();
  }

  /** Creates the owner's entry, or advances it to this generation. */
  void ensureGeneration(NodeId owner, long generation, long nowNanos) {
    OwnerRecords records = owners.get(owner);
    if (records == null) {
      records = new OwnerRecords(owner, generation, this);
      owners.put(owner, records);
      changed(records);
    } else if (records.generation() < generation) {
      mutable(records).supersede(generation, nowNanos + staleTimeoutNanos);
    }
  }

  void observeHead(OwnerDigest digest) {
    OwnerRecords records = owners.get(digest.owner());
    if (records != null) {
      mutable(records).observeHead(digest.generation(), digest.head());
    }
  }

  /** Returns a mutable instance, copying a shared snapshot first. */
  OwnerRecords mutable(OwnerRecords records) {
    if (records.belongsTo(this)) {
      return records;
    }
    OwnerRecords own = new OwnerRecords(records, this);
    owners.put(own.owner, own);
    changed(own);
    return own;
  }

  /** Adds a shared snapshot for a new owner. */
  void adopt(OwnerRecords shared) {
    owners.put(shared.owner, shared);
    buckets.add(shared.owner, shared.bucketHash);
    if (shared.collectableTombstones() > 0) {
      mutable(shared);
    }
  }

  void remove(NodeId owner) {
    OwnerRecords removed = owners.remove(owner);
    if (removed != null) {
      behind.remove(owner);
      aging.remove(owner);
      updateSchedule();
      if (superseded.remove(owner) != null) {
        schedule.staleRecordsNanos = earliest();
      }
      buckets.add(owner, -removed.bucketHash);
    }
  }

  /** Called by {@link OwnerRecords} after each change. */
  void changed(OwnerRecords records) {
    records.revision = ++revisions;
    boolean stale = records.staleDeadlineNanos() != Long.MAX_VALUE;
    track(behind, records, BEHIND, records.behind());
    track(aging, records, AGING, stale || records.collectableTombstones() > 0);
    updateSchedule();
    if (stale || (records.tracked & SUPERSEDED) != 0) {
      track(superseded, records, SUPERSEDED, stale);
      schedule.staleRecordsNanos = earliest();
    }
    long sum = Buckets.hash(records.digest());
    buckets.add(records.owner, sum - records.bucketHash);
    records.bucketHash = sum;
  }

  private static void track(
      Map<NodeId, OwnerRecords> set, OwnerRecords records, int mark, boolean member) {
    if (member == ((records.tracked & mark) != 0)) {
      return;
    }
    records.tracked ^= mark;
    if (member) {
      set.put(records.owner, records);
    } else {
      set.remove(records.owner);
    }
  }

  private void updateSchedule() {
    schedule.behind = !behind.isEmpty();
    schedule.aging = !aging.isEmpty();
  }

  private long earliest() {
    long next = Long.MAX_VALUE;
    for (OwnerRecords records : superseded.values()) {
      next = Math.min(next, records.staleDeadlineNanos());
    }
    return next;
  }
}
