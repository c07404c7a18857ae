package io.weft.raft.store;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A state machine snapshot.
 *
 * @param index the last included index
 * @param term that entry's term; 0 if the sender omitted it
 * @param state in the engine's encoding
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record StateSnapshot(long index, long term, byte[] state) {
  private static final int HEADER_BYTES = 2 * Long.BYTES;

  byte[] encode() {
    return ByteBuffer.allocate(HEADER_BYTES + state.length)
        .putLong(index)
        .putLong(term)
        .put(state)
        .array();
  }

  static StateSnapshot decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new StateSnapshot(
        in.getLong(), in.getLong(), Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length));
  }
}
