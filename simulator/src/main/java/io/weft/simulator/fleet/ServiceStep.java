package io.weft.simulator.fleet;

import org.jspecify.annotations.Nullable;

/**
 * Something that the user's service sent, received or logged.
 *
 * @param host where it happened; 0 for the script
 * @param from the sender of a message that arrived; otherwise 0
 * @param kind such as {@code request} or {@code log}
 * @param name of the request, query or event
 * @param detail precedes the payload, if there is one
 */
public record ServiceStep(
    long atNanos,
    int host,
    int from,
    String kind,
    String name,
    String detail,
    @Nullable Payload payload) {

  public ServiceStep(long atNanos, int host, int from, String kind, String name, String detail) {
    this(atNanos, host, from, kind, name, detail, null);
  }

  /** The test's function that makes payloads readable; null stands for the raw payload. */
  public interface Decoder {
    @Nullable Object decode(String kind, String name, byte[] payload) throws Exception;
  }

  /** A copy of a message's bytes. */
  public static final class Payload {
    private final byte[] bytes;

    public Payload(byte[] bytes) {
      this.bytes = bytes.clone();
    }

    public byte[] bytes() {
      return bytes.clone();
    }

    public int size() {
      return bytes.length;
    }
  }
}
