package io.weft.overlay.registry;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Read access to the registry. All lists are sorted, and identical on every host. */
public interface RegistryView {

  /** Whether the cluster has been created. */
  boolean created();

  /** The cluster's name; empty before it is created. */
  String cluster();

  /** The cluster's {@code FeatureLevel}. */
  int featureLevel();

  default boolean supports(Capability capability) {
    return capability.availableAt(featureLevel());
  }

  /**
   * The recovery epoch, initially 0. Each recovery or restore starts a log whose indexes exceed
   * this number and all earlier indexes, so the later epoch wins.
   */
  long recoveryEpoch();

  /** The log's time: the largest seen, in milliseconds since 1970. It never goes back. */
  long timeMillis();

  /** How long a released or fenced block is quarantined. */
  long quarantineMillis();

  /** All networks, by name. */
  List<Network> networks();

  Optional<Network> network(String name);

  Optional<Network> networkById(String id);

  Optional<Network> networkByVni(int vni);

  Subnets subnets();

  /** The IPv4 subnets of removed networks, each with the end of its quarantine. */
  Map<IpPrefix, Long> quarantinedSubnets();

  PolicyIndex policyIndex();

  /** Decodes all network policies, by ID. Prefer a lookup in {@link #policyIndex}. */
  default List<Policy> policies() {
    return policyIndex().all().toList();
  }

  /** Increases with each policy change or recovery; 0 if there never were policies. */
  long policyRevision();

  /** All leases, including quarantined ones, by network ID and block. */
  List<Lease> leases();

  /** The leases that the host may use in the network. */
  List<Lease> leasesOf(String networkId, NodeId holder);

  /** The leases that the host may use, across all networks. */
  List<Lease> leasesOf(NodeId holder);

  /** The lease whose block holds this address, in any state. */
  Optional<Lease> leaseAt(String networkId, IpAddress address);

  /** All tokens, by id. */
  List<Token> tokens();

  /** Whether allocation is suspended after a recent recovery. */
  boolean isRecovering();

  /** All hosts, by id. */
  List<Host> hosts();

  Optional<Host> host(NodeId id);

  /** Which hosts should be voters, by id. */
  List<NodeId> wantedVoters();

  /** The constraints on voter selection. */
  VoterPolicy voterPolicy();

  /** The public part of the cluster's CA, DER. */
  Optional<Blob> caCertificate();

  /** The latest replacement of the CA. */
  CaRotation caRotation();

  /** All services, by name. */
  List<Service> services();

  /** The routes that manifests declare. */
  PersistentMap<ResourceId, DeclaredRoute> routes();

  /** Custom DNS records and forwarded zones. The instance stays the same until one changes. */
  PersistentMap<ResourceId, DnsRecordSet> dnsRecords();

  default List<DnsRecordSet> dnsRecords(String networkName) {
    return DnsRecordSet.of(dnsRecords(), networkName);
  }

  /** Workload identities by name. The instance stays the same until one changes. */
  PersistentMap<String, WorkloadIdentity> identities();

  /** The latest root of workload identities, and the one before it. */
  List<WorkloadRoot> workloadRoots();

  /** The owner of each resource that a manifest or labels manage. */
  PersistentMap<ResourceId, String> owners();

  /** The parts of a network that load-balanced services keep from hosts. */
  default List<IpPrefix> virtualAddresses(Network network) {
    return Service.virtualAddresses(services(), network);
  }

  /** The host that has leased a service's address. */
  Optional<NodeId> holder(Service service);

  /** The CA's private key, sealed to this voter. */
  Optional<Blob> wrappedCaKey(NodeId voter);

  /** Whether a non-voter should hold the CA key too, because there is only one voter. */
  boolean wantsStandby();

  /** The non-voter that holds the CA key for a recovery. */
  Optional<NodeId> standby();

  default boolean isStandby(NodeId id) {
    return standby().filter(id::equals).isPresent();
  }

  /** The active hosts that hold the CA key, by ID. */
  List<Host> caKeyHolders();

  /** Which gossip keys are accepted, and which one encrypts. */
  GossipEpochs gossipEpochs();

  /** The number of cluster-wide tunnel key rotations. */
  long tunnelEpoch();

  /** Whether the host is a full member. */
  default boolean active(NodeId id) {
    return host(id).filter(host -> host.state() == HostState.ACTIVE).isPresent();
  }

  /** Whether the host is an active admin. An unknown host is neither an admin nor a worker. */
  default boolean isAdmin(NodeId id) {
    return active(id) && !isWorker(id);
  }

  /** Whether the host is registered as a worker, in any state. */
  default boolean isWorker(NodeId id) {
    return grant(id).filter(Grant::isWorker).isPresent();
  }

  /** The host's role and limits; empty for an unknown host. */
  default Optional<Grant> grant(NodeId id) {
    return host(id).map(Host::grant);
  }

  /** The rotations that revocations call for; none at feature level 1. */
  RequiredKeys requiredKeys();

  /** Whether a revoked host may be able to issue certificates. */
  boolean caExposed();

  /** Whether a certificate is enough to register, which is so only shortly after a recovery. */
  boolean acceptsUnknownHosts();

  /** Whether the host was revoked or pruned. */
  boolean revoked(NodeId id);

  /**
   * The hosts that are out, but that peers still admit. One that has left may have a vote to hand
   * over.
   */
  default List<Host> awaitingBan() {
    return hosts().stream()
        .filter(host -> host.state() != HostState.REVOKED && host.isOut(featureLevel()))
        .toList();
  }
}
