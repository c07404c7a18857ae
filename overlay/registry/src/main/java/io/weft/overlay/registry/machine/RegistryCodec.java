package io.weft.overlay.registry.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.batch.Adopt;
import io.weft.overlay.registry.batch.Batch;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.codec.ProtoValues;
import io.weft.overlay.registry.dns.ChangeDns;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.hosts.TokenCommands;
import io.weft.overlay.registry.hosts.WorkerCommands;
import io.weft.overlay.registry.identities.IdentityCommands;
import io.weft.overlay.registry.keys.CaCommands;
import io.weft.overlay.registry.keys.KeyCommands;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.proto.Command;
import io.weft.overlay.registry.routes.RouteCommands;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.voters.VoterCommands;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes commands for the log, each with its idempotency key. */
public final class RegistryCodec {

  /**
   * A command and its idempotency key.
   *
   * @param key {@link RegistryLimits#IDEMPOTENCY_KEY_BYTES} random bytes, reused on retries
   * @param sentAfter a log index from before the first attempt; 0 if unknown
   * @param origin the host that asked a voter to propose it; null for a voter's own command
   */
  public record Envelope(
      Blob key, long sentAfter, RegistryCommand command, @Nullable NodeId origin) {}

  /** Returns null for another resource's command. */
  private interface Decoder {
    @Nullable RegistryCommand decode(Command envelope) throws MalformedRegistryException;
  }

  private static final List<Decoder> DECODERS =
      List.of(
          ClusterCommands::decode,
          HostCommands::decode,
          WorkerCommands::decode,
          NetworkCommands::decode,
          PolicyCommands::decode,
          LeaseCommands::decode,
          TokenCommands::decode,
          VoterCommands::decode,
          CaCommands::decode,
          ServiceCommands::decode,
          RouteCommands::decode,
          ChangeDns::decode,
          RegistryCodec::batch,
          Adopt::decode,
          KeyCommands::decode,
          RegistryCodec::identities);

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
    command.encode(envelope);
    return envelope.build().toByteArray();
  }

  /**
   * Sets a well-formed command's origin. Protobuf keeps the last value, so a claimed one is lost.
   */
  public static byte[] withOrigin(byte[] command, NodeId origin) {
    return ProtoValues.bytes(command)
        .concat(Command.newBuilder().setOrigin(ProtoValues.node(origin)).build().toByteString())
        .toByteArray();
  }

  /** Decodes a command; arbitrary input throws only the declared exception. */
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
    return new Envelope(
        key,
        envelope.getSentAfter(),
        body(envelope),
        envelope.getOrigin().isEmpty() ? null : ProtoValues.node(envelope.getOrigin()));
  }

  private static RegistryCommand body(Command envelope) throws MalformedRegistryException {
    for (Decoder decoder : DECODERS) {
      RegistryCommand command = decoder.decode(envelope);
      if (command != null) {
        return command;
      }
    }
    throw new MalformedRegistryException("the command is empty");
  }

  /** A method reference would load the class, even in a cluster without identities. */
  private static @Nullable RegistryCommand identities(Command envelope)
      throws MalformedRegistryException {
    return IdentityCommands.decode(envelope);
  }

  private static @Nullable RegistryCommand batch(Command envelope)
      throws MalformedRegistryException {
    if (!envelope.hasBatch()) {
      return null;
    }
    List<RegistryCommand> steps = new ArrayList<>();
    for (Command step : envelope.getBatch().getStepsList()) {
      steps.add(body(step));
    }
    return new Batch(envelope.getBatch().getOwner(), steps);
  }
}
