package io.weft.gossip.signing;

import io.weft.security.PublicApi;
import io.weft.security.identity.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * Signs local records and validates other owners' keys. A node ID is the hash of its key, so a key
 * from any source can be checked.
 *
 * <p>Production uses {@link IdentitySigner}; simulations use {@code testing.CheapSigner}.
 */
@PublicApi
public interface RecordSigner {
  /** The length of every signature. */
  int SIGNATURE_BYTES = 64;

  /** Returns this node's public key. */
  OwnerKey own();

  /** Returns a signature of {@link #SIGNATURE_BYTES} bytes. */
  byte[] sign(byte[] statement);

  /** Decodes a received key; returns null if it is not the owner's. Never throws. */
  @Nullable OwnerKey key(NodeId owner, byte[] encoded);
}
