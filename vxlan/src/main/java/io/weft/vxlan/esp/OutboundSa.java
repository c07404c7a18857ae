package io.weft.vxlan.esp;

import io.weft.linux.ffi.NativeBuffer;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An outbound security association. A key must have one counter for its whole lifetime, so that
 * nonces never repeat (INV-SEC-2). One thread encrypts; any may read the counters.
 */
public final class OutboundSa {
  /**
   * The last usable sequence number, far below GCM's limit for deterministic IVs (NIST SP 800-38D,
   * section 8.3). Keys rotate long before.
   */
  private static final long LAST_SEQUENCE = 1L << 48;

  private final int spi;
  private final Aead aead;
  private final NativeBuffer nonce;
  private final NativeBuffer aad;
  private final AtomicLong sequence;

  /**
   * An SA that has sent nothing yet.
   *
   * @param salt4 the 4 bytes of the nonce that are not on the wire
   */
  public OutboundSa(int spi, byte[] salt4, Aead aead) {
    this(spi, salt4, aead, new AtomicLong());
  }

  /**
   * Resumes a previously used key.
   *
   * @param sequence the last number sent, or 0; all users of the key must share this object
   */
  public OutboundSa(int spi, byte[] salt4, Aead aead, AtomicLong sequence) {
    this.sequence = sequence;
    if (salt4.length != Esp.SALT_BYTES) {
      throw new IllegalArgumentException("the salt has 4 bytes, not " + salt4.length);
    }
    this.spi = spi;
    this.aead = aead;
    nonce = new NativeBuffer(Esp.NONCE_BYTES);
    aad = new NativeBuffer(Esp.AAD_BYTES);
    nonce.put(0, salt4);
    aad.put32(0, spi);
  }

  /** The last sequence number sent, which is also the packet count. */
  public long sequence() {
    return sequence.get();
  }

  /**
   * Encrypts a payload into an ESP packet. The payload needs {@link Esp#BEHIND_BYTES} of tailroom,
   * which are overwritten and restored.
   *
   * @param payloadAt offset of the UDP header in {@code from}
   * @param packetAt output offset in {@code to}; must not overlap the input
   * @return the ESP packet's length
   * @throws IllegalStateException if the sequence numbers are exhausted
   */
  public int seal(
      NativeBuffer from, int payloadAt, int payloadBytes, NativeBuffer to, int packetAt) {
    return seal(from, payloadAt, payloadBytes, 0, to, packetAt);
  }

  /**
   * Encrypts with extra padding, a multiple of four. That needs more tailroom, which is not
   * restored.
   */
  public int seal(
      NativeBuffer from,
      int payloadAt,
      int payloadBytes,
      int extraPadBytes,
      NativeBuffer to,
      int packetAt) {
    long number = sequence.incrementAndGet();
    if (number > LAST_SEQUENCE) {
      throw new IllegalStateException("the sequence numbers of this SA are exhausted");
    }
    to.put32(packetAt, spi);
    to.put32(packetAt + 4, (int) number);
    // The 64-bit sequence number is the IV, so it never repeats (RFC 4106, section 3.1).
    to.put64(packetAt + 8, number);
    nonce.put64(Esp.SALT_BYTES, number);
    aad.put64(4, number);

    int pad = Esp.padBytes(payloadBytes) + extraPadBytes;
    int tail = payloadAt + payloadBytes;
    long behind = from.u64(tail);
    writeTrailer(from, tail, pad);
    int body = payloadBytes + pad + Esp.TRAILER_BYTES;
    aead.seal(nonce, aad, from, payloadAt, body, to, packetAt + Esp.HEADER_BYTES);
    from.put64(tail, behind);
    return Esp.HEADER_BYTES + body + Esp.ICV_BYTES;
  }

  /** Padding 1, 2, 3 as far as needed, its length, the next header (RFC 4303, section 2.4). */
  private static void writeTrailer(NativeBuffer buffer, int at, int pad) {
    if (pad > 0) {
      buffer.put(at, Esp.PADDING, 0, pad);
    }
    buffer.put8(at + pad, pad);
    buffer.put8(at + pad + 1, Esp.NEXT_HEADER_UDP);
  }
}
