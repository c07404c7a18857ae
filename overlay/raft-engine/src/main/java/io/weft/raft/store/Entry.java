package io.weft.raft.store;

import java.util.Arrays;

/** A log entry. Index and term start at 1, and the content is opaque. */
@SuppressWarnings("ArrayRecordComponent") // compared below
public record Entry(long index, long term, byte[] content) {
  @Override
  public boolean equals(Object other) {
    return other instanceof Entry e
        && index == e.index
        && term == e.term
        && Arrays.equals(content, e.content);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(index) + Arrays.hashCode(content);
  }

  @Override
  public String toString() {
    return "entry %d of term %d, %d bytes".formatted(index, term, content.length);
  }
}
