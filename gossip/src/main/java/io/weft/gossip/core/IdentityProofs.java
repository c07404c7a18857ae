package io.weft.gossip.core;

import com.google.protobuf.ByteString;
import io.weft.gossip.signing.RecordSigner;
import io.weft.gossip.wire.MemberItem;
import java.nio.charset.StandardCharsets;
import java.util.random.RandomGenerator;

/**
 * Challenge and response between two processes with one identity key. Each signs its address and
 * generation with the nonce of the item that it outbids. The address prevents reflection, and the
 * nonce prevents a replay of what this node signed at a former address.
 */
final class IdentityProofs {
  private final RecordSigner signer;
  private final RandomGenerator random;

  IdentityProofs(RecordSigner signer, RandomGenerator random) {
    this.signer = signer;
    this.random = random;
  }

  /** Adds a response to the outbid item, and a new challenge. */
  MemberItem sign(MemberItem item, MemberItem outbid) {
    MemberItem.Proof challenge = outbid.proof();
    byte[] signature = signer.sign(statement(item, challenge == null ? 0 : challenge.nonce()));
    return item.with(new MemberItem.Proof(random.nextLong(), ByteString.copyFrom(signature)));
  }

  /** Whether a holder of this node's key made the claim in response to its current item. */
  boolean proves(MemberItem claim, MemberItem self) {
    MemberItem.Proof challenge = self.proof();
    MemberItem.Proof response = claim.proof();
    return challenge != null
        && response != null
        && signer
            .own()
            .verifies(statement(claim, challenge.nonce()), response.signature().toByteArray());
  }

  private static byte[] statement(MemberItem item, long nonce) {
    return ("weft identity conflict " + item.address() + " " + item.generation() + " " + nonce)
        .getBytes(StandardCharsets.US_ASCII);
  }
}
