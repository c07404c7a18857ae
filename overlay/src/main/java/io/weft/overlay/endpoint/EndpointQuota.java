package io.weft.overlay.endpoint;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GossipUsage;
import io.weft.overlay.records.LabelLimits;
import io.weft.overlay.records.RecordCodec;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.request.Refusal;
import org.jspecify.annotations.Nullable;

/** Enforces the limits on the number and the gossip size of this host's endpoints. */
final class EndpointQuota {
  /**
   * The limit on the stored size of all endpoints. The state file repeats the labels that gossip
   * shares, and must stay readable.
   */
  private static final int MAX_STORED_BYTES = 8 << 20;

  private final GossipUsage usage = new GossipUsage();
  private int count;

  void replace(@Nullable EndpointRecord before, @Nullable EndpointRecord after) {
    usage.replace(before, after);
    count += (after == null ? 0 : 1) - (before == null ? 0 : 1);
  }

  /** Why there is no room for another endpoint, or null. */
  @Nullable Refusal checkCount() {
    return count < RecordLimits.MAX_ENDPOINTS
        ? null
        : new Refusal(
            Refusal.Kind.REFUSED,
            "this host has reached the limit of %d endpoints; detach some, or use another host"
                .formatted(RecordLimits.MAX_ENDPOINTS));
  }

  /** Why there is no room for a new or changed record, or null. */
  @Nullable Refusal checkSize(@Nullable EndpointRecord before, EndpointRecord after) {
    LabelLimits limits = LabelLimits.LARGE;
    int recordBytes = RecordCodec.encode(after).length;
    if (recordBytes > limits.recordBytes() || !limits.allows(after.labels())) {
      return new Refusal(
          Refusal.Kind.INVALID,
          "an endpoint has at most %d labels, %d characters in a key, %d in a value and %d bytes in all; give it shorter or fewer labels"
              .formatted(
                  limits.count(),
                  RecordLimits.MAX_TEXT,
                  limits.valueChars(),
                  limits.recordBytes()));
    }

    usage.replace(before, after);
    int bytes = usage.gossipBytes();
    int storedBytes = usage.storedBytes();
    usage.replace(after, before);
    boolean large = recordBytes > LabelLimits.BASIC.recordBytes();
    if (large && storedBytes > Math.max(MAX_STORED_BYTES, usage.storedBytes())) {
      return new Refusal(
          Refusal.Kind.REFUSED,
          "the labels of this host's endpoints would exceed %d bytes; shorten them, or use another host"
              .formatted(MAX_STORED_BYTES));
    }
    int limit = RecordLimits.MAX_ENDPOINTS_BYTES;
    if (large && bytes > usage.gossipBytes()) {
      limit -= limit / 4; // a few large records must not keep other containers from starting
    }
    if (bytes <= limit) {
      return null;
    }
    return new Refusal(
        Refusal.Kind.REFUSED,
        "with this one the %d endpoints of this host would take %d bytes of gossip, at most %d: detach some, or give them shorter names and fewer labels"
            .formatted(before == null ? count + 1 : count, bytes, limit));
  }
}
