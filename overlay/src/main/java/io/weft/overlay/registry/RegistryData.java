package io.weft.overlay.registry;

import io.weft.security.identity.NodeId;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The registry's tables. All are sorted, but for the remembered answers, which keep their age. Each
 * command is applied by every voter, one after another: none may go through all leases or networks.
 */
final class RegistryData {
  /** Rises with every command, and at least to its log index: fences and ids come from it. */
  long sequence;

  /** Of the entry that is applied. */
  long index;

  long timeMillis;

  /** What the entry that is applied says, though an earlier one may have said more. */
  long entryMillis;

  long quarantineMillis;

  int featureLevel = FeatureLevel.BASE;

  /** See {@link RegistryView#era}. */
  long era;

  /**
   * Of a new era that no agent runs in yet: it begins offline, and the host may be started hours
   * later, when nobody has told yet which blocks its endpoints lie in.
   */
  static final long REST_NOT_BEGUN = Long.MAX_VALUE;

  /** Until then nothing is given that seems free: it may be in use, and that was lost. */
  long restUntilMillis;

  /** What has come of a state that is to take this one's place. */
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
  final LinkedHashMap<Blob, Blob> remembered = new LinkedHashMap<>();

  final TreeMap<String, Policy> policies = new TreeMap<>();

  /** The sequence at which a policy last came, changed or went; 0 if none ever did. */
  long policyRevision;

  /** What the entry that is applied did to policies and services. */
  final List<RegistryChange> changedByName = new ArrayList<>();

  /** Hosts that came or changed with the entry that is applied. */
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

  /** What the entry that was applied last has changed, as it is now. */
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

  /** Moves the clock and forgets what has rested long enough. */
  void advance(long entryIndex, long nowMillis) {
    changedHosts.clear();
    changedByName.clear();
    networks.forgetChanges();
    leases.forgetChanges();
    index = entryIndex;
    sequence = Math.max(sequence + 1, index);
    entryMillis = nowMillis;
    timeMillis = Math.max(timeMillis, nowMillis);
    if (restUntilMillis == REST_NOT_BEGUN) {
      restUntilMillis = timeMillis + quarantineMillis;
    }
    leases.forgetRested(timeMillis);
    networks.forgetRested(timeMillis);
  }

  /** Whether hosts may still be in another era, or have not told yet what was lost with it. */
  boolean isYoung() {
    return timeMillis < restUntilMillis;
  }

  /** Whether a command that came after this index may be remembered no more. */
  boolean mayHaveForgotten(long sentAfter) {
    return sentAfter != 0
        && remembered.size() >= RegistryLimits.MAX_REMEMBERED_RESULTS
        && index - sentAfter > RegistryLimits.MAX_REMEMBERED_RESULTS;
  }

  void remember(Blob key, Blob result) {
    remembered.put(key, result);
    var oldest = remembered.entrySet().iterator();
    for (int extra = remembered.size() - RegistryLimits.MAX_REMEMBERED_RESULTS;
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

  /** Takes the lease out of use until the quarantine is over, and gives it back as it now is. */
  Lease rest(Lease lease, LeaseState state) {
    Lease resting =
        new Lease(
            lease.networkId(),
            lease.networkName(),
            lease.block(),
            lease.holder(),
            lease.fence(),
            state,
            timeMillis + quarantineMillis);
    leases.put(resting);
    return resting;
  }
}
