package io.weft.node.resource.discovery;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/** A bearer token for the admin port, which any local user can reach. Thread-safe. */
final class TokenFile {
  private static final int LENGTH = 64;

  private final Path file;
  private final String prefix;

  TokenFile(Path file, String prefix) {
    this.file = file;
    this.prefix = prefix;
  }

  /** Returns the token, and creates one if there is none. */
  synchronized String issue() {
    try {
      if (read().isEmpty()) {
        byte[] secret = new byte[LENGTH / 2];
        new SecureRandom().nextBytes(secret);
        String issued = prefix + HexFormat.of().formatHex(secret).substring(prefix.length());
        SecretFiles.write(file, issued.getBytes(StandardCharsets.US_ASCII));
      }
      return read().orElseThrow();
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  synchronized void revoke() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  boolean admits(String bearer) {
    return read()
        .filter(token ->
            MessageDigest.isEqual(
                token.getBytes(StandardCharsets.UTF_8), bearer.getBytes(StandardCharsets.UTF_8)))
        .isPresent();
  }

  private Optional<String> read() {
    try {
      return Files.exists(file)
          ? Optional.of(new String(SecretFiles.read(file), StandardCharsets.US_ASCII).strip())
              .filter(token -> token.length() == LENGTH)
          : Optional.empty();
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private ApiException unusable(IOException e) {
    return new ApiException(ErrorKind.REFUSED, "cannot use " + file + ": " + e.getMessage(), e);
  }
}
