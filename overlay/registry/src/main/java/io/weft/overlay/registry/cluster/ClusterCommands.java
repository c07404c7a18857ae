package io.weft.overlay.registry.cluster;

import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.HostAnswer;
import io.weft.overlay.registry.CommandResult.Nothing;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.codec.ProtoValues;
import io.weft.overlay.registry.hosts.HostRules;
import io.weft.overlay.registry.proto.Command;
import io.weft.overlay.registry.state.CommandOutcome;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.overlay.registry.state.Requester;
import io.weft.security.identity.NodeId;
import java.io.ByteArrayOutputStream;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The commands for the cluster as a whole. */
public final class ClusterCommands {
  private ClusterCommands() {}

  /**
   * The first log entry, which creates the cluster.
   *
   * @param host the first voter
   * @param wrappedCaKey the CA's private key, encrypted to that host's identity key
   * @param quarantineMillis the cluster-wide delay before a released or fenced block is reused
   */
  public record CreateGenesis(
      String cluster,
      Blob caCertificateDer,
      NodeId host,
      String hostName,
      Blob wrappedCaKey,
      long quarantineMillis,
      int featureLevel)
      implements RegistryCommand {
    /** Creates a cluster at the base feature level. */
    public CreateGenesis(
        String cluster,
        Blob caCertificateDer,
        NodeId host,
        String hostName,
        Blob wrappedCaKey,
        long quarantineMillis) {
      this(
          cluster,
          caCertificateDer,
          host,
          hostName,
          wrappedCaKey,
          quarantineMillis,
          FeatureLevel.BASE);
    }

    @Override
    public boolean permits(Requester from) {
      return false;
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return create(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope.setCreateGenesis(genesis(this));
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("cluster-created", cluster, "by " + hostName);
    }
  }

  /** Raises the cluster's feature level. */
  public record RaiseFeatureLevel(int level, Blob hostsDigest) implements RegistryCommand {
    /** Takes effect only if the active hosts are still those of this view. */
    public static RaiseFeatureLevel to(int level, RegistryView view) {
      return new RaiseFeatureLevel(level, activeDigest(view.hosts()));
    }

    private static Blob activeDigest(Collection<Host> hosts) {
      ByteArrayOutputStream ids = new ByteArrayOutputStream();
      hosts.stream()
          .filter(host -> host.state() == HostState.ACTIVE)
          .forEach(host -> ids.writeBytes(host.id().bytes()));
      return Blob.sha256(ids.toByteArray());
    }

    public boolean takesEffect(RegistryData data) {
      return level > data.featureLevel && hostsDigest.equals(activeDigest(data.hosts.values()));
    }

    @Override
    public boolean permits(Requester from) {
      return false;
    }

    @Override
    public CommandResult apply(RegistryData data) {
      if (!takesEffect(data)) {
        return new Refused(
            RefusalCode.CONFLICT, "the feature level or the active hosts changed since the check");
      }
      boolean fromBase = data.featureLevel == FeatureLevel.BASE;
      data.raiseFeatureLevel(level);
      if (fromBase) {
        data.hosts.keySet().forEach(data.revocations::mayHoldCaKey); // level 1 did not record who
      }
      return new Done(new Nothing());
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getRaiseFeatureLevelBuilder()
          .setLevel(level)
          .setHostsDigest(ProtoValues.bytes(hostsDigest));
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("feature-level-raised", "level " + level, "all active hosts support it");
    }
  }

  /** A no-op. Reads on a replica that has applied it are linearizable. */
  public record Barrier() implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.isActive();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return new Done(new Nothing());
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope.getBarrierBuilder();
    }
  }

  /**
   * A chunk of a recovery epoch's initial snapshot; the last one replaces the state. Written
   * offline, never proposed by a member.
   */
  public record RestoreState(long offset, long totalBytes, Blob part) implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return false;
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return RecoveryEpoch.take(data, this)
          ? new Done(new Nothing())
          : Refusals.invalid("the snapshot chunk is out of order");
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getRestoreStateBuilder()
          .setOffset(offset)
          .setTotalBytes(totalBytes)
          .setPart(ProtoValues.bytes(part));
    }
  }

  /**
   * Restarts or ends the period after a recovery in which no free block is leased. Only for a
   * caller that knows of every host whether it has reclaimed its blocks.
   */
  public record HoldBlocks(long recoveryEpoch, boolean held) implements RegistryCommand {
    @Override
    public boolean permits(Requester from) {
      return from.isVoter();
    }

    @Override
    public Capability requirement() {
      return Capability.BLOCK_HOLDS;
    }

    @Override
    public CommandResult apply(RegistryData data) {
      if (recoveryEpoch == 0 || recoveryEpoch != data.recoveryEpoch) {
        return new Refused(
            RefusalCode.CONFLICT, "the registry is not in recovery epoch " + recoveryEpoch);
      }
      data.recoveryUntilMillis =
          held
              ? data.timeMillis + data.quarantineMillis
              : Math.min(data.timeMillis, data.recoveryUntilMillis);
      return new Done(new Nothing());
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope.getHoldBlocksBuilder().setEra(recoveryEpoch).setHeld(held);
    }
  }

  public static @Nullable RegistryCommand decode(Command envelope)
      throws MalformedRegistryException {
    return switch (envelope.getBodyCase()) {
      case CREATE_GENESIS -> genesis(envelope.getCreateGenesis());
      case RAISE_FEATURE_LEVEL -> {
        var c = envelope.getRaiseFeatureLevel();
        yield new RaiseFeatureLevel(
            FeatureLevel.decode(c.getLevel()), ProtoValues.blob(c.getHostsDigest()));
      }
      case HOLD_BLOCKS ->
          new HoldBlocks(envelope.getHoldBlocks().getEra(), envelope.getHoldBlocks().getHeld());
      case BARRIER -> new Barrier();
      case RESTORE_STATE -> {
        var c = envelope.getRestoreState();
        yield new RestoreState(c.getOffset(), c.getTotalBytes(), ProtoValues.blob(c.getPart()));
      }
      default -> null;
    };
  }

  private static io.weft.overlay.registry.proto.CreateGenesis genesis(CreateGenesis c) {
    return io.weft.overlay.registry.proto.CreateGenesis.newBuilder()
        .setCluster(c.cluster())
        .setCaCertificate(ProtoValues.bytes(c.caCertificateDer()))
        .setHost(ProtoValues.node(c.host()))
        .setHostName(c.hostName())
        .setWrappedCaKey(ProtoValues.bytes(c.wrappedCaKey()))
        .setQuarantineMillis(c.quarantineMillis())
        .setFeatureLevel(c.featureLevel())
        .build();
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

  private static CommandResult create(RegistryData data, CreateGenesis c) {
    if (data.caCertificate != null) {
      return new Refused(
          RefusalCode.WRONG_PHASE,
          "the cluster '%s' already exists; join it with a token".formatted(data.cluster));
    }
    Refused bad = Refusals.label("cluster", c.cluster());
    bad = bad != null ? bad : Refusals.hostName(c.hostName());
    bad = bad != null ? bad : Refusals.blob("the CA certificate", c.caCertificateDer());
    bad = bad != null ? bad : Refusals.blob("the sealed CA key", c.wrappedCaKey());
    if (bad != null) {
      return bad;
    }
    if (c.quarantineMillis() < 0 || c.quarantineMillis() > RegistryLimits.MAX_QUARANTINE_MILLIS) {
      return Refusals.invalid("the quarantine must be 0 to 30 days");
    }
    data.cluster = c.cluster();
    data.featureLevel = c.featureLevel();
    data.caCertificate = c.caCertificateDer();
    data.quarantineMillis = c.quarantineMillis();
    data.wrappedCaKeys.put(c.host(), c.wrappedCaKey());
    data.wantedVoters.add(c.host());
    data.revocations.mayHoldCaKey(c.host());
    return new Done(new HostAnswer(HostRules.put(data, c.host(), c.hostName(), HostState.ACTIVE)));
  }
}
