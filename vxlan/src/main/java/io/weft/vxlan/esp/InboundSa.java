package io.weft.vxlan.esp;

import io.weft.linux.ffi.NativeBuffer;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An inbound security association and its replay window. One thread decrypts; any may read the
 * counters.
 */
public final class InboundSa {
  private static final int MIN_BYTES = Esp.HEADER_BYTES + Esp.ALIGNMENT_BYTES + Esp.ICV_BYTES;

  private final int spi;
  private final Aead aead;
  private final NativeBuffer nonce;
  private final NativeBuffer aad;
  private final ReplayWindow window;
  private final AtomicLong packets = new AtomicLong();
  private int payloadBytes;

  /** An SA that has received nothing yet; {@code salt4} as with {@link OutboundSa}. */
  public InboundSa(int spi, byte[] salt4, Aead aead) {
    this(spi, salt4, aead, new ReplayWindow());
  }

  /** Resumes a previously used key with its replay window. */
  public InboundSa(int spi, byte[] salt4, Aead aead, ReplayWindow window) {
    this.window = window;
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

  public int spi() {
    return spi;
  }

  /** Packets accepted. */
  public long packets() {
    return packets.get();
  }

  /** The highest authenticated sequence number. Call only from the decrypting thread. */
  public long highest() {
    return window.highest();
  }

  /** The payload length of the last accepted packet. */
  public int payloadBytes() {
    return payloadBytes;
  }

  /**
   * Decrypts a packet with this SA's SPI. Up to {@code length} output bytes may be overwritten, and
   * are valid only after {@link EspVerdict#ACCEPTED}.
   *
   * @param at offset of the SPI in {@code from}
   * @param length from the SPI through the ICV
   * @param toAt the payload's offset in {@code to}; for in-place use, {@code at} plus {@link
   *     Esp#HEADER_BYTES}
   */
  public EspVerdict open(NativeBuffer from, int at, int length, NativeBuffer to, int toAt) {
    if (length < MIN_BYTES || length % Esp.ALIGNMENT_BYTES != 0) {
      return EspVerdict.MALFORMED;
    }
    long number = window.infer(from.u32(at + Esp.SPI_BYTES));
    if (!window.fresh(number)) {
      return EspVerdict.REPLAYED;
    }
    nonce.put64(Esp.SALT_BYTES, from.u64(at + 8));
    aad.put64(4, number);
    int body = length - Esp.HEADER_BYTES - Esp.ICV_BYTES;
    if (!aead.open(nonce, aad, from, at + Esp.HEADER_BYTES, body, to, toAt)) {
      return EspVerdict.NOT_AUTHENTIC;
    }
    // After authentication, so that a forgery cannot move the window (RFC 4303, section 3.4.3).
    if (!window.accept(number)) {
      return EspVerdict.REPLAYED;
    }
    int nextHeader = to.u8(toAt + body - 1);
    int pad = to.u8(toAt + body - 2);
    int payload = body - Esp.TRAILER_BYTES - pad;
    if (payload < 0 || !hasValidPadding(to, toAt + payload, pad)) {
      return EspVerdict.BAD_PADDING;
    }
    if (nextHeader == Esp.NEXT_HEADER_NONE) {
      return EspVerdict.DUMMY;
    }
    if (nextHeader != Esp.NEXT_HEADER_UDP) {
      return EspVerdict.BAD_NEXT_HEADER;
    }
    payloadBytes = payload;
    packets.setOpaque(packets.getPlain() + 1);
    return EspVerdict.ACCEPTED;
  }

  private static boolean hasValidPadding(NativeBuffer buffer, int at, int pad) {
    int i = 0;
    while (i + Long.BYTES <= pad && buffer.host64(at + i) == Esp.PADDING.host64(i)) {
      i += Long.BYTES;
    }
    for (; i < pad; i++) {
      if (buffer.u8(at + i) != i + 1) {
        return false;
      }
    }
    return true;
  }
}
