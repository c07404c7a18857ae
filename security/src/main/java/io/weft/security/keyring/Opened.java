package io.weft.security.keyring;

import io.weft.security.identity.NodeId;

/** The result of decrypting a datagram. */
public sealed interface Opened {
  /**
   * A holder of the epoch's secret encrypted the datagram. Any member can impersonate another at
   * this layer, so data that must not be forged needs its owner's signature.
   *
   * @param sender the sender named in the header
   * @param generation the sender's keyring generation
   * @param epoch the key epoch
   * @param payload the plaintext
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Accepted(NodeId sender, long generation, int epoch, byte[] payload) implements Opened {}

  /** The caller should count and drop the datagram. */
  record Rejected(Cause cause) implements Opened {}

  /** Why a datagram is dropped. */
  enum Cause {
    /** Shorter than header and tag together. */
    TOO_SHORT,
    /** Not a Weft datagram. */
    BAD_MAGIC,
    /** Unsupported format version. */
    BAD_VERSION,
    /** Encrypted for another cluster. */
    WRONG_CLUSTER,
    /** The key epoch is not accepted here. */
    UNKNOWN_KEY,
    /** Forged, corrupt, or encrypted with a different key of the same epoch. */
    BAD_TAG,
    /** A duplicate, or older than the replay window. */
    REPLAY
  }
}
