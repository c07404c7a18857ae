package io.weft.simulator.fleet.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RelayPacket;
import io.weft.security.testing.ModelStream;
import java.nio.ByteBuffer;

/** The sizes of link messages on the simulated network. */
final class MessageWeights {
  /** The nominal size of a join message, in bytes. */
  static final int JOIN_WEIGHT = 2_000;

  private MessageWeights() {}

  /**
   * A message's simulated size. Signature lengths vary between JVMs, so messages with certificates
   * or certificate requests get a fixed size.
   */
  static int weight(Channel channel, byte[] bytes) {
    return switch (channel) {
      case GOSSIP, RAFT, TUNNEL, FRAMES, REQUEST -> bytes.length;
      case JOIN -> JOIN_WEIGHT;
      case RELAY -> relayedWeight(bytes);
      case REGISTRY -> {
        try {
          yield switch (RegistryMessage.parseFrom(bytes).getBodyCase()) {
            case FORWARDED_JOIN, FORWARDED_JOIN_REPLY, RENEWAL_REQUEST, RENEWAL -> JOIN_WEIGHT;
            default -> bytes.length;
          };
        } catch (InvalidProtocolBufferException e) {
          throw new IllegalStateException("cannot decode a locally encoded message", e);
        }
      }
    };
  }

  /** Applies {@link #weight} to a message inside a relayed link. */
  private static int relayedWeight(byte[] bytes) {
    RelayPacket packet;
    try {
      packet = RelayPacket.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot decode a locally encoded message", e);
    }
    ByteString payload = packet.getPayload();
    int start = ModelStream.HEADER_BYTES + Integer.BYTES + 1;
    ByteBuffer record = payload.asReadOnlyByteBuffer().slice();
    boolean whole =
        packet.getType() == RelayPacket.PacketType.DATA
            && payload.size() > start
            && record.getInt(ModelStream.HEADER_BYTES) == payload.size() - start
            && record.get(start - 1) == Channel.REGISTRY.code();
    return whole
        ? bytes.length
            - payload.size()
            + weight(Channel.REGISTRY, payload.substring(start).toByteArray())
        : bytes.length;
  }
}
