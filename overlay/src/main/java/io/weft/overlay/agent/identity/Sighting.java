package io.weft.overlay.agent.identity;

import com.google.protobuf.ByteString;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.signing.OwnerKey;
import io.weft.gossip.signing.RecordSigner;
import io.weft.overlay.agent.proto.JoinReply;
import io.weft.overlay.agent.proto.JoinRequest;
import io.weft.overlay.agent.proto.SightingReply;
import io.weft.overlay.agent.proto.SightingRequest;
import io.weft.security.identity.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One agent's view of the host whose directory is being started.
 *
 * @param firsthand whether the responding agent has that identity itself
 * @param address null if the agent has never heard of the host
 * @param epoch the highest instance epoch that it has seen
 */
public record Sighting(
    boolean firsthand, boolean alive, @Nullable PeerAddress address, long generation, long epoch) {

  private static final byte[] STATEMENT =
      "weft sighting request".getBytes(StandardCharsets.US_ASCII);

  /** The message with which a host asks about itself, on the join channel. */
  public static JoinRequest request(NodeId self, RecordSigner signer) {
    return JoinRequest.newBuilder()
        .setSighting(
            SightingRequest.newBuilder()
                .setNode(ByteString.copyFrom(self.bytes()))
                .setPublicKey(ByteString.copyFrom(signer.own().encoded()))
                .setSignature(ByteString.copyFrom(signer.sign(STATEMENT))))
        .build();
  }

  /** The host that signed a request, or null. */
  static @Nullable NodeId requester(SightingRequest request, RecordSigner signer) {
    if (request.getNode().size() != NodeId.BYTES) {
      return null;
    }
    NodeId id = NodeId.ofBytes(request.getNode().toByteArray());
    OwnerKey key = signer.key(id, request.getPublicKey().toByteArray());
    return key != null && key.verifies(STATEMENT, request.getSignature().toByteArray()) ? id : null;
  }

  /** Reads a response. A refusal reads as knowing nothing. */
  public static Sighting of(JoinReply reply) {
    SightingReply seen = reply.getSighting();
    PeerAddress address = seen.getAddress().isEmpty() ? null : PeerAddress.parse(seen.getAddress());
    return new Sighting(
        seen.getFirsthand(), seen.getAlive(), address, seen.getGeneration(), seen.getEpoch());
  }

  JoinReply encode() {
    return JoinReply.newBuilder()
        .setSighting(
            SightingReply.newBuilder()
                .setFirsthand(firsthand)
                .setAlive(alive)
                .setAddress(Objects.toString(address, ""))
                .setGeneration(generation)
                .setEpoch(epoch))
        .build();
  }
}
