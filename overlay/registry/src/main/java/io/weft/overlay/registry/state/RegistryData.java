package io.weft.overlay.registry.state;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.weft.collect.BoundedMap;
import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.ipam.TakenRanges;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CaRotation;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.GossipEpochs;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.Token;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.WorkloadRoot;
import io.weft.security.identity.NodeId;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The registry's mutable tables, sorted except for the result cache, which is in insertion order.
 * Every voter applies commands serially, so none may scan all leases, and only the choice of a
 * subnet scans all networks.
 */
public final class RegistryData {
  /** Interns hosts, so that a voter's two state machines, or simulated hosts, share them. */
  private static final Interner<Host> HOSTS = Interners.newWeakInterner();

  private static final Interner<Token> TOKENS = Interners.newWeakInterner();

  /** The source of fences and IDs. Increases with every command, at least to its log index. */
  public long sequence;

  /** The current entry's index. */
  public long index;

  public long timeMillis;

  /** The current entry's timestamp, which may be below an earlier one. */
  public long entryMillis;

  public long quarantineMillis;

  public int featureLevel = FeatureLevel.BASE;

  /** See {@link RegistryView#recoveryEpoch}. */
  public long recoveryEpoch;

  /**
   * Marks a recovery quarantine that has yet to start. Recovery runs offline, so the quarantine
   * starts only once an agent runs.
   */
  public static final long QUARANTINE_NOT_STARTED = Long.MAX_VALUE;

  /**
   * The log time until which allocation is suspended, since a recovery may have lost leases that
   * are in use.
   */
  public long recoveryUntilMillis;

  /** The snapshot chunks received so far. */
  public final ByteArrayOutputStream restoring = new ByteArrayOutputStream();

  public String cluster = "";
  public @Nullable Blob caCertificate;
  private final TreeMap<NodeId, Host> hostsById = new TreeMap<>();

  /** The same hosts by hash, because every received message looks up its sender. */
  private final Map<NodeId, Host> hostIndex = new LinkedHashMap<>();

  public final NavigableMap<NodeId, Host> hosts = Collections.unmodifiableNavigableMap(hostsById);
  private @Nullable List<Host> hostList;
  private PersistentMap<String, Service> listedServices = PersistentMap.empty();
  private List<Service> serviceList = List.of();
  public final NetworkTable networks = new NetworkTable();
  public final LeaseTable leases = new LeaseTable();
  public final TreeMap<String, Token> tokens = new TreeMap<>();
  public final TreeSet<NodeId> wantedVoters = new TreeSet<>();
  public VoterPolicy voterPolicy = VoterPolicy.AUTOMATIC;
  public final TreeMap<NodeId, Blob> wrappedCaKeys = new TreeMap<>();
  public CaRotation caRotation = CaRotation.NONE;
  public final Revocations revocations = new Revocations(this);
  public PersistentMap<String, Service> services = PersistentMap.empty();
  public GossipEpochs gossipEpochs = GossipEpochs.FOUNDED;
  public long tunnelEpoch;
  public final Map<Blob, Blob> cachedResults =
      BoundedMap.inInsertionOrder(RegistryLimits.MAX_REMEMBERED_RESULTS);

  public PolicyIndex policies = PolicyIndex.EMPTY;

  public PersistentMap<ResourceId, DeclaredRoute> routes = PersistentMap.empty();

  public PersistentMap<ResourceId, DnsRecordSet> dns = PersistentMap.empty();

  /** The total size of the values in {@link #dns}. */
  public int dnsBytes;

  public PersistentMap<String, WorkloadIdentity> identities = PersistentMap.empty();

  public List<WorkloadRoot> workloadRoots = List.of();

  public final GroupIndex<String, String, WorkloadIdentity> identitiesByNetwork =
      new GroupIndex<>(() -> identities, identity -> List.of(identity.network()));

  public final GroupIndex<String, String, Service> servicesByNetwork =
      new GroupIndex<>(() -> services, service -> List.of(service.network()));
  public final GroupIndex<Integer, String, Service> servicesByHostPort =
      new GroupIndex<>(() -> services, s -> s.isBalanced() ? s.balancing().hostPorts() : List.of());
  public final GroupIndex<IpAddress, String, Service> servicesByAddress =
      new GroupIndex<>(() -> services, Service::addresses);
  private final TakenRanges serviceAddresses = new TakenRanges();

  /** Each route is in two groups: NETWORK, and NETWORK/HOST. */
  public final GroupIndex<String, ResourceId, DeclaredRoute> routesByScope =
      new GroupIndex<>(() -> routes, r -> List.of(r.network(), r.network() + "/" + r.host()));

  /** See {@link RegistryView#owners}. */
  public PersistentMap<ResourceId, String> owners = PersistentMap.empty();

  /** The sequence of the last policy change; initially 0. */
  public long policyRevision;

  /** The current entry's changes to policies, services and DNS records. */
  public final List<RegistryChange> changedByName = new ArrayList<>();

  /** The hosts that the current entry changed. */
  private final TreeSet<NodeId> changedHosts = new TreeSet<>();

  public RegistryData() {
    servicesByAddress.onFilled = ip -> serviceAddresses.take(new IpPrefix(ip, ip.bits()));
    servicesByAddress.onEmptied = ip -> serviceAddresses.free(new IpPrefix(ip, ip.bits()));
  }

  /** The nearest address that no service has: this one, or one above (1) or below (-1). */
  public IpAddress skipServices(IpAddress from, int step) {
    return servicesByAddress.get(from).isEmpty()
        ? from
        : serviceAddresses.edge(from, step).plus(step);
  }

  void removeHost(NodeId id) {
    hostsById.remove(id);
    hostIndex.remove(id);
    hostList = null;
    changedHosts.add(id);
  }

  public void put(Host host) {
    if (!host.equals(hosts.get(host.id()))) {
      putUnannounced(host);
      changedHosts.add(host.id());
    }
  }

  public void put(Token token) {
    Token shared = TOKENS.intern(token);
    tokens.put(shared.id(), shared);
  }

  /** Stores a host without listing it in {@link #changes}. */
  public void putUnannounced(Host host) {
    Host shared = HOSTS.intern(host);
    hostsById.put(shared.id(), shared);
    hostIndex.put(shared.id(), shared);
    hostList = null;
  }

  public @Nullable Host host(NodeId id) {
    return hostIndex.get(id);
  }

  /** The hosts by ID, copied only after a change. */
  public List<Host> hostList() {
    if (hostList == null) {
      hostList = List.copyOf(hosts.values());
    }
    return hostList;
  }

  /** The services by name. The list stays the same until one changes, so it compares quickly. */
  @SuppressWarnings("ReferenceEquality")
  public List<Service> serviceList() {
    if (listedServices != services) {
      serviceList = List.copyOf(services.values());
      listedServices = services;
    }
    return serviceList;
  }

  /** Clears a removed resource's owner, so that a later resource of the same name is not pruned. */
  public void disown(ResourceId removed) {
    owners = owners.without(removed);
  }

  /** The changes of the last applied entry. */
  public List<RegistryChange> changes() {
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
  public void advance(long entryIndex, long nowMillis) {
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
  public boolean isRecovering() {
    return timeMillis < recoveryUntilMillis;
  }

  /** Whether hosts may have lost leases in this network. One that the restore created had none. */
  public boolean isRecovering(Network network) {
    return isRecovering()
        && !(Capability.RESTORED_NETWORKS.availableAt(featureLevel)
            && network.id().startsWith(newNetworkIdPrefix(recoveryEpoch)));
  }

  /** Begins the IDs of the networks that the restore of this epoch created. */
  public static String newNetworkIdPrefix(long recoveryEpoch) {
    return "net-" + recoveryEpoch + "-";
  }

  /** Whether the result of a command sent after this index may have been evicted. */
  public boolean mayHaveEvicted(long sentAfter) {
    return sentAfter != 0
        && cachedResults.size() >= RegistryLimits.MAX_REMEMBERED_RESULTS
        && index - sentAfter > RegistryLimits.MAX_REMEMBERED_RESULTS;
  }

  public void remember(Blob key, Blob result) {
    cachedResults.put(key, result);
  }

  /** The leases in use by the holder, in one network or, with null, in all. */
  public List<Lease> heldBy(NodeId holder, @Nullable String networkId) {
    return leases.heldBy(holder, networkId, LeaseState.LEASED);
  }

  /** Quarantines the lease, and returns its new value. */
  public Lease quarantine(Lease lease, LeaseState state) {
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

  /** Enters a higher feature level, and migrates what it no longer has. */
  public void raiseFeatureLevel(int level) {
    featureLevel = level;
    if (Capability.DOCKER_ROUTER.availableAt(level)) {
      List.copyOf(networks.all()).stream()
          .filter(network -> !network.equals(network.migrated()))
          .forEach(network -> networks.replace(network.migrated()));
    }
  }
}
