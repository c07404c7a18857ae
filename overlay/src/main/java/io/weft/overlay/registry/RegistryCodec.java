package io.weft.overlay.registry;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.overlay.registry.RegistryCommand.ApplyPolicy;
import io.weft.overlay.registry.RegistryCommand.Barrier;
import io.weft.overlay.registry.RegistryCommand.BeginTunnelEpoch;
import io.weft.overlay.registry.RegistryCommand.CreateGenesis;
import io.weft.overlay.registry.RegistryCommand.CreateNetwork;
import io.weft.overlay.registry.RegistryCommand.CreateService;
import io.weft.overlay.registry.RegistryCommand.CreateToken;
import io.weft.overlay.registry.RegistryCommand.FenceHost;
import io.weft.overlay.registry.RegistryCommand.FollowCa;
import io.weft.overlay.registry.RegistryCommand.InstallGossipKey;
import io.weft.overlay.registry.RegistryCommand.LeaseAddress;
import io.weft.overlay.registry.RegistryCommand.LeaseBlock;
import io.weft.overlay.registry.RegistryCommand.LeaseBlockAt;
import io.weft.overlay.registry.RegistryCommand.RaiseFeatureLevel;
import io.weft.overlay.registry.RegistryCommand.ReclaimBlocks;
import io.weft.overlay.registry.RegistryCommand.RegisterHost;
import io.weft.overlay.registry.RegistryCommand.ReleaseAddress;
import io.weft.overlay.registry.RegistryCommand.ReleaseHost;
import io.weft.overlay.registry.RegistryCommand.RemoveGossipKey;
import io.weft.overlay.registry.RegistryCommand.RemoveNetwork;
import io.weft.overlay.registry.RegistryCommand.RemovePolicy;
import io.weft.overlay.registry.RegistryCommand.RemoveService;
import io.weft.overlay.registry.RegistryCommand.RestoreState;
import io.weft.overlay.registry.RegistryCommand.RevokeHost;
import io.weft.overlay.registry.RegistryCommand.RevokeToken;
import io.weft.overlay.registry.RegistryCommand.RotateCa;
import io.weft.overlay.registry.RegistryCommand.SetVoterPolicy;
import io.weft.overlay.registry.RegistryCommand.SetWantedVoters;
import io.weft.overlay.registry.RegistryCommand.StoreWrappedCaKey;
import io.weft.overlay.registry.RegistryCommand.UseGossipKey;
import io.weft.overlay.registry.RegistryCommand.UseToken;
import io.weft.overlay.registry.proto.Command;
import io.weft.vxlan.ip.IpPrefix;
import java.util.ArrayList;
import java.util.List;

/** Commands as bytes of the log, each in an envelope with its idempotency key. */
public final class RegistryCodec {

  /**
   * A command and the key under which it is applied once.
   *
   * @param key {@link RegistryLimits#IDEMPOTENCY_KEY_BYTES} bytes, random for each new intent
   * @param sentAfter an index of the log from before it was first sent; 0 where that is not said
   */
  public record Envelope(Blob key, long sentAfter, RegistryCommand command) {}

  private RegistryCodec() {}

  /** The bytes of a command that is not retried for long. */
  public static byte[] encode(byte[] idempotencyKey, RegistryCommand command) {
    return encode(idempotencyKey, 0, command);
  }

  /** The bytes to submit, see {@link Envelope}; a retry submits the same bytes. */
  public static byte[] encode(byte[] idempotencyKey, long sentAfter, RegistryCommand command) {
    if (idempotencyKey.length != RegistryLimits.IDEMPOTENCY_KEY_BYTES) {
      throw new IllegalArgumentException(
          "an idempotency key has %d bytes, not %d"
              .formatted(RegistryLimits.IDEMPOTENCY_KEY_BYTES, idempotencyKey.length));
    }
    Command.Builder envelope =
        Command.newBuilder()
            .setIdempotencyKey(ProtoValues.bytes(idempotencyKey))
            .setSentAfter(sentAfter);
    switch (command) {
      case Barrier c ->
          envelope.setBarrier(io.weft.overlay.registry.proto.Barrier.getDefaultInstance());
      case CreateGenesis c -> envelope.setCreateGenesis(genesis(c));
      case RegisterHost c ->
          envelope.getRegisterHostBuilder().setHost(ProtoValues.node(c.host())).setName(c.name());
      case CreateNetwork c -> envelope.setCreateNetwork(createNetwork(c));
      case RemoveNetwork c -> envelope.getRemoveNetworkBuilder().setName(c.name());
      case ApplyPolicy c -> envelope.setApplyPolicy(PolicyCodec.encode(c.policy()));
      case RemovePolicy c -> envelope.getRemovePolicyBuilder().setName(c.name());
      case LeaseBlock c ->
          envelope
              .getLeaseBlockBuilder()
              .setNetwork(c.network())
              .setHost(ProtoValues.node(c.host()))
              .addAllAvoid(c.avoid().stream().map(ProtoValues::block).toList())
              .setAdditional(c.additional());
      case LeaseBlockAt c ->
          envelope
              .getLeaseBlockAtBuilder()
              .setNetwork(c.network())
              .setHost(ProtoValues.node(c.host()))
              .setIp(ProtoValues.ip(c.address()));
      case RaiseFeatureLevel c ->
          envelope
              .getRaiseFeatureLevelBuilder()
              .setLevel(c.level())
              .setHostsDigest(ProtoValues.bytes(c.hostsDigest()));
      case LeaseAddress c ->
          envelope
              .getLeaseAddressBuilder()
              .setNetwork(c.network())
              .setHost(ProtoValues.node(c.host()))
              .setIp(ProtoValues.ip(c.address()));
      case ReleaseAddress c ->
          envelope
              .getReleaseAddressBuilder()
              .setHost(ProtoValues.node(c.host()))
              .setNetworkId(c.networkId())
              .setIp(ProtoValues.ip(c.address()))
              .setFence(c.fence());
      case ReleaseHost c -> envelope.getReleaseHostBuilder().setHost(ProtoValues.node(c.host()));
      case FenceHost c -> envelope.getFenceHostBuilder().setHost(ProtoValues.node(c.host()));
      case CreateToken c ->
          envelope
              .getCreateTokenBuilder()
              .setId(c.id())
              .setSecretHash(ProtoValues.bytes(c.secretHash()))
              .setExpiresAtMillis(c.expiresAtMillis())
              .setUses(c.uses());
      case UseToken c ->
          envelope
              .getUseTokenBuilder()
              .setId(c.id())
              .setSecretHash(ProtoValues.bytes(c.secretHash()))
              .setHost(ProtoValues.node(c.host()))
              .setHostName(c.hostName());
      case RevokeToken c -> envelope.getRevokeTokenBuilder().setId(c.id());
      case SetWantedVoters c ->
          envelope
              .getSetWantedVotersBuilder()
              .addAllVoters(c.voters().stream().map(ProtoValues::node).toList());
      case SetVoterPolicy c -> envelope.setSetVoterPolicy(StateCodec.voterPolicy(c.policy()));
      case StoreWrappedCaKey c ->
          envelope
              .getStoreWrappedCaKeyBuilder()
              .setVoter(ProtoValues.node(c.voter()))
              .setWrapped(ProtoValues.bytes(c.wrapped()))
              .setRotation(c.rotation());
      case RotateCa c ->
          envelope
              .getRotateCaBuilder()
              .setNumber(c.number())
              .setCertificate(ProtoValues.bytes(c.certificate()))
              .setEndorsement(ProtoValues.bytes(c.endorsement()))
              .addAllKeys(StateCodec.caKeys(c.keys()));
      case FollowCa c ->
          envelope
              .getFollowCaBuilder()
              .setNumber(c.number())
              .setHost(ProtoValues.node(c.host()))
              .setRenewed(c.renewed());
      case CreateService c ->
          envelope
              .getCreateServiceBuilder()
              .setName(c.name())
              .setNetwork(c.network())
              .setIp(c.address() == null ? ByteString.EMPTY : ProtoValues.ip(c.address()));
      case RemoveService c -> envelope.getRemoveServiceBuilder().setName(c.name());
      case RevokeHost c -> envelope.getRevokeHostBuilder().setHost(ProtoValues.node(c.host()));
      case InstallGossipKey c ->
          envelope
              .getInstallGossipKeyBuilder()
              .setEpoch(c.epoch())
              .setFingerprint(ProtoValues.bytes(c.fingerprint()));
      case UseGossipKey c -> envelope.getUseGossipKeyBuilder().setEpoch(c.epoch());
      case RemoveGossipKey c -> envelope.getRemoveGossipKeyBuilder().setEpoch(c.epoch());
      case BeginTunnelEpoch _ -> envelope.getBeginTunnelEpochBuilder();
      case RestoreState c ->
          envelope
              .getRestoreStateBuilder()
              .setOffset(c.offset())
              .setTotalBytes(c.totalBytes())
              .setPart(ProtoValues.bytes(c.part()));
      case ReclaimBlocks c ->
          envelope
              .getReclaimBlocksBuilder()
              .setHost(ProtoValues.node(c.host()))
              .setNetworkId(c.networkId())
              .addAllBlocks(c.blocks().stream().map(ProtoValues::block).toList())
              .setFence(c.fence());
    }
    return envelope.build().toByteArray();
  }

  private static io.weft.overlay.registry.proto.CreateGenesis genesis(CreateGenesis c) {
    return io.weft.overlay.registry.proto.CreateGenesis.newBuilder()
        .setCluster(c.cluster())
        .setCaCertificate(ProtoValues.bytes(c.caCertificateDer()))
        .setHost(ProtoValues.node(c.host()))
        .setHostName(c.hostName())
        .setWrappedCaKey(ProtoValues.bytes(c.wrappedCaKey()))
        .setQuarantineMillis(c.quarantineMillis())
        .setFeatureLevel(FeatureLevel.encode(c.featureLevel()))
        .build();
  }

  private static io.weft.overlay.registry.proto.CreateNetwork createNetwork(CreateNetwork c) {
    var network =
        io.weft.overlay.registry.proto.CreateNetwork.newBuilder()
            .setName(c.name())
            .setVni(c.vni())
            .setMtu(c.mtu())
            .setKind(StateCodec.kind(c.kind()))
            .setHostBlockLength(c.hostBlockLength())
            .addAllAvoid(c.avoid().stream().map(ProtoValues::block).toList());
    if (c.subnet() != null) {
      network.setSubnet(ProtoValues.block(c.subnet()));
    }
    if (c.subnet6() != null) {
      network.setSubnet6(ProtoValues.block(c.subnet6()));
    }
    if (c.reserved() != null) {
      network.setReserved(ProtoValues.block(c.reserved()));
    }
    return network.build();
  }

  /** Reads a command; whatever the bytes are, the only failure is the declared one. */
  public static Envelope decode(byte[] bytes) throws MalformedRegistryException {
    if (bytes.length > RegistryLimits.MAX_COMMAND_BYTES) {
      throw new MalformedRegistryException(
          "a command of %d bytes; at most %d are allowed"
              .formatted(bytes.length, RegistryLimits.MAX_COMMAND_BYTES));
    }
    Command envelope;
    try {
      envelope = Command.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedRegistryException("malformed command: " + e.getMessage());
    }
    Blob key = ProtoValues.blob(envelope.getIdempotencyKey());
    if (key.size() != RegistryLimits.IDEMPOTENCY_KEY_BYTES) {
      throw new MalformedRegistryException(
          "an idempotency key of %d bytes instead of %d"
              .formatted(key.size(), RegistryLimits.IDEMPOTENCY_KEY_BYTES));
    }
    ProtoValues.requireKnownFields("command", envelope, bytes);
    return new Envelope(key, envelope.getSentAfter(), body(envelope));
  }

  private static RegistryCommand body(Command envelope) throws MalformedRegistryException {
    return switch (envelope.getBodyCase()) {
      case BARRIER -> new Barrier();
      case CREATE_GENESIS -> genesis(envelope.getCreateGenesis());
      case REGISTER_HOST -> {
        var c = envelope.getRegisterHost();
        yield new RegisterHost(ProtoValues.node(c.getHost()), c.getName());
      }
      case CREATE_NETWORK -> createNetwork(envelope.getCreateNetwork());
      case REMOVE_NETWORK -> new RemoveNetwork(envelope.getRemoveNetwork().getName());
      case APPLY_POLICY -> new ApplyPolicy(PolicyCodec.decode(envelope.getApplyPolicy()));
      case REMOVE_POLICY -> new RemovePolicy(envelope.getRemovePolicy().getName());
      case LEASE_BLOCK -> leaseBlock(envelope.getLeaseBlock());
      case LEASE_BLOCK_AT -> {
        var c = envelope.getLeaseBlockAt();
        yield new LeaseBlockAt(
            c.getNetwork(), ProtoValues.node(c.getHost()), ProtoValues.ip(c.getIp()));
      }
      case RAISE_FEATURE_LEVEL -> {
        var c = envelope.getRaiseFeatureLevel();
        yield new RaiseFeatureLevel(
            FeatureLevel.decode(c.getLevel()), ProtoValues.blob(c.getHostsDigest()));
      }
      case LEASE_ADDRESS -> {
        var c = envelope.getLeaseAddress();
        yield new LeaseAddress(
            c.getNetwork(), ProtoValues.node(c.getHost()), ProtoValues.ip(c.getIp()));
      }
      case RELEASE_ADDRESS -> {
        var c = envelope.getReleaseAddress();
        yield new ReleaseAddress(
            ProtoValues.node(c.getHost()),
            c.getNetworkId(),
            ProtoValues.ip(c.getIp()),
            c.getFence());
      }
      case RELEASE_HOST -> new ReleaseHost(ProtoValues.node(envelope.getReleaseHost().getHost()));
      case FENCE_HOST -> new FenceHost(ProtoValues.node(envelope.getFenceHost().getHost()));
      case CREATE_TOKEN -> {
        var c = envelope.getCreateToken();
        yield new CreateToken(
            c.getId(), ProtoValues.blob(c.getSecretHash()), c.getExpiresAtMillis(), c.getUses());
      }
      case USE_TOKEN -> {
        var c = envelope.getUseToken();
        yield new UseToken(
            c.getId(),
            ProtoValues.blob(c.getSecretHash()),
            ProtoValues.node(c.getHost()),
            c.getHostName());
      }
      case REVOKE_TOKEN -> new RevokeToken(envelope.getRevokeToken().getId());
      case SET_WANTED_VOTERS ->
          new SetWantedVoters(ProtoValues.nodes(envelope.getSetWantedVoters().getVotersList()));
      case SET_VOTER_POLICY ->
          new SetVoterPolicy(StateCodec.voterPolicy(envelope.getSetVoterPolicy()));
      case STORE_WRAPPED_CA_KEY -> {
        var c = envelope.getStoreWrappedCaKey();
        yield new StoreWrappedCaKey(
            ProtoValues.node(c.getVoter()), ProtoValues.blob(c.getWrapped()), c.getRotation());
      }
      case ROTATE_CA -> {
        var c = envelope.getRotateCa();
        yield new RotateCa(
            c.getNumber(),
            ProtoValues.blob(c.getCertificate()),
            ProtoValues.blob(c.getEndorsement()),
            StateCodec.caKeys(c.getKeysList()));
      }
      case FOLLOW_CA -> {
        var c = envelope.getFollowCa();
        yield new FollowCa(c.getNumber(), ProtoValues.node(c.getHost()), c.getRenewed());
      }
      case CREATE_SERVICE -> {
        var c = envelope.getCreateService();
        yield new CreateService(
            c.getName(), c.getNetwork(), c.getIp().isEmpty() ? null : ProtoValues.ip(c.getIp()));
      }
      case REMOVE_SERVICE -> new RemoveService(envelope.getRemoveService().getName());
      case REVOKE_HOST -> new RevokeHost(ProtoValues.node(envelope.getRevokeHost().getHost()));
      case INSTALL_GOSSIP_KEY -> {
        var c = envelope.getInstallGossipKey();
        yield new InstallGossipKey(c.getEpoch(), ProtoValues.blob(c.getFingerprint()));
      }
      case USE_GOSSIP_KEY -> new UseGossipKey(envelope.getUseGossipKey().getEpoch());
      case REMOVE_GOSSIP_KEY -> new RemoveGossipKey(envelope.getRemoveGossipKey().getEpoch());
      case BEGIN_TUNNEL_EPOCH -> new BeginTunnelEpoch();
      case RESTORE_STATE -> {
        var c = envelope.getRestoreState();
        yield new RestoreState(c.getOffset(), c.getTotalBytes(), ProtoValues.blob(c.getPart()));
      }
      case RECLAIM_BLOCKS -> {
        var c = envelope.getReclaimBlocks();
        yield new ReclaimBlocks(
            ProtoValues.node(c.getHost()),
            c.getNetworkId(),
            blocks(c.getBlocksList()),
            c.getFence());
      }
      case BODY_NOT_SET -> throw new MalformedRegistryException("the command is empty");
    };
  }

  private static CreateGenesis genesis(io.weft.overlay.registry.proto.CreateGenesis c)
      throws MalformedRegistryException {
    return new CreateGenesis(
        c.getCluster(),
        ProtoValues.blob(c.getCaCertificate()),
        ProtoValues.node(c.getHost()),
        c.getHostName(),
        ProtoValues.blob(c.getWrappedCaKey()),
        c.getQuarantineMillis(),
        FeatureLevel.supported(FeatureLevel.decode(c.getFeatureLevel())));
  }

  private static CreateNetwork createNetwork(io.weft.overlay.registry.proto.CreateNetwork c)
      throws MalformedRegistryException {
    return new CreateNetwork(
        c.getName(),
        c.hasSubnet() ? ProtoValues.block(c.getSubnet()) : null,
        c.hasSubnet6() ? ProtoValues.block(c.getSubnet6()) : null,
        c.getVni(),
        c.getMtu(),
        c.getHostBlockLength(),
        blocks(c.getAvoidList()),
        c.hasReserved() ? ProtoValues.block(c.getReserved()) : null,
        StateCodec.kind(c.getKind()));
  }

  private static LeaseBlock leaseBlock(io.weft.overlay.registry.proto.LeaseBlock c)
      throws MalformedRegistryException {
    return new LeaseBlock(
        c.getNetwork(), ProtoValues.node(c.getHost()), blocks(c.getAvoidList()), c.getAdditional());
  }

  private static List<IpPrefix> blocks(List<io.weft.overlay.registry.proto.Block> encoded)
      throws MalformedRegistryException {
    List<IpPrefix> blocks = new ArrayList<>();
    for (io.weft.overlay.registry.proto.Block block : encoded) {
      blocks.add(ProtoValues.block(block));
    }
    return blocks;
  }
}
