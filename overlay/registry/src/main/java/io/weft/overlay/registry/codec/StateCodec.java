package io.weft.overlay.registry.codec;

import io.weft.overlay.registry.AddressRanges;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CaRotation;
import io.weft.overlay.registry.ComposeOrigin;
import io.weft.overlay.registry.DockerInterfaces;
import io.weft.overlay.registry.GossipEpochs;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.Token;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.proto.HostState;
import io.weft.overlay.registry.proto.InstallGossipKey;
import io.weft.overlay.registry.proto.StoreWrappedCaKey;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.Bandwidth;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts the registry's records to and from protobuf. */
public final class StateCodec {
  private StateCodec() {}

  public static io.weft.overlay.registry.proto.Network network(Network n) {
    var proto =
        io.weft.overlay.registry.proto.Network.newBuilder()
            .setName(n.name())
            .setId(n.id())
            .setVni(n.vni())
            .setSubnet(ProtoValues.block(n.subnet()))
            .setMtu(n.mtu())
            .setKind(kind(n.kind()))
            .setComposeKey(n.composeKey())
            .setComposeProject(n.composeOrigin().project())
            .setComposeHash(n.composeOrigin().hash())
            .setLabelServices(n.labelServices())
            .setIngressBandwidth(n.bandwidth().ingressBitsPerSecond())
            .setEgressBandwidth(n.bandwidth().egressBitsPerSecond())
            .setDockerInterfaces(dockerInterfaces(n.dockerInterfaces()))
            .setHostBlockLength(n.hostBlockLength())
            .setHostBlockLength6(n.hostBlockLength6());
    if (n.subnet6() != null) {
      proto.setSubnet6(ProtoValues.block(n.subnet6()));
    }
    if (n.reserved() != null) {
      proto.setReserved(ProtoValues.block(n.reserved()));
    }
    if (!n.ranges().isEmpty()) {
      proto.setRanges(ranges(n.ranges()));
    }
    return proto.build();
  }

  public static Network network(io.weft.overlay.registry.proto.Network n)
      throws MalformedRegistryException {
    return new Network(
        n.getName(),
        n.getId(),
        n.getVni(),
        ProtoValues.block(n.getSubnet()),
        n.hasSubnet6() ? ProtoValues.block(n.getSubnet6()) : null,
        n.getMtu(),
        n.getHostBlockLength(),
        n.getHostBlockLength6(),
        n.hasReserved() ? ProtoValues.block(n.getReserved()) : null,
        n.getComposeKey(),
        new ComposeOrigin(n.getComposeProject(), n.getComposeHash()),
        ranges(n.getRanges()),
        NetworkSettings.of(NetworkSetting.KIND, kind(n.getKind()))
            .with(NetworkSetting.LABEL_SERVICES, n.getLabelServices())
            .with(NetworkSetting.DOCKER_INTERFACES, dockerInterfaces(n.getDockerInterfaces()))
            .with(new Bandwidth(n.getIngressBandwidth(), n.getEgressBandwidth())));
  }

  public static io.weft.overlay.registry.proto.AddressRanges ranges(AddressRanges ranges) {
    var proto = io.weft.overlay.registry.proto.AddressRanges.newBuilder();
    if (ranges.range() != null) {
      proto.setRange(ProtoValues.block(ranges.range()));
    }
    if (ranges.range6() != null) {
      proto.setRange6(ProtoValues.block(ranges.range6()));
    }
    for (AddressRanges.Auxiliary one : ranges.auxiliary()) {
      proto.addAuxiliaryBuilder().setName(one.name()).setIp(ProtoValues.ip(one.address()));
    }
    return proto.build();
  }

  public static AddressRanges ranges(io.weft.overlay.registry.proto.AddressRanges proto)
      throws MalformedRegistryException {
    List<AddressRanges.Auxiliary> auxiliary = new ArrayList<>();
    for (var one : proto.getAuxiliaryList()) {
      auxiliary.add(new AddressRanges.Auxiliary(one.getName(), ProtoValues.ip(one.getIp())));
    }
    return new AddressRanges(
        proto.hasRange() ? ProtoValues.block(proto.getRange()) : null,
        proto.hasRange6() ? ProtoValues.block(proto.getRange6()) : null,
        auxiliary);
  }

  public static io.weft.overlay.registry.proto.DockerInterfaces dockerInterfaces(
      DockerInterfaces interfaces) {
    return switch (interfaces) {
      case TWO -> io.weft.overlay.registry.proto.DockerInterfaces.DOCKER_INTERFACES_TWO;
      case AUTO -> io.weft.overlay.registry.proto.DockerInterfaces.DOCKER_INTERFACES_AUTO;
      case ONE -> io.weft.overlay.registry.proto.DockerInterfaces.DOCKER_INTERFACES_ONE;
      case HIDDEN -> io.weft.overlay.registry.proto.DockerInterfaces.DOCKER_INTERFACES_HIDDEN;
    };
  }

  public static DockerInterfaces dockerInterfaces(
      io.weft.overlay.registry.proto.DockerInterfaces interfaces)
      throws MalformedRegistryException {
    return switch (interfaces) {
      case DOCKER_INTERFACES_TWO -> DockerInterfaces.TWO;
      case DOCKER_INTERFACES_AUTO -> DockerInterfaces.AUTO;
      case DOCKER_INTERFACES_ONE -> DockerInterfaces.ONE;
      case DOCKER_INTERFACES_HIDDEN -> DockerInterfaces.HIDDEN;
      case UNRECOGNIZED ->
          throw MalformedRegistryException.unsupported("unknown docker-interfaces setting");
    };
  }

  public static io.weft.overlay.registry.proto.NetworkKind kind(NetworkKind kind) {
    return switch (kind) {
      case OVERLAY -> io.weft.overlay.registry.proto.NetworkKind.NETWORK_KIND_OVERLAY;
      case INTERNAL -> io.weft.overlay.registry.proto.NetworkKind.NETWORK_KIND_INTERNAL;
      case POOL -> io.weft.overlay.registry.proto.NetworkKind.NETWORK_KIND_POOL;
    };
  }

  public static NetworkKind kind(io.weft.overlay.registry.proto.NetworkKind kind)
      throws MalformedRegistryException {
    return switch (kind) {
      case NETWORK_KIND_OVERLAY -> NetworkKind.OVERLAY;
      case NETWORK_KIND_INTERNAL -> NetworkKind.INTERNAL;
      case NETWORK_KIND_POOL -> NetworkKind.POOL;
      case UNRECOGNIZED -> throw MalformedRegistryException.unsupported("unknown network kind");
    };
  }

  public static io.weft.overlay.registry.proto.Lease lease(Lease l) {
    return io.weft.overlay.registry.proto.Lease.newBuilder()
        .setNetworkId(l.networkId())
        .setNetworkName(l.networkName())
        .setBlock(ProtoValues.block(l.block()))
        .setHolder(ProtoValues.node(l.holder()))
        .setFence(l.fence())
        .setState(
            switch (l.state()) {
              case LEASED -> io.weft.overlay.registry.proto.LeaseState.LEASE_STATE_LEASED;
              case QUARANTINED -> io.weft.overlay.registry.proto.LeaseState.LEASE_STATE_QUARANTINED;
              case FENCED -> io.weft.overlay.registry.proto.LeaseState.LEASE_STATE_FENCED;
            })
        .setReusableAtMillis(l.reusableAtMillis())
        .build();
  }

  public static Lease lease(io.weft.overlay.registry.proto.Lease l)
      throws MalformedRegistryException {
    LeaseState state =
        switch (l.getState()) {
          case LEASE_STATE_LEASED -> LeaseState.LEASED;
          case LEASE_STATE_QUARANTINED -> LeaseState.QUARANTINED;
          case LEASE_STATE_FENCED -> LeaseState.FENCED;
          case LEASE_STATE_UNSPECIFIED ->
              throw new MalformedRegistryException("a lease has no state");
          case UNRECOGNIZED -> throw MalformedRegistryException.unsupported("unknown lease state");
        };
    return new Lease(
        l.getNetworkId(),
        l.getNetworkName(),
        ProtoValues.block(l.getBlock()),
        ProtoValues.node(l.getHolder()),
        l.getFence(),
        state,
        l.getReusableAtMillis());
  }

  public static io.weft.overlay.registry.proto.Host host(Host h) {
    var proto = io.weft.overlay.registry.proto.Host.newBuilder();
    GrantCodec.write(h.grant(), proto::setGrant);
    return proto
        .setId(ProtoValues.node(h.id()))
        .setName(h.name())
        .setState(
            switch (h.state()) {
              case ACTIVE -> HostState.HOST_STATE_ACTIVE;
              case LEFT -> HostState.HOST_STATE_LEFT;
              case FENCED -> HostState.HOST_STATE_FENCED;
              case REVOKED -> HostState.HOST_STATE_REVOKED;
            })
        .setSinceMillis(h.sinceMillis())
        .addAllApprovals(ApprovalCodec.encode(h.approvals()))
        .setRenewal(h.renewal())
        .build();
  }

  public static Host host(io.weft.overlay.registry.proto.Host h) throws MalformedRegistryException {
    io.weft.overlay.registry.HostState state =
        switch (h.getState()) {
          case HOST_STATE_ACTIVE -> io.weft.overlay.registry.HostState.ACTIVE;
          case HOST_STATE_LEFT -> io.weft.overlay.registry.HostState.LEFT;
          case HOST_STATE_FENCED -> io.weft.overlay.registry.HostState.FENCED;
          case HOST_STATE_REVOKED -> io.weft.overlay.registry.HostState.REVOKED;
          case HOST_STATE_UNSPECIFIED ->
              throw new MalformedRegistryException("a host has no state");
          case UNRECOGNIZED -> throw MalformedRegistryException.unsupported("unknown host state");
        };
    return new Host(
        ProtoValues.node(h.getId()),
        h.getName(),
        state,
        h.getSinceMillis(),
        GrantCodec.decode(h.getGrant()),
        ApprovalCodec.decode(h.getApprovalsList()),
        h.getRenewal());
  }

  public static io.weft.overlay.registry.proto.Token token(Token t) {
    var proto = io.weft.overlay.registry.proto.Token.newBuilder();
    GrantCodec.write(t.grant(), proto::setGrant);
    return proto
        .setId(t.id())
        .setSecretHash(ProtoValues.bytes(t.secretHash()))
        .setExpiresAtMillis(t.expiresAtMillis())
        .setUsesAllowed(t.usesAllowed())
        .addAllUsedBy(t.usedBy().stream().map(ProtoValues::node).toList())
        .setRevoked(t.revoked())
        .build();
  }

  public static Token token(io.weft.overlay.registry.proto.Token t)
      throws MalformedRegistryException {
    return new Token(
        t.getId(),
        ProtoValues.blob(t.getSecretHash()),
        t.getExpiresAtMillis(),
        t.getUsesAllowed(),
        new TreeSet<>(ProtoValues.nodes(t.getUsedByList())),
        t.getRevoked(),
        GrantCodec.decode(t.getGrant()));
  }

  public static io.weft.overlay.registry.proto.VoterPolicy voterPolicy(VoterPolicy p) {
    return io.weft.overlay.registry.proto.VoterPolicy.newBuilder()
        .setCount(p.count())
        .setReplaceAfterMillis(p.replaceAfterMillis())
        .addAllPinned(p.pinned().stream().map(ProtoValues::node).toList())
        .build();
  }

  public static VoterPolicy voterPolicy(io.weft.overlay.registry.proto.VoterPolicy p)
      throws MalformedRegistryException {
    return new VoterPolicy(
        p.getCount(), p.getReplaceAfterMillis(), ProtoValues.nodes(p.getPinnedList()));
  }

  public static io.weft.overlay.registry.proto.GossipEpochs gossipEpochs(GossipEpochs e) {
    var proto =
        io.weft.overlay.registry.proto.GossipEpochs.newBuilder()
            .setRevision(e.revision())
            .setUsed(e.used())
            .setNewest(e.newest());
    e.accepted()
        .forEach((epoch, fingerprint) ->
            proto.addAccepted(
                InstallGossipKey.newBuilder()
                    .setEpoch(epoch)
                    .setFingerprint(ProtoValues.bytes(fingerprint))));
    return proto.build();
  }

  public static GossipEpochs gossipEpochs(io.weft.overlay.registry.proto.GossipEpochs e)
      throws MalformedRegistryException {
    TreeMap<Integer, Blob> accepted = new TreeMap<>();
    e.getAcceptedList()
        .forEach(key -> accepted.put(key.getEpoch(), ProtoValues.blob(key.getFingerprint())));
    if (!accepted.containsKey(e.getUsed())) {
      throw new MalformedRegistryException("the gossip key in use is not among those accepted");
    }
    return new GossipEpochs(e.getRevision(), accepted, e.getUsed(), e.getNewest());
  }

  public static List<StoreWrappedCaKey> caKeys(SortedMap<NodeId, Blob> keys) {
    return keys.entrySet().stream()
        .map(key ->
            StoreWrappedCaKey.newBuilder()
                .setVoter(ProtoValues.node(key.getKey()))
                .setWrapped(ProtoValues.bytes(key.getValue()))
                .build())
        .toList();
  }

  public static SortedMap<NodeId, Blob> caKeys(List<StoreWrappedCaKey> encoded)
      throws MalformedRegistryException {
    TreeMap<NodeId, Blob> keys = new TreeMap<>();
    for (StoreWrappedCaKey key : encoded) {
      keys.put(ProtoValues.node(key.getVoter()), ProtoValues.blob(key.getWrapped()));
    }
    return keys;
  }

  public static io.weft.overlay.registry.proto.CaRotation caRotation(CaRotation r) {
    return io.weft.overlay.registry.proto.CaRotation.newBuilder()
        .setNumber(r.number())
        .setFormer(ProtoValues.bytes(r.former()))
        .setEndorsement(ProtoValues.bytes(r.endorsement()))
        .addAllUnaware(r.unaware().stream().map(ProtoValues::node).toList())
        .addAllUnrenewed(r.unrenewed().stream().map(ProtoValues::node).toList())
        .build();
  }

  public static CaRotation caRotation(io.weft.overlay.registry.proto.CaRotation r)
      throws MalformedRegistryException {
    return new CaRotation(
        r.getNumber(),
        ProtoValues.blob(r.getFormer()),
        ProtoValues.blob(r.getEndorsement()),
        ProtoValues.nodes(r.getUnawareList()),
        ProtoValues.nodes(r.getUnrenewedList()));
  }
}
