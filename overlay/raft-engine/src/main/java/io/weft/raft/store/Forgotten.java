package io.weft.raft.store;

import java.nio.ByteBuffer;

/**
 * The end of a log that this server discarded. It may have acknowledged those entries, so it must
 * not vote for a candidate with less (Raft paper, section 5.4.1).
 *
 * @param index the last index; 0 for none
 * @param term that entry's term
 */
public record Forgotten(long index, long term) {
  public static final Forgotten NOTHING = new Forgotten(0, 0);

  /** Whether a log with this end is less up to date. */
  public boolean isLackedBy(long lastIndex, long lastTerm) {
    return lastTerm < term || (lastTerm == term && lastIndex < index);
  }

  /** Returns the more up to date of the two. */
  Forgotten and(Forgotten other) {
    return isLackedBy(other.index, other.term) ? this : other;
  }

  byte[] encode() {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(term).array();
  }

  static Forgotten decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new Forgotten(in.getLong(), in.getLong());
  }
}
