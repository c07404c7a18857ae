package io.weft.raft.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The current term and the vote cast in it.
 *
 * @param term 0 before the first
 * @param candidate null if no vote was cast
 */
public record Vote(long term, @Nullable String candidate) {
  public static final Vote NONE = new Vote(0, null);

  byte[] encode() {
    byte[] name = candidate == null ? new byte[0] : candidate.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(Long.BYTES + name.length).putLong(term).put(name).array();
  }

  static Vote decode(byte[] bytes) {
    String name = new String(bytes, Long.BYTES, bytes.length - Long.BYTES, StandardCharsets.UTF_8);
    return new Vote(ByteBuffer.wrap(bytes).getLong(), name.isEmpty() ? null : name);
  }
}
