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
 * Signs and verifies attestations, and generations above {@link CounterLimits#MAX_UNSIGNED}. The
 * item carries the member's key, so a node that has never met the member can verify it second-hand.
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

  /** Adds a generation signature to this node's member item, if a required one is missing. */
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
    return signed != null
            && mayCheck(step, route, item)
            && check(step, route, item, signed.key(), statement(item), signed.signature())
        ? item
        : null;
  }

  MemberItem attest(MemberItem self) {
    return self.attested(
        new MemberItem.Attestation(
            ByteString.copyFrom(signer.own().encoded()),
            ByteString.copyFrom(signer.sign(self.statement()))));
  }

  boolean isAttested(Step step, Route route, MemberItem item) {
    MemberItem.Attestation attestation = item.attestation();
    return attestation != null
        && check(step, route, item, attestation.key(), item.statement(), attestation.signature());
  }

  boolean mayCheck(Step step, Route route, MemberItem item) {
    return verifier.tokens(step.nowNanos()) > 0
        && step.out().signatureAllowance(linkPeer(route), item.id()) > 0;
  }

  private boolean check(
      Step step,
      Route route,
      MemberItem item,
      ByteString encodedKey,
      byte[] statement,
      ByteString signature) {
    OwnerKey key = signer.key(item.id(), encodedKey.toByteArray());
    boolean forged = key == null || !key.verifies(statement, signature.toByteArray());
    verifier.charge(step.nowNanos(), 1, forged);
    step.out().signaturesChecked(linkPeer(route), item.id(), 1, forged);
    return !forged;
  }

  private static @Nullable NodeId linkPeer(Route route) {
    return route instanceof Route.Link link ? link.peer() : null;
  }

  private static byte[] statement(MemberItem item) {
    return ("weft generation " + item.generation()).getBytes(StandardCharsets.US_ASCII);
  }
}
