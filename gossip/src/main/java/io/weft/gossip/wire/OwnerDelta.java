package io.weft.gossip.wire;

import com.google.protobuf.ByteString;
import io.weft.security.identity.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An owner's current changes after {@code base}, in version order and possibly truncated. The owner
 * signs each change; the other fields are unsigned.
 *
 * @param base the version that the receiver must already hold
 * @param head the sender's highest version
 * @param gcVersion the sender may have collected tombstones up to this version
 * @param sweep for a receiver behind {@code gcVersion}; otherwise null
 * @param ownerKey the owner's public key; present exactly when {@code base} is 0
 */
public record OwnerDelta(
    NodeId owner,
    long generation,
    long base,
    long head,
    long gcVersion,
    @Nullable Sweep sweep,
    List<RecordItem> records,
    @Nullable ByteString ownerKey) {

  public OwnerDelta {
    records = List.copyOf(records);
  }

  /** The version reached by applying this delta. Only signed changes advance it. */
  public long upTo() {
    return records.isEmpty() ? base : records.getLast().version();
  }

  /** Returns a copy with only the first {@code count} changes. */
  public OwnerDelta first(int count) {
    return new OwnerDelta(
        owner, generation, base, head, gcVersion, sweep, records.subList(0, count), ownerKey);
  }

  /** Whether the versions and key are consistent. */
  public boolean wellFormed() {
    long last = base;
    for (RecordItem item : records) {
      if (item.version() <= last) {
        return false;
      }
      last = item.version();
    }
    return generation >= 0
        && base >= 0
        && last <= head
        && gcVersion >= 0
        && gcVersion <= head
        && (base == 0) == (ownerKey != null);
  }
}
