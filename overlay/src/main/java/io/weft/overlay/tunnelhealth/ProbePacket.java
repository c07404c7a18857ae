package io.weft.overlay.tunnelhealth;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A path probe or its response: a kind (1 octet), a number (8), in a response the received length
 * (2), then zero padding up to the probed size. Only a probe's recipient knows its number, so no
 * one else can forge the response.
 */
public record ProbePacket(boolean answer, long number, int length) {
  /** Length of an answer. */
  static final int ANSWER_BYTES = 16;

  private static final byte PROBE = 1;
  private static final byte ANSWER = 2;
  private static final int LENGTH_AT = 1 + Long.BYTES;

  public static byte[] probe(long number, int bytes) {
    return ByteBuffer.allocate(bytes).put(PROBE).putLong(number).array();
  }

  static byte[] answerTo(ProbePacket to) {
    return ByteBuffer.allocate(ANSWER_BYTES)
        .put(ANSWER)
        .putLong(to.number())
        .putShort((short) to.length())
        .array();
  }

  /** Parses a probe or a response, and returns null for anything else. */
  public static @Nullable ProbePacket read(byte[] bytes) {
    if (bytes.length < ANSWER_BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    byte kind = in.get();
    long number = in.getLong();
    return switch (kind) {
      case PROBE -> new ProbePacket(false, number, bytes.length);
      case ANSWER -> new ProbePacket(true, number, Short.toUnsignedInt(in.getShort(LENGTH_AT)));
      default -> null;
    };
  }
}
