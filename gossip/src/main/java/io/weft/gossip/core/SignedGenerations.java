package io.weft.gossip.core;

import com.google.protobuf.ByteString;
import io.weft.gossip.signing.OwnerKey;
import io.weft.gossip.signing.RecordSigner;
import io.weft.gossip.wire.MemberItem;
import io.weft.gossip.wire.MemberItem.GenerationSignature;
import io.weft.security.identity.NodeId;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Signs and verifies generations above {@link CounterLimits#MAX_UNSIGNED}. The item carries the
 * member's key, so a node that has never met the member can verify it second-hand.
 */
final class SignedGenerations {
  private final RecordSigner signer;
  private final SignatureVerifier verifier;

  SignedGenerations(RecordSigner signer, SignatureVerifier verifier) {
    this.signer = signer;
    this.verifier = verifier;
  }

  static boolean lacksSignature(MemberItem item) {
    return item.generation() > CounterLimits.MAX_UNSIGNED && item.signed() == null;
  }

  /** Signs this node's generation if it needs that. */
  MemberItem sign(MemberItem self) {
    return lacksSignature(self)
        ? self.withSigned(
            new GenerationSignature(
                ByteString.copyFrom(signer.own().encoded()),
                ByteString.copyFrom(signer.sign(statement(self)))))
        : self;
  }

  /**
   * Returns a signed item for merging, or null if it is obsolete, forged or over the rate limit.
   */
  @Nullable MemberItem verify(Step step, Route route, MemberItem item, @Nullable MemberItem known) {
    if (known != null && item.generation() <= known.generation()) {
      // No check is needed, but an unchecked signature must never be forwarded.
      return item.generation() == known.generation() ? item.withSigned(known.signed()) : null;
    }
    GenerationSignature signed = item.signed();
    NodeId linkPeer = route instanceof Route.Link link ? link.peer() : null;
    if (signed == null
        || verifier.tokens(step.nowNanos()) <= 0
        || step.out().signatureAllowance(linkPeer, item.id()) <= 0) {
      return null;
    }
    OwnerKey key = signer.key(item.id(), signed.key().toByteArray());
    boolean forged =
        key == null || !key.verifies(statement(item), signed.signature().toByteArray());
    verifier.charge(step.nowNanos(), 1, forged);
    step.out().signaturesChecked(linkPeer, item.id(), 1, forged);
    return forged ? null : item;
  }

  private static byte[] statement(MemberItem item) {
    return ("weft generation " + item.generation()).getBytes(StandardCharsets.US_ASCII);
  }
}
