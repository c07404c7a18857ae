package io.weft.security.tunnel;

import io.weft.security.identity.NodeId;
import java.security.GeneralSecurityException;

/**
 * A one-round-trip key agreement. Production uses {@link HybridExchange}; simulations use a cheaper
 * one.
 */
public interface KeyExchange {
  /** Starts an exchange with a new ephemeral key. */
  Offer offer();

  /**
   * Responds to an offer.
   *
   * @param share the initiator's key share
   * @param transcript identifies the exchange
   * @throws GeneralSecurityException if the share is malformed
   */
  Answer answer(byte[] share, Transcript transcript) throws GeneralSecurityException;

  /** The initiator's state. */
  interface Offer {
    /** The key share to send. */
    byte[] share();

    /**
     * Derives the secrets from the responder's share.
     *
     * @throws GeneralSecurityException if the share is malformed
     */
    Secrets complete(byte[] answerShare, Transcript transcript) throws GeneralSecurityException;
  }

  /**
   * The responder's result.
   *
   * @param share the key share to send back
   * @param secrets the shared secrets
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Answer(byte[] share, Secrets secrets) {}

  /**
   * Context bound into the keys, so that one exchange cannot be substituted for another.
   *
   * @param offerer the initiator
   * @param answerer the responder
   * @param instance identifies the initiator's process
   * @param number the initiator's exchange counter
   */
  record Transcript(NodeId offerer, NodeId answerer, long instance, long number) {}

  /**
   * A 32-byte key and a 4-byte salt for each direction.
   *
   * @param toAnswerer for traffic from the initiator
   * @param toOfferer for traffic from the responder
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Secrets(byte[] toAnswerer, byte[] toOfferer) {
    /** Key material per direction. */
    public static final int DIRECTION_BYTES = SaKeys.KEY_BYTES + SaKeys.SALT_BYTES;

    @Override
    public String toString() {
      return "Secrets[]";
    }
  }
}
