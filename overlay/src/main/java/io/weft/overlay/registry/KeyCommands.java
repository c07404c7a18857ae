package io.weft.overlay.registry;

import io.weft.overlay.registry.proto.Command;
import org.jspecify.annotations.Nullable;

/** The commands for gossip and tunnel keys. */
public final class KeyCommands {
  private KeyCommands() {}

  /**
   * Begins a rotation of the gossip key: from now on this one is accepted beside the one in use.
   *
   * @param epoch one more than the highest there ever was
   * @param fingerprint see {@link io.weft.security.keyring.GossipKeys#fingerprint}; the key itself
   *     never stands in the log
   */
  public record InstallGossipKey(int epoch, Blob fingerprint) implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.isActive();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return KeyRules.install(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getInstallGossipKeyBuilder()
          .setEpoch(epoch)
          .setFingerprint(ProtoValues.bytes(fingerprint));
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("gossip-key-installed", "key " + epoch, "by request");
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft keys' whether a rotation is in progress; retrying cannot start a"
          + " second one";
    }
  }

  /** All have the key: it seals from now on. */
  public record UseGossipKey(int epoch) implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.isVoter();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return KeyRules.use(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope.getUseGossipKeyBuilder().setEpoch(epoch);
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("gossip-key-used", "key " + epoch, "all hosts have it");
    }
  }

  /** A key is accepted no more: all seal with its successor, or nobody has it any more. */
  public record RemoveGossipKey(int epoch) implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.isVoter();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return KeyRules.remove(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope.getRemoveGossipKeyBuilder().setEpoch(epoch);
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("gossip-key-removed", "key " + epoch, "no longer accepted");
    }
  }

  /** Every host that hears of this agrees on new tunnel keys with each of its peers. */
  public record BeginTunnelEpoch() implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.isActive();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return KeyRules.beginTunnelEpoch(data);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope.getBeginTunnelEpochBuilder();
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("tunnel-epoch-begun", "all hosts", "by request");
    }
  }

  static @Nullable RegistryCommand decode(Command envelope) {
    return switch (envelope.getBodyCase()) {
      case INSTALL_GOSSIP_KEY -> {
        var c = envelope.getInstallGossipKey();
        yield new InstallGossipKey(c.getEpoch(), ProtoValues.blob(c.getFingerprint()));
      }
      case USE_GOSSIP_KEY -> new UseGossipKey(envelope.getUseGossipKey().getEpoch());
      case REMOVE_GOSSIP_KEY -> new RemoveGossipKey(envelope.getRemoveGossipKey().getEpoch());
      case BEGIN_TUNNEL_EPOCH -> new BeginTunnelEpoch();
      default -> null;
    };
  }
}
