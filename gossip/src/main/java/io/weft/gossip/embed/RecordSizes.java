package io.weft.gossip.embed;

import io.weft.gossip.core.OwnerQuota;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the size of local records and labels, to enforce the quota and decide if links are needed.
 */
final class RecordSizes {
  /** Size per entry in the list of live versions sent to a peer that missed deletions. */
  private static final int VERSION_BYTES = 5;

  private final int datagramBytes;
  private final Map<String, Integer> sizes = new TreeMap<>();
  private int total;

  /** Takes the space for records in one datagram. */
  RecordSizes(int datagramBytes) {
    this.datagramBytes = datagramBytes;
  }

  /**
   * Sets a record's size; 0 deletes it.
   *
   * @throws IllegalArgumentException if the quota would be exceeded; nothing changes
   */
  void setSize(String key, int bytes) {
    int after = total + bytes - sizes.getOrDefault(key, 0);
    if (after > OwnerQuota.MAX_BYTES) {
      throw new IllegalArgumentException(
          "with '%s' this member's labels and records would have %d bytes; at most %d: remove or shorten some"
              .formatted(key, after, OwnerQuota.MAX_BYTES));
    }
    total = after;
    sizes.put(key, bytes);
    sizes.remove(key, 0);
  }

  /** Whether any record plus the version list exceeds a datagram. */
  boolean needLinks() {
    int left = datagramBytes - VERSION_BYTES * sizes.size();
    return sizes.values().stream().anyMatch(bytes -> bytes > left);
  }
}
