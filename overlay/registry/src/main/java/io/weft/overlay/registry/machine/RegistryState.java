package io.weft.overlay.registry.machine;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.consensus.ReplicaHaltedException;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CaRotation;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.Nothing;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.GossipEpochs;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.RequiredKeys;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.Subnets;
import io.weft.overlay.registry.Token;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.WorkloadRoot;
import io.weft.overlay.registry.cluster.ClusterCommands.Barrier;
import io.weft.overlay.registry.cluster.ClusterCommands.CreateGenesis;
import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.cluster.ClusterCommands.RestoreState;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.overlay.registry.services.ServiceRules;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.overlay.registry.state.Requester;
import io.weft.overlay.registry.state.SnapshotCodec;
import io.weft.overlay.registry.voters.VoterRules;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The registry's state machine: a function of the log's commands and times. Not thread-safe. */
public final class RegistryState implements RegistryView {
  private RegistryData data;
  private RegistryCodec.@Nullable Envelope lastCommand;

  public RegistryState() {
    this(new RegistryData());
  }

  private RegistryState(RegistryData data) {
    this.data = data;
  }

  /**
   * Applies a log entry. An invalid command is {@link Refused}; a retry gets its cached result.
   *
   * @param timeMillis the leader's timestamp; log time never decreases
   * @return an encoded {@link CommandResult}
   * @throws ReplicaHaltedException if the entry needs a newer build
   */
  public byte[] apply(long index, long timeMillis, byte[] command) {
    lastCommand = null;
    RegistryCodec.Envelope envelope;
    try {
      envelope = RegistryCodec.decode(command);
      if (envelope.command() instanceof RaiseFeatureLevel raise && raise.takesEffect(data)) {
        FeatureLevel.supported(raise.level());
      }
    } catch (MalformedRegistryException e) {
      e.haltIfUnsupported();
      data.advance(index, timeMillis);
      return ResultCodec.encode(Refusals.invalid(String.valueOf(e.getMessage())));
    }
    lastCommand = envelope;
    data.advance(index, timeMillis);
    String gated = FeatureLevel.refusal(envelope.command(), data.featureLevel);
    if (gated != null) {
      return ResultCodec.encode(new Refused(RefusalCode.WRONG_PHASE, gated));
    }
    // Both are idempotent. Caching their results would change the state that old logs replay to.
    if (envelope.command() instanceof Barrier || envelope.command() instanceof RaiseFeatureLevel) {
      return ResultCodec.encode(applyIfPermitted(envelope));
    }
    Blob before = data.cachedResults.get(envelope.key());
    if (before != null) {
      return before.toByteArray();
    }
    if (data.mayHaveEvicted(envelope.sentAfter())) {
      return ResultCodec.encode(
          new Refused(
              RefusalCode.TOO_LATE,
              "the outcome is unknown: the request is too old for the"
                  + " registry to deduplicate; check whether it took effect before retrying"));
    }
    byte[] result = ResultCodec.encode(applyIfPermitted(envelope));
    data.remember(envelope.key(), Blob.of(result));
    return result;
  }

  /**
   * Authorizes a command again and applies it, since the proposer's replica may have missed a
   * demotion. An admin's command is not rechecked, so that it survives a change of voters.
   */
  private CommandResult applyIfPermitted(RegistryCodec.Envelope envelope) {
    NodeId origin = envelope.origin();
    String refusal =
        origin == null || isAdmin(origin)
            ? null
            : new Requester(this, origin).refusal(envelope.command());
    return refusal == null
        ? apply(envelope.command())
        : new Refused(RefusalCode.FORBIDDEN, refusal);
  }

  private CommandResult apply(RegistryCommand command) {
    if (!created() && !(command instanceof CreateGenesis || command instanceof RestoreState)) {
      return new Refused(
          RefusalCode.WRONG_PHASE, "the cluster is not initialized; run 'weft init'");
    }
    CommandResult result = command.apply(data);
    return command instanceof RestoreState part && result instanceof Done
        ? finishRestore(part)
        : result;
  }

  private CommandResult finishRestore(RestoreState part) {
    if (data.restoring.size() == part.totalBytes()) {
      try {
        RegistryData begun = RecoveryEpoch.begun(data);
        if (begun.recoveryEpoch != RecoveryEpoch.of(data.index)) {
          data.restoring.reset();
          return Refusals.invalid("the snapshot's recovery epoch does not match its log entry");
        }
        data = begun;
      } catch (MalformedRegistryException e) {
        e.haltIfUnsupported();
        data.restoring.reset();
        return Refusals.invalid(String.valueOf(e.getMessage()));
      }
    }
    return new Done(new Nothing());
  }

  /** The last entry's command; null if it was malformed. */
  public RegistryCodec.@Nullable Envelope lastCommand() {
    return lastCommand;
  }

  /** The last entry's changes. After a recovery, use {@link RegistryChange#all} instead. */
  public List<RegistryChange> changes() {
    return data.changes();
  }

  /** The whole state as bytes; equal states give equal bytes. */
  public byte[] snapshot() {
    return SnapshotCodec.encode(data);
  }

  /** Decodes a snapshot. */
  public static RegistryState restore(byte[] snapshot) throws MalformedRegistryException {
    return new RegistryState(SnapshotCodec.decode(snapshot));
  }

  /** SHA-256 of the state in hex; equal on all replicas at the same index, whatever their build. */
  public String stateHash() {
    return Blob.sha256(SnapshotCodec.encodeComparable(data)).toString();
  }

  @Override
  public boolean created() {
    return data.caCertificate != null;
  }

  @Override
  public String cluster() {
    return data.cluster;
  }

  @Override
  public int featureLevel() {
    return data.featureLevel;
  }

  @Override
  public long recoveryEpoch() {
    return data.recoveryEpoch;
  }

  @Override
  public long timeMillis() {
    return data.timeMillis;
  }

  @Override
  public long quarantineMillis() {
    return data.quarantineMillis;
  }

  @Override
  public List<Network> networks() {
    return List.copyOf(data.networks.all());
  }

  @Override
  public Map<IpPrefix, Long> quarantinedSubnets() {
    return data.networks.quarantinedSubnets();
  }

  @Override
  public Optional<Network> network(String name) {
    return Optional.ofNullable(data.networks.named(name));
  }

  @Override
  public Optional<Network> networkById(String id) {
    return Optional.ofNullable(data.networks.withId(id));
  }

  @Override
  public Optional<Network> networkByVni(int vni) {
    return Optional.ofNullable(data.networks.withVni(vni));
  }

  @Override
  public Subnets subnets() {
    return data.networks.subnets();
  }

  @Override
  public PolicyIndex policyIndex() {
    return data.policies;
  }

  @Override
  public long policyRevision() {
    return Math.max(data.policyRevision, data.recoveryEpoch);
  }

  @Override
  public List<Lease> leases() {
    return List.copyOf(data.leases.all());
  }

  @Override
  public List<Lease> leasesOf(String networkId, NodeId holder) {
    return List.copyOf(data.heldBy(holder, networkId));
  }

  @Override
  public List<Lease> leasesOf(NodeId holder) {
    return List.copyOf(data.heldBy(holder, null));
  }

  @Override
  public Optional<Lease> leaseAt(String networkId, IpAddress address) {
    return data.leases.at(networkId, address);
  }

  @Override
  public List<Token> tokens() {
    return List.copyOf(data.tokens.values());
  }

  @Override
  public boolean isRecovering() {
    return data.isRecovering();
  }

  @Override
  public List<Host> hosts() {
    return data.hostList();
  }

  @Override
  public Optional<Host> host(NodeId id) {
    return Optional.ofNullable(data.host(id));
  }

  @Override
  public List<NodeId> wantedVoters() {
    return List.copyOf(data.wantedVoters);
  }

  @Override
  public VoterPolicy voterPolicy() {
    return data.voterPolicy;
  }

  @Override
  public Optional<Blob> caCertificate() {
    return Optional.ofNullable(data.caCertificate);
  }

  @Override
  public long tunnelEpoch() {
    return data.tunnelEpoch;
  }

  @Override
  public CaRotation caRotation() {
    return data.caRotation;
  }

  @Override
  public PersistentMap<ResourceId, DeclaredRoute> routes() {
    return data.routes;
  }

  @Override
  public PersistentMap<ResourceId, DnsRecordSet> dnsRecords() {
    return data.dns;
  }

  @Override
  public PersistentMap<String, WorkloadIdentity> identities() {
    return data.identities;
  }

  @Override
  public List<WorkloadRoot> workloadRoots() {
    return data.workloadRoots;
  }

  @Override
  public PersistentMap<ResourceId, String> owners() {
    return data.owners;
  }

  @Override
  public List<Service> services() {
    return data.serviceList();
  }

  @Override
  public Optional<NodeId> holder(Service service) {
    return ServiceRules.holder(data, service);
  }

  @Override
  public Optional<Blob> wrappedCaKey(NodeId voter) {
    return Optional.ofNullable(data.wrappedCaKeys.get(voter));
  }

  @Override
  public boolean wantsStandby() {
    return VoterRules.wantsStandby(data);
  }

  @Override
  public Optional<NodeId> standby() {
    return VoterRules.standby(data);
  }

  @Override
  public List<Host> caKeyHolders() {
    return data.wrappedCaKeys.keySet().stream()
        .filter(this::active)
        .flatMap(id -> host(id).stream())
        .toList();
  }

  @Override
  public GossipEpochs gossipEpochs() {
    return data.gossipEpochs;
  }

  @Override
  public boolean revoked(NodeId id) {
    Host host = data.host(id);
    return host == null ? data.revocations.pruned(id) : host.state() == HostState.REVOKED;
  }

  @Override
  public RequiredKeys requiredKeys() {
    return data.revocations.required();
  }

  @Override
  public boolean caExposed() {
    return data.revocations.caExposed();
  }

  @Override
  public boolean acceptsUnknownHosts() {
    return data.revocations.acceptsUnknownHosts();
  }
}
