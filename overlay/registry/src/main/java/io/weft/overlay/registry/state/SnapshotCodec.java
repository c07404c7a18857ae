package io.weft.overlay.registry.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.GossipEpochs;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.codec.DnsCodec;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.overlay.registry.codec.IdentityCodec;
import io.weft.overlay.registry.codec.OwnershipCodec;
import io.weft.overlay.registry.codec.ProtoValues;
import io.weft.overlay.registry.codec.RouteCodec;
import io.weft.overlay.registry.codec.ServiceCodec;
import io.weft.overlay.registry.codec.StateCodec;
import io.weft.overlay.registry.proto.Remembered;
import io.weft.overlay.registry.proto.RetiredNetwork;
import io.weft.overlay.registry.proto.Snapshot;
import io.weft.overlay.registry.state.NetworkTable.Retired;

/** Encodes snapshots canonically, so that equal states have equal hashes. */
public final class SnapshotCodec {
  private static final int FIRST_FORMAT = 1;

  /** Formats 1 to 5 are subsets of this one, in which the feature level identifies the content. */
  private static final int LAST_FORMAT = 6;

  private SnapshotCodec() {}

  public static byte[] encode(RegistryData data) {
    return build(data, true).build().toByteArray();
  }

  /** Omits the cached results, whose error messages may differ between builds. */
  public static byte[] encodeComparable(RegistryData data) {
    return build(data, false).build().toByteArray();
  }

  private static Snapshot.Builder build(RegistryData data, boolean withResults) {
    Snapshot.Builder snapshot =
        Snapshot.newBuilder()
            .setFormatVersion(LAST_FORMAT)
            .setFeatureLevel(data.featureLevel)
            .setEra(data.recoveryEpoch)
            .setTunnelEpoch(data.tunnelEpoch)
            .setRestUntilMillis(data.recoveryUntilMillis)
            .setRestoring(ByteString.copyFrom(data.restoring.toByteArray()))
            .setSequence(data.sequence)
            .setTimeMillis(data.timeMillis)
            .setCluster(data.cluster)
            .setQuarantineMillis(data.quarantineMillis);
    if (data.caCertificate != null) {
      snapshot.setCaCertificate(ProtoValues.bytes(data.caCertificate));
    }
    data.hosts.values().forEach(h -> snapshot.addHosts(StateCodec.host(h)));
    data.networks.all().forEach(n -> snapshot.addNetworks(StateCodec.network(n)));
    data.networks
        .retired()
        .forEach(r ->
            snapshot.addRetired(
                RetiredNetwork.newBuilder()
                    .setNetwork(StateCodec.network(r.network()))
                    .setReusableAtMillis(r.reusableAtMillis())));
    data.leases.all().forEach(l -> snapshot.addLeases(StateCodec.lease(l)));
    data.policies.byId().values().forEach(policy -> snapshot.addPolicies(policy.bytes()));
    snapshot.setPolicyRevision(data.policyRevision);
    data.tokens.values().forEach(t -> snapshot.addTokens(StateCodec.token(t)));
    data.wantedVoters.forEach(v -> snapshot.addWantedVoters(ProtoValues.node(v)));
    snapshot.addAllWrappedCaKeys(StateCodec.caKeys(data.wrappedCaKeys));
    if (data.revocations.enabled()) {
      snapshot.setRevocations(data.revocations.encode());
    }
    if (data.caRotation.number() > 0) {
      snapshot.setCaRotation(StateCodec.caRotation(data.caRotation));
    }
    data.services.values().forEach(s -> snapshot.addServices(ServiceCodec.encode(s)));
    data.routes.values().forEach(route -> snapshot.addRoutes(RouteCodec.encode(route)));
    data.dns.values().forEach(set -> snapshot.addDns(DnsCodec.encode(set)));
    data.identities.values().forEach(i -> snapshot.addIdentities(IdentityCodec.encode(i)));
    data.workloadRoots.forEach(root -> snapshot.addWorkloadRoots(IdentityCodec.encode(root)));
    data.owners.forEach((id, owner) -> snapshot.addOwners(OwnershipCodec.encode(id, owner)));
    data.cachedResults.forEach((key, result) ->
        snapshot.addRemembered(
            Remembered.newBuilder()
                .setIdempotencyKey(ProtoValues.bytes(key))
                .setResult(withResults ? ProtoValues.bytes(result) : ByteString.EMPTY)));
    if (!data.gossipEpochs.equals(GossipEpochs.FOUNDED)) {
      snapshot.setGossipEpochs(StateCodec.gossipEpochs(data.gossipEpochs));
    }
    if (!data.voterPolicy.equals(VoterPolicy.AUTOMATIC)) {
      snapshot.setVoterPolicy(StateCodec.voterPolicy(data.voterPolicy));
    }
    return snapshot;
  }

  public static RegistryData decode(byte[] bytes) throws MalformedRegistryException {
    Snapshot snapshot;
    try {
      snapshot = Snapshot.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedRegistryException("malformed registry snapshot: " + e.getMessage());
    }
    int format = snapshot.getFormatVersion();
    if (format < FIRST_FORMAT) {
      throw new MalformedRegistryException("the registry snapshot has no valid format version");
    }
    if (format > LAST_FORMAT) {
      throw MalformedRegistryException.unsupported(
          "a registry snapshot of format %d; this version of Weft reads formats %d to %d"
              .formatted(format, FIRST_FORMAT, LAST_FORMAT));
    }
    RegistryData data = new RegistryData();
    data.featureLevel = FeatureLevel.supported(FeatureLevel.decode(snapshot.getFeatureLevel()));
    ProtoValues.requireKnownFields("snapshot", snapshot, bytes);
    data.sequence = snapshot.getSequence();
    data.timeMillis = snapshot.getTimeMillis();
    data.recoveryEpoch = snapshot.getEra();
    data.tunnelEpoch = snapshot.getTunnelEpoch();
    data.recoveryUntilMillis = snapshot.getRestUntilMillis();
    data.restoring.writeBytes(snapshot.getRestoring().toByteArray());
    data.cluster = snapshot.getCluster();
    data.quarantineMillis = snapshot.getQuarantineMillis();
    if (!snapshot.getCaCertificate().isEmpty()) {
      data.caCertificate = ProtoValues.blob(snapshot.getCaCertificate());
    }
    for (var proto : snapshot.getHostsList()) {
      data.putUnannounced(StateCodec.host(proto));
    }
    for (var proto : snapshot.getNetworksList()) {
      data.networks.add(StateCodec.network(proto));
    }
    for (var proto : snapshot.getRetiredList()) {
      Network network = StateCodec.network(proto.getNetwork());
      data.networks.addRetired(new Retired(network, proto.getReusableAtMillis()));
    }
    for (var proto : snapshot.getLeasesList()) {
      data.leases.put(StateCodec.lease(proto));
    }
    for (var proto : snapshot.getPoliciesList()) {
      data.policies = data.policies.with(EncodedPolicy.read(proto));
    }
    data.policyRevision = snapshot.getPolicyRevision();
    for (var proto : snapshot.getTokensList()) {
      data.put(StateCodec.token(proto));
    }
    data.wantedVoters.addAll(ProtoValues.nodes(snapshot.getWantedVotersList()));
    data.wrappedCaKeys.putAll(StateCodec.caKeys(snapshot.getWrappedCaKeysList()));
    data.revocations.decode(snapshot.getRevocations());
    data.caRotation = StateCodec.caRotation(snapshot.getCaRotation());
    for (var proto : snapshot.getServicesList()) {
      data.services = data.services.with(proto.getName(), ServiceCodec.decode(proto));
    }
    for (var proto : snapshot.getRoutesList()) {
      DeclaredRoute route = RouteCodec.decode(proto);
      data.routes = data.routes.with(route.id(), route);
    }
    for (var proto : snapshot.getDnsList()) {
      DnsRecordSet set = DnsCodec.decode(proto);
      data.dns = data.dns.with(set.id(), set);
      data.dnsBytes += set.valueBytes();
    }
    for (var proto : snapshot.getIdentitiesList()) {
      data.identities = data.identities.with(proto.getName(), IdentityCodec.decode(proto));
    }
    if (snapshot.getWorkloadRootsCount() > 0) {
      data.workloadRoots =
          snapshot.getWorkloadRootsList().stream().map(IdentityCodec::decode).toList();
    }
    for (var proto : snapshot.getOwnersList()) {
      data.owners = data.owners.with(OwnershipCodec.resource(proto), proto.getOwner());
    }
    for (var proto : snapshot.getRememberedList()) {
      data.cachedResults.put(
          ProtoValues.blob(proto.getIdempotencyKey()), ProtoValues.blob(proto.getResult()));
    }
    if (snapshot.hasGossipEpochs()) {
      data.gossipEpochs = StateCodec.gossipEpochs(snapshot.getGossipEpochs());
    }
    if (snapshot.hasVoterPolicy()) {
      data.voterPolicy = StateCodec.voterPolicy(snapshot.getVoterPolicy());
    }
    return data;
  }
}
