package io.weft.overlay.records;

import io.weft.gossip.core.OwnerQuota;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Running totals of the bytes that a host's endpoints take. */
public final class GossipUsage {
  /** The key of a label set, with its tag and length. */
  private static final int REFERENCE_BYTES = LabelSets.KEY_BYTES + 2;

  private final Map<SortedMap<String, String>, Integer> users = new LinkedHashMap<>();
  private int inlineBytes;
  private int sharedBytes;

  /** Counts one record in place of another; null stands for none. */
  public void replace(@Nullable EndpointRecord before, @Nullable EndpointRecord after) {
    if (!Objects.equals(before, after)) {
      count(before, -1);
      count(after, 1);
    }
  }

  /** The total with each label set counted once, as gossip carries it. */
  public int gossipBytes() {
    return sharedBytes;
  }

  /** The total with each endpoint's labels counted again. */
  public int storedBytes() {
    return inlineBytes;
  }

  private void count(@Nullable EndpointRecord endpoint, int sign) {
    if (endpoint == null) {
      return;
    }
    int own =
        endpoint.key().length()
            + OwnerQuota.RECORD_BYTES
            + RecordCodec.withoutLabels(endpoint).build().getSerializedSize();
    int labels = LabelSets.encode(endpoint.labels()).length;
    inlineBytes += sign * (own + labels);
    sharedBytes += sign * (own + (labels == 0 ? 0 : REFERENCE_BYTES));
    int now = users.merge(endpoint.labels(), sign, Integer::sum);
    boolean firstOrLast = now == Math.max(sign, 0);
    if (firstOrLast && labels > 0) {
      sharedBytes += sign * (LabelSets.KEY_BYTES + OwnerQuota.RECORD_BYTES + labels);
    }
    users.remove(endpoint.labels(), 0);
  }
}
