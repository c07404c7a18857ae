package io.weft.gossip.core;

import java.nio.charset.StandardCharsets;
import java.util.SortedMap;

/**
 * How much one member may say of itself, as every other member keeps all of it. Whoever takes
 * records from users adds them up by these weights, and refuses what is too much.
 */
public final class OwnerQuota {
  /** The most bytes of one member's labels and records together. */
  public static final int MAX_BYTES = 65_536;

  /** What a record counts beside its key and value, so that their number has a bound too. */
  public static final int RECORD_BYTES = 4;

  private OwnerQuota() {}

  /** How many bytes a record counts. */
  public static int bytes(String key, byte[] value) {
    return key.getBytes(StandardCharsets.UTF_8).length + value.length + RECORD_BYTES;
  }

  /** How many bytes a member's labels count. */
  public static int bytes(SortedMap<String, String> labels) {
    return bytes(Labels.KEY, Labels.encode(labels));
  }
}
