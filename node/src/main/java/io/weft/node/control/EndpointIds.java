package io.weft.node.control;

import java.security.SecureRandom;
import java.util.HexFormat;

/** Generates endpoint IDs. */
public final class EndpointIds {
  private static final int BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private EndpointIds() {}

  public static String next() {
    byte[] id = new byte[BYTES];
    RANDOM.nextBytes(id);
    return HexFormat.of().formatHex(id);
  }
}
