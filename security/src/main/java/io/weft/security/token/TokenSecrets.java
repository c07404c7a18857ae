package io.weft.security.token;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Hashes token secrets for storage. They have 160 random bits, so SHA-256 needs no key stretching.
 */
public final class TokenSecrets {
  private static final byte[] PURPOSE =
      "weft join token secret 1:".getBytes(StandardCharsets.US_ASCII);

  private TokenSecrets() {}

  /** The hash of a secret, 32 bytes. */
  public static byte[] hash(String secret) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(PURPOSE);
      return digest.digest(secret.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
