package io.weft.gossip.core;

import java.nio.charset.StandardCharsets;
import java.util.SortedMap;

/**
 * Limits a member's labels and records, which every other member stores. Code that accepts records
 * from users must enforce it.
 */
public final class OwnerQuota {
  /** Maximum combined size of one member's labels and records. */
  public static final int MAX_BYTES = 65_536;

  /** Overhead charged per record, which also bounds their number. */
  public static final int RECORD_BYTES = 4;

  private OwnerQuota() {}

  /** Returns the quota that a record uses. */
  public static int bytes(String key, byte[] value) {
    return key.getBytes(StandardCharsets.UTF_8).length + value.length + RECORD_BYTES;
  }

  /** Returns the quota that labels use. */
  public static int bytes(SortedMap<String, String> labels) {
    return bytes(Labels.KEY, Labels.encode(labels));
  }
}
