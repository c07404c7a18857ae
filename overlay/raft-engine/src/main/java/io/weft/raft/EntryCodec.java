package io.weft.raft;

import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;

/**
 * Serializes log entries and configurations. Replaces Atomix's Kryo namespace, so that stored bytes
 * never reach Kryo or reflection.
 */
public abstract class EntryCodec {
  public abstract byte[] serialize(Object object);

  /**
   * Decodes one object.
   *
   * @throws IllegalArgumentException if the bytes are malformed
   */
  public abstract Object decode(byte[] bytes);

  /**
   * Writes the object at the buffer's position.
   *
   * @throws BufferOverflowException when it does not fit; the journal then opens a new segment
   */
  public final void serialize(Object object, ByteBuffer buffer) {
    buffer.put(serialize(object));
  }

  /** Reads an object from exactly these bytes; called by rewritten Atomix code. */
  public final Object deserialize(byte[] bytes) {
    return decode(bytes);
  }

  /** Reads an object from what remains in the buffer; called by rewritten Atomix code. */
  public final Object deserialize(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return decode(bytes);
  }
}
