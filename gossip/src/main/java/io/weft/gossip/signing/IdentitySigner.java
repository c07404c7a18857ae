package io.weft.gossip.signing;

import io.weft.security.identity.KeyPairs;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.identity.ShortSignature;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.PublicKey;
import org.jspecify.annotations.Nullable;

/**
 * Signs with the node's ECDSA P-256 identity key. The purpose and cluster name are prefixed for
 * domain separation.
 */
public final class IdentitySigner implements RecordSigner {
  private static final String PURPOSE = "weft record 1";

  private final NodeIdentity identity;
  private final byte[] domain;
  private final OwnerKey own;

  public IdentitySigner(NodeIdentity identity) {
    this.identity = identity;
    // Neither contains a zero byte, so domains are prefix-free.
    this.domain = (PURPOSE + "\0" + identity.cluster() + "\0").getBytes(StandardCharsets.UTF_8);
    PublicKey key = identity.certificate().getPublicKey();
    this.own = new Key(domain, new ShortSignature.Verifier(key), key.getEncoded());
  }

  @Override
  public OwnerKey own() {
    return own;
  }

  @Override
  public byte[] sign(byte[] statement) {
    return ShortSignature.sign(identity.privateKey(), domain, statement);
  }

  @Override
  public @Nullable OwnerKey key(NodeId owner, byte[] encoded) {
    try {
      // Check the hash first, so that only the owner's key is ever parsed.
      if (!NodeId.ofKey(encoded).equals(owner)) {
        return null;
      }
      return new Key(
          domain, new ShortSignature.Verifier(KeyPairs.publicKey(encoded)), encoded.clone());
    } catch (InvalidKeyException | IllegalArgumentException e) {
      return null;
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared or modified
  private record Key(byte[] domain, ShortSignature.Verifier verifier, byte[] encoded)
      implements OwnerKey {
    @Override
    public boolean verifies(byte[] statement, byte[] signature) {
      return verifier.verifies(signature, domain, statement);
    }
  }
}
