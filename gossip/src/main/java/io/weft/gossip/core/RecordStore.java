package io.weft.gossip.core;

import io.weft.gossip.signing.RecordSigner;
import io.weft.gossip.wire.OwnerDigest;
import io.weft.security.identity.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Holds the records of every member that has not left, and indexes those needing work to avoid full
 * scans.
 */
final class RecordStore {
  private final RecordSigner signer;
  private final long staleTimeoutNanos;
  private final Buckets buckets;
  private final Schedule schedule;
  private final IdTable<OwnerRecords> owners = new IdTable<>();
  private final TreeMap<NodeId, OwnerRecords> behind = new TreeMap<>();

  /** Owners with collectable tombstones that changed since the last collection. */
  private final IdTable<OwnerRecords> unexamined = new IdTable<>();

  /** When each owner's oldest collectable tombstone was written, as of the last collection. */
  private final Deadlines oldestTombstones = new Deadlines();

  private final Deadlines staleExpiries = new Deadlines();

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

  /** The records of every owner, in unspecified order. */
  List<OwnerRecords> all() {
    return owners.values();
  }

  /** Owners with missing records. */
  Collection<OwnerRecords> behind() {
    return behind.values();
  }

  /** See {@link IdTable#rotatedIn}. */
  List<OwnerRecords> rotatedIn(long mask, RandomGenerator random) {
    return owners.rotatedIn(mask, random);
  }

  /** The owners whose stale records are due to be dropped, sorted by ID. */
  List<OwnerRecords> staleExpired(long nowNanos) {
    return staleExpiries.due(nowNanos).sorted().map(this::existing).toList();
  }

  /** Drops the tombstones of at least this age. */
  void collectTombstones(long nowNanos, long ageNanos) {
    oldestTombstones.olderThan(nowNanos, ageNanos).forEach(id -> unexamined.put(id, existing(id)));
    for (OwnerRecords records : List.copyOf(unexamined.values())) {
      records.collectTombstones(nowNanos, ageNanos);
      unexamined.remove(records.owner);
      oldestTombstones.set(records.owner, records.oldestTombstoneNanos());
    }
    updateSchedule();
  }

  private OwnerRecords existing(NodeId owner) {
    return Objects.requireNonNull(owners.get(owner));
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
      unexamined.remove(owner);
      oldestTombstones.remove(owner);
      staleExpiries.remove(owner);
      updateSchedule();
      buckets.add(owner, -removed.bucketHash);
    }
  }

  /** Called by {@link OwnerRecords} after each change. */
  void changed(OwnerRecords records) {
    if (records.listedBehind != records.behind()) {
      records.listedBehind = records.behind();
      if (records.listedBehind) {
        behind.put(records.owner, records);
      } else {
        behind.remove(records.owner);
      }
    }
    if (records.collectableTombstones() > 0) {
      unexamined.put(records.owner, records);
    }
    staleExpiries.set(records.owner, records.staleDeadlineNanos());
    updateSchedule();
    long sum = Buckets.hash(records.digest());
    buckets.add(records.owner, sum - records.bucketHash);
    records.bucketHash = sum;
  }

  private void updateSchedule() {
    schedule.behind = !behind.isEmpty();
    schedule.aging =
        !(unexamined.isEmpty() && oldestTombstones.isEmpty() && staleExpiries.isEmpty());
    schedule.staleRecordsNanos = staleExpiries.earliestNanos();
  }
}
