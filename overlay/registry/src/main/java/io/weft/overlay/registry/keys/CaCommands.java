package io.weft.overlay.registry.keys;

import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CaRotation;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.codec.ProtoValues;
import io.weft.overlay.registry.codec.StateCodec;
import io.weft.overlay.registry.proto.Command;
import io.weft.overlay.registry.state.CommandOutcome;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.overlay.registry.state.Requester;
import io.weft.security.identity.NodeId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The commands for the CA. */
public final class CaCommands {
  private CaCommands() {}

  /** Stores the key of CA {@link CaRotation#number}, encrypted to a voter's identity key. */
  public record StoreWrappedCaKey(NodeId voter, Blob wrapped, int rotation)
      implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.canSign() || from.leftWithLastCaKey();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return CaRules.storeCaKey(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getStoreWrappedCaKeyBuilder()
          .setVoter(ProtoValues.node(voter))
          .setWrapped(ProtoValues.bytes(wrapped))
          .setRotation(rotation);
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("ca-key-shared", voter.shortForm(), "it is a voter or the recovery host");
    }
  }

  /**
   * Starts a {@link CaRotation}, and invalidates all join tokens.
   *
   * @param certificate the new CA's, in DER
   * @param keys its private key, encrypted to each wanted voter and the standby
   */
  public record RotateCa(
      int number, Blob certificate, Blob endorsement, SortedMap<NodeId, Blob> keys)
      implements RegistryCommand {
    public RotateCa {
      keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
    }

    @Override
    public boolean permits(Requester from) {
      return from.isVoter();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return CaRules.rotate(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getRotateCaBuilder()
          .setNumber(number)
          .setCertificate(ProtoValues.bytes(certificate))
          .setEndorsement(ProtoValues.bytes(endorsement))
          .addAllKeys(StateCodec.caKeys(keys));
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("ca-replaced", "rotation " + number, "by request");
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft keys' whether a rotation is in progress; retrying cannot start a"
          + " second one";
    }
  }

  /** A host durably trusts this rotation's CA and, if {@code renewed}, has its certificate. */
  public record FollowCa(int number, NodeId host, boolean renewed) implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.is(host);
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return CaRules.follow(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope
          .getFollowCaBuilder()
          .setNumber(number)
          .setHost(ProtoValues.node(host))
          .setRenewed(renewed);
    }
  }

  public static @Nullable RegistryCommand decode(Command envelope)
      throws MalformedRegistryException {
    return switch (envelope.getBodyCase()) {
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
      default -> null;
    };
  }
}
