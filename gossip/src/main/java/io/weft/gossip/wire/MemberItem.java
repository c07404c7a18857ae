package io.weft.gossip.wire;

import com.google.protobuf.ByteString;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.security.identity.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A claim about a member's liveness. Claims about one member are totally ordered and the highest
 * wins, so merging is commutative, associative and idempotent (INV-MEM-4).
 *
 * @param accuser the member that reported the suspicion or failure, or null; ignored in ordering
 * @param proof null unless this generation refuted an untrusted claim; ignored in ordering
 * @param signed null unless the generation is too high to accept unsigned; ignored in ordering
 * @param attestation null unless workers have to forward this item; ignored in ordering
 */
public record MemberItem(
    NodeId id,
    String name,
    PeerAddress address,
    MemberState state,
    long incarnation,
    long generation,
    @Nullable NodeId accuser,
    @Nullable Proof proof,
    @Nullable GenerationSignature signed,
    @Nullable Attestation attestation) {
  /** A challenge and a response for another process with this identity. Peers only forward it. */
  public record Proof(long nonce, ByteString signature) {}

  /** The member's public key, and its signature of the generation. */
  public record GenerationSignature(ByteString key, ByteString signature) {}

  /** The member's public key, and its signature of {@link #statement}. */
  public record Attestation(ByteString key, ByteString signature) {}

  /** Maximum name size in UTF-8. */
  public static final int MAX_NAME_BYTES = 128;

  /** A node that needs a higher incarnation starts a new generation. */
  public static final long MAX_INCARNATION = 1L << 20;

  /** Creates an item without a proof or a signature. */
  public MemberItem(
      NodeId id,
      String name,
      PeerAddress address,
      MemberState state,
      long incarnation,
      long generation,
      @Nullable NodeId accuser) {
    this(id, name, address, state, incarnation, generation, accuser, null, null, null);
  }

  /** The fields that only the member may change. */
  public byte[] statement() {
    String ip = HexFormat.of().formatHex(address.ip().getAddress());
    return ("weft member "
            + generation
            + " "
            + incarnation
            + " "
            + ip
            + " "
            + address.port()
            + " "
            + name)
        .getBytes(StandardCharsets.UTF_8);
  }

  /** Whether both items have the same {@link #statement}. */
  public boolean sameStatement(MemberItem other) {
    return generation == other.generation
        && incarnation == other.incarnation
        && address.equals(other.address)
        && name.equals(other.name);
  }

  /** Returns a copy with the given attestation. */
  public MemberItem attested(@Nullable Attestation newAttestation) {
    return new MemberItem(
        id, name, address, state, incarnation, generation, accuser, proof, signed, newAttestation);
  }

  /**
   * Positive if this item overrides another about the same member. Only a new generation overrides
   * LEFT: leaving deletes the records, so their versions would otherwise go backwards (INV-SYN-1).
   */
  @SuppressWarnings("ReferenceEquality") // fast path for interned items
  public int precedence(MemberItem other) {
    if (this == other) {
      return 0;
    }
    int order = Long.compare(generation, other.generation);
    order = order != 0 ? order : Boolean.compare(hasLeft(), other.hasLeft());
    order = order != 0 ? order : Long.compare(incarnation, other.incarnation);
    order = order != 0 ? order : state.compareTo(other.state);
    // These differ only if the owner violated the protocol; break the tie so that views converge.
    order = order != 0 ? order : address.compareTo(other.address);
    return order != 0 ? order : name.compareTo(other.name);
  }

  private boolean hasLeft() {
    return state == MemberState.LEFT;
  }

  /** The higher of two items of one member. */
  public static MemberItem merge(MemberItem a, MemberItem b) {
    return a.precedence(b) >= 0 ? a : b;
  }

  /** Returns a copy with the given state and accuser. */
  public MemberItem with(MemberState newState, @Nullable NodeId newAccuser) {
    return new MemberItem(
        id,
        name,
        address,
        newState,
        incarnation,
        generation,
        newAccuser,
        proof,
        signed,
        attestation);
  }

  /** Returns a copy with the given proof. */
  public MemberItem with(@Nullable Proof newProof) {
    return new MemberItem(
        id, name, address, state, incarnation, generation, accuser, newProof, signed, attestation);
  }

  /** Returns a copy with the given signature of its generation. */
  public MemberItem withSigned(@Nullable GenerationSignature newSigned) {
    return new MemberItem(
        id, name, address, state, incarnation, generation, accuser, proof, newSigned, attestation);
  }

  /** Returns an ALIVE copy with the given generation and incarnation. */
  public MemberItem alive(long newGeneration, long newIncarnation) {
    return new MemberItem(
        id,
        name,
        address,
        MemberState.ALIVE,
        newIncarnation,
        newGeneration,
        null,
        newGeneration == generation ? proof : null,
        newGeneration == generation ? signed : null,
        null);
  }
}
