package io.weft.gossip.embed;

import io.weft.gossip.core.OwnerQuota;
import java.util.Map;
import java.util.TreeMap;

/** What this member's labels and records weigh: whether there is room, and whether datagrams do. */
final class OwnRecords {
  /** Whoever slept through deletions is sent a list of the versions that live: so much each. */
  private static final int VERSION_BYTES = 5;

  private final int fittingBytes;
  private final Map<String, Integer> weights = new TreeMap<>();
  private int total;

  /** Without any; a datagram has room for so many bytes of them. */
  OwnRecords(int fittingBytes) {
    this.fittingBytes = fittingBytes;
  }

  /**
   * A record counts so many bytes from now on; 0 when it is gone.
   *
   * @throws IllegalArgumentException with one line when there is no room, and nothing is changed
   */
  void weigh(String key, int bytes) {
    int after = total + bytes - weights.getOrDefault(key, 0);
    if (after > OwnerQuota.MAX_BYTES) {
      throw new IllegalArgumentException(
          "with '%s' this member's labels and records would have %d bytes; at most %d: remove or shorten some"
              .formatted(key, after, OwnerQuota.MAX_BYTES));
    }
    total = after;
    weights.put(key, bytes);
    weights.remove(key, 0);
  }

  /** Whether one of them, beside the list of all, fits no datagram. */
  boolean needLinks() {
    int left = fittingBytes - VERSION_BYTES * weights.size();
    return weights.values().stream().anyMatch(bytes -> bytes > left);
  }
}
