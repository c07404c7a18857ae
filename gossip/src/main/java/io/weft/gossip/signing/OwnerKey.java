package io.weft.gossip.signing;

import io.weft.security.PublicApi;

/** The public key of one owner of records. */
@PublicApi
public interface OwnerKey {
  /** Returns the wire encoding. Do not modify it. */
  byte[] encoded();

  /** Whether the owner signed the statement. Never throws on malformed input. */
  boolean verifies(byte[] statement, byte[] signature);
}
