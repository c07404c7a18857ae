package io.weft.overlay.agent.replication;

import com.google.protobuf.ByteString;
import io.weft.collect.BoundedMap;
import io.weft.overlay.agent.proto.StateSnapshot;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Splits a snapshot that exceeds the message size into parts, and reassembles them. The receiver
 * requests each part, so that no queue holds more than one.
 */
final class SnapshotParts {
  /** Bytes of one part. */
  static final int PART_BYTES = 1 << 20;

  /** The largest accepted snapshot in bytes, which equals the limit for loading one from disk. */
  static final int MAX_STATE_BYTES = 64 << 20;

  /** The number of snapshots retained for peers that may still fetch their parts. */
  static final int MAX_KEPT = 2;

  private SnapshotParts() {}

  /** Retains the snapshots that peers are fetching, by index. The oldest is evicted first. */
  static final class Sender {
    private final Map<Long, Kept> kept = BoundedMap.inInsertionOrder(MAX_KEPT);

    private record Kept(ByteString bytes, ByteString proof) {}

    /**
     * The first part of a snapshot, or all of it.
     *
     * @param proof the CA's signature, which each part carries; empty where none is needed
     */
    StateSnapshot first(long index, byte[] state, byte[] proof) {
      Kept given = new Kept(ByteString.copyFrom(state), ByteString.copyFrom(proof));
      if (given.bytes.size() <= PART_BYTES) {
        return StateSnapshot.newBuilder()
            .setIndex(index)
            .setState(given.bytes)
            .setProof(given.proof)
            .build();
      }
      Kept now = kept.merge(index, given, (old, same) -> old.proof.isEmpty() ? same : old);
      return part(index, now, 0);
    }

    /** The part at this offset; empty if the snapshot was evicted or ends earlier. */
    Optional<StateSnapshot> further(long index, long offset) {
      Kept state = kept.get(index);
      return state == null || offset <= 0 || offset >= state.bytes.size()
          ? Optional.empty()
          : Optional.of(part(index, state, Math.toIntExact(offset)));
    }

    private static StateSnapshot part(long index, Kept state, int offset) {
      ByteString bytes = state.bytes;
      return StateSnapshot.newBuilder()
          .setIndex(index)
          .setState(bytes.substring(offset, Math.min(bytes.size(), offset + PART_BYTES)))
          .setOffset(offset)
          .setTotalBytes(bytes.size())
          .setProof(state.proof)
          .build();
    }
  }

  /** Reassembles a snapshot. An out-of-order part is dropped and requested again. */
  static final class Receiver {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private long index;
    private long totalBytes;

    /** Whether a snapshot is partly received. */
    boolean isUnderWay() {
      return totalBytes > 0;
    }

    /** The log index of the snapshot being received. */
    long index() {
      return index;
    }

    /** Where the next part begins. */
    long offset() {
      return bytes.size();
    }

    /** Discards the partial snapshot, because its sender is gone. */
    void reset() {
      bytes.reset();
      index = 0;
      totalBytes = 0;
    }

    /**
     * Adds a part, and returns the snapshot once it is complete. The first part of another snapshot
     * discards the current one.
     */
    byte @Nullable [] take(StateSnapshot part) {
      if (part.getOffset() == 0 && part.getIndex() != index) {
        reset();
        index = part.getIndex();
        totalBytes = part.getTotalBytes();
      }
      boolean follows =
          part.getIndex() == index
              && part.getOffset() == bytes.size()
              && part.getTotalBytes() == totalBytes
              && totalBytes <= MAX_STATE_BYTES
              && !part.getState().isEmpty()
              && bytes.size() + (long) part.getState().size() <= totalBytes;
      if (!follows) {
        if (bytes.size() == 0) {
          reset();
        }
        return null;
      }
      bytes.writeBytes(part.getState().toByteArray());
      if (bytes.size() < totalBytes) {
        return null;
      }
      byte[] whole = bytes.toByteArray();
      reset();
      return whole;
    }
  }
}
