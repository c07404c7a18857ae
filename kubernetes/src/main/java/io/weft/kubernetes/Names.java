package io.weft.kubernetes;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Derives Weft's names from Kubernetes names, which can be longer. */
final class Names {
  private static final int DIGITS = 16;

  private Names() {}

  /** The name itself, or else its start and a digest. */
  static String fit(String name, int maxLength) {
    return name.length() <= maxLength ? name : name.substring(0, maxLength - DIGITS) + digest(name);
  }

  static String digest(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
        .toString()
        .replace("-", "")
        .substring(0, DIGITS);
  }
}
