package io.weft.gossip.core;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Labels as the owner record {@code @labels}: count, then each key and value as a 16-bit length and
 * UTF-8 bytes.
 */
final class Labels {
  static final String KEY = "@labels";

  private Labels() {}

  static byte[] encode(SortedMap<String, String> labels) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeShort(labels.size());
      for (Map.Entry<String, String> e : labels.entrySet()) {
        write(out, e.getKey());
        write(out, e.getValue());
      }
    } catch (IOException e) {
      throw new IllegalStateException("unexpected I/O error on an in-memory array", e);
    }
    return bytes.toByteArray();
  }

  private static void write(DataOutputStream out, String text) throws IOException {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    out.writeShort(bytes.length);
    out.write(bytes);
  }

  /** Truncates malformed input instead of throwing. */
  static SortedMap<String, String> decode(byte[] value) {
    TreeMap<String, String> labels = new TreeMap<>();
    ByteBuffer in = ByteBuffer.wrap(value);
    for (int left = Math.min(number(in), GossipInput.MAX_LABELS); left > 0; left--) {
      String key = text(in);
      String text = text(in);
      if (key == null || text == null) {
        break;
      }
      labels.put(key, text);
    }
    return labels;
  }

  /** Returns -1 at the end of input. */
  private static int number(ByteBuffer in) {
    return in.remaining() < Short.BYTES ? -1 : Short.toUnsignedInt(in.getShort());
  }

  private static @Nullable String text(ByteBuffer in) {
    int length = number(in);
    if (length < 0 || length > Math.min(GossipInput.MAX_LABEL_BYTES, in.remaining())) {
      return null;
    }
    byte[] bytes = new byte[length];
    in.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
