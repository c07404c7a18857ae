package io.weft.security.token;

import java.security.SecureRandom;
import java.util.Locale;

/**
 * A join token, written as {@code id.secret.hash} in shell-safe characters. The ID locates it in
 * the registry, the secret authenticates the bearer, and the hash pins the CA, so that the secret
 * is sent only to the right cluster.
 *
 * @param id 10 lowercase base-32 characters (RFC 4648); not secret
 * @param secret 32 base-32 characters: 160 random bits
 * @param caFingerprint SHA-256 of the CA certificate's DER, as 64 lowercase hexadecimal digits
 */
public record JoinToken(String id, String secret, String caFingerprint) {
  public static final int ID_CHARACTERS = 10;

  public static final int SECRET_CHARACTERS = 32;

  public static final int FINGERPRINT_CHARACTERS = 64;

  private static final String BASE32 = "abcdefghijklmnopqrstuvwxyz234567";
  private static final String HEX = "0123456789abcdef";
  private static final String REMEDY = "; copy the whole line that 'weft token create' printed";

  /**
   * Validates the parts.
   *
   * @throws InvalidTokenException if one has the wrong length or alphabet
   */
  public JoinToken {
    check("first part (the id)", id, ID_CHARACTERS, BASE32, "a-z and 2-7");
    check("second part (the secret)", secret, SECRET_CHARACTERS, BASE32, "a-z and 2-7");
    check("third part (the CA's hash)", caFingerprint, FINGERPRINT_CHARACTERS, HEX, "0-9 and a-f");
  }

  /** Generates a token that pins this CA. */
  public static JoinToken create(String caFingerprint, SecureRandom random) {
    return new JoinToken(
        randomText(ID_CHARACTERS, random), randomText(SECRET_CHARACTERS, random), caFingerprint);
  }

  /**
   * Parses a token, ignoring case and surrounding whitespace.
   *
   * @throws InvalidTokenException if it is malformed
   */
  public static JoinToken parse(String text) {
    String token = text.strip().toLowerCase(Locale.ROOT);
    if (token.isEmpty()) {
      throw new InvalidTokenException("the join token is empty" + REMEDY);
    }
    String[] parts = token.split("\\.", -1);
    if (parts.length != 3) {
      throw new InvalidTokenException(
          "a join token has three parts with dots between them, this one has "
              + parts.length
              + REMEDY);
    }
    return new JoinToken(parts[0], parts[1], parts[2]);
  }

  /** Returns the text form, which contains the secret. */
  public String format() {
    return id + "." + secret + "." + caFingerprint;
  }

  /** The hash that the registry stores instead of the secret. */
  public byte[] secretHash() {
    return TokenSecrets.hash(secret);
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return "JoinToken[" + id + "]";
  }

  private static void check(
      String what, String part, int characters, String alphabet, String alphabetName) {
    if (part.length() != characters) {
      throw new InvalidTokenException(
          "the join token's "
              + what
              + " should have "
              + characters
              + " characters, it has "
              + part.length()
              + REMEDY);
    }
    if (!part.chars().allMatch(c -> alphabet.indexOf(c) >= 0)) {
      throw new InvalidTokenException(
          "the join token's " + what + " has characters other than " + alphabetName + REMEDY);
    }
  }

  private static String randomText(int characters, SecureRandom random) {
    StringBuilder text = new StringBuilder(characters);
    for (int i = 0; i < characters; i++) {
      text.append(BASE32.charAt(random.nextInt(BASE32.length())));
    }
    return text.toString();
  }
}
