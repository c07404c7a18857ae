package io.weft.overlay.registry;

import io.weft.overlay.registry.proto.NetworkPolicy;
import io.weft.security.identity.NodeId;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The registry's mutable tables, sorted except for the result cache, which is in insertion order.
 * Every voter applies commands serially, so none may scan all leases or networks.
 */
final class RegistryData {
  /** The source of fences and IDs. Increases with every command, at least to its log index. */
  long sequence;

  /** The current entry's index. */
  long index;

  long timeMillis;

  /** The current entry's timestamp, which may be below an earlier one. */
  long entryMillis;

  long quarantineMillis;

  int featureLevel = FeatureLevel.BASE;

  /** See {@link RegistryView#era}. */
  long era;

  /** Recovery is offline, so its quarantine starts only once an agent runs. */
  static final long QUARANTINE_NOT_STARTED = Long.MAX_VALUE;

  /** No allocation until then: a recovery may have lost leases that are in use. */
  long recoveryUntilMillis;

  /** The snapshot chunks received so far. */
  final ByteArrayOutputStream restoring = new ByteArrayOutputStream();

  String cluster = "";
  @Nullable Blob caCertificate;
  final TreeMap<NodeId, Host> hosts = new TreeMap<>();
  final NetworkTable networks = new NetworkTable();
  final LeaseTable leases = new LeaseTable();
  final TreeMap<String, Token> tokens = new TreeMap<>();
  final TreeSet<NodeId> wantedVoters = new TreeSet<>();
  VoterPolicy voterPolicy = VoterPolicy.AUTOMATIC;
  final TreeMap<NodeId, Blob> wrappedCaKeys = new TreeMap<>();
  CaRotation caRotation = CaRotation.NONE;
  final Revocations revocations = new Revocations(this);
  final TreeMap<String, Service> services = new TreeMap<>();
  GossipEpochs gossipEpochs = GossipEpochs.FOUNDED;
  long tunnelEpoch;
  final LinkedHashMap<Blob, Blob> cachedResults = new LinkedHashMap<>();

  final TreeMap<String, Policy> policies = new TreeMap<>();

  /** A cache, because every host saves a snapshot after each policy change. */
  final TreeMap<String, NetworkPolicy> encodedPolicies = new TreeMap<>();

  /** The sequence of the last policy change; initially 0. */
  long policyRevision;

  /** The current entry's changes to policies and services. */
  final List<RegistryChange> changedByName = new ArrayList<>();

  /** The hosts that the current entry changed. */
  private final TreeSet<NodeId> changedHosts = new TreeSet<>();

  void removeHost(NodeId id) {
    hosts.remove(id);
    changedHosts.add(id);
  }

  void put(Host host) {
    if (!host.equals(hosts.put(host.id(), host))) {
      changedHosts.add(host.id());
    }
  }

  /** The changes of the last applied entry. */
  List<RegistryChange> changes() {
    List<RegistryChange> changes = new ArrayList<>();
    for (NodeId id : changedHosts) {
      Host host = hosts.get(id);
      changes.add(host == null ? new RegistryChange.HostGone(id) : new RegistryChange.HostIs(host));
    }
    changes.addAll(networks.changes());
    changes.addAll(leases.changes());
    changes.addAll(changedByName);
    return changes;
  }

  /** Advances the clock and expires quarantines. */
  void advance(long entryIndex, long nowMillis) {
    changedHosts.clear();
    changedByName.clear();
    networks.clearChanges();
    leases.clearChanges();
    index = entryIndex;
    sequence = Math.max(sequence + 1, index);
    entryMillis = nowMillis;
    timeMillis = Math.max(timeMillis, nowMillis);
    if (recoveryUntilMillis == QUARANTINE_NOT_STARTED) {
      recoveryUntilMillis = timeMillis + quarantineMillis;
    }
    leases.expireQuarantines(timeMillis);
    networks.expireQuarantines(timeMillis);
  }

  /** Whether hosts may still have to reclaim leases lost in a recovery. */
  boolean isYoung() {
    return timeMillis < recoveryUntilMillis;
  }

  /** Whether the result of a command sent after this index may have been evicted. */
  boolean mayHaveEvicted(long sentAfter) {
    return sentAfter != 0
        && cachedResults.size() >= RegistryLimits.MAX_REMEMBERED_RESULTS
        && index - sentAfter > RegistryLimits.MAX_REMEMBERED_RESULTS;
  }

  void remember(Blob key, Blob result) {
    cachedResults.put(key, result);
    var oldest = cachedResults.entrySet().iterator();
    for (int extra = cachedResults.size() - RegistryLimits.MAX_REMEMBERED_RESULTS;
        extra > 0;
        extra--) {
      oldest.next();
      oldest.remove();
    }
  }

  /** The leases in use by the holder, in one network or, with null, in all. */
  List<Lease> heldBy(NodeId holder, @Nullable String networkId) {
    return leases.heldBy(holder, networkId, LeaseState.LEASED);
  }

  /** Quarantines the lease, and returns its new value. */
  Lease quarantine(Lease lease, LeaseState state) {
    Lease quarantined =
        new Lease(
            lease.networkId(),
            lease.networkName(),
            lease.block(),
            lease.holder(),
            lease.fence(),
            state,
            timeMillis + quarantineMillis);
    leases.put(quarantined);
    return quarantined;
  }
}
