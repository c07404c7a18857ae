package io.weft.security.tunnel;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A key exchange message, sent over an authenticated link.
 *
 * <p>The big-endian header has the version (1 byte), kind (1), exchange instance (8) and number
 * (8). Offer and answer add the sender's new inbound SPI (4), its current outbound SPI or 0 (4),
 * and its share. Ready adds the accepted answer's SPI (4). Kinds 5 and 6 are offer and answer with
 * a CPU count (1) before the share.
 */
sealed interface TunnelMessage {
  /** The size limit of a message. Longer messages are dropped unread. */
  int MAX_BYTES = 4096;

  byte VERSION = 3;

  /**
   * Identifies an exchange.
   *
   * @param instance random for each run of the offerer
   * @param number the offerer's sequence number
   */
  record ExchangeId(long instance, long number) {}

  ExchangeId exchange();

  /**
   * The offerer's share and new inbound SPI, which is usable only after {@link Ready}.
   *
   * @param sendsOn the sender's current outbound SPI; 0 for none
   * @param processors see {@link TunnelKeyConfig#processors}
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Offer(ExchangeId exchange, int spi, int sendsOn, int processors, byte[] share)
      implements TunnelMessage {}

  /**
   * The answerer's share and new inbound SPI, which is already installed.
   *
   * @param sendsOn as in an offer
   * @param processors the negotiated count; at most the offered one
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Answer(ExchangeId exchange, int spi, int sendsOn, int processors, byte[] share)
      implements TunnelMessage {}

  /**
   * The offerer has installed its inbound SA and sends on the new outbound one.
   *
   * @param spi identifies the answer, since a peer that lost its state can answer one offer twice
   */
  record Ready(ExchangeId exchange, int spi) implements TunnelMessage {}

  /** The answerer also sends on the new SA. */
  record Done(ExchangeId exchange) implements TunnelMessage {}

  default byte[] encode() {
    return switch (this) {
      case Offer offer ->
          encode(1, offer.exchange, offer.spi, offer.sendsOn, offer.processors, offer.share);
      case Answer answer ->
          encode(2, answer.exchange, answer.spi, answer.sendsOn, answer.processors, answer.share);
      case Ready ready -> head(3, ready.exchange, Integer.BYTES).putInt(ready.spi).array();
      case Done done -> head(4, done.exchange, 0).array();
    };
  }

  /** Returns empty for malformed input. */
  static Optional<TunnelMessage> decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (bytes.length < HEAD_BYTES || bytes.length > MAX_BYTES || in.get() != VERSION) {
      return Optional.empty();
    }
    int kind = in.get();
    ExchangeId exchange = new ExchangeId(in.getLong(), in.getLong());
    if (kind == 3) {
      return in.remaining() == Integer.BYTES
          ? Optional.of(new Ready(exchange, in.getInt()))
          : Optional.empty();
    }
    if (kind == 4) {
      return in.hasRemaining() ? Optional.empty() : Optional.of(new Done(exchange));
    }
    boolean counted = kind == 5 || kind == 6;
    if ((kind != 1 && kind != 2 && !counted)
        || in.remaining() < 2 * Integer.BYTES + (counted ? 1 : 0)) {
      return Optional.empty();
    }
    int spi = in.getInt();
    int sendsOn = in.getInt();
    int processors = counted ? Byte.toUnsignedInt(in.get()) : 0;
    if (spi < SaKeys.MIN_SPI || (sendsOn != 0 && sendsOn < SaKeys.MIN_SPI)) {
      return Optional.empty();
    }
    byte[] share = new byte[in.remaining()];
    in.get(share);
    return Optional.of(
        kind == 1 || kind == 5
            ? new Offer(exchange, spi, sendsOn, processors, share)
            : new Answer(exchange, spi, sendsOn, processors, share));
  }

  int HEAD_BYTES = 2 + 2 * Long.BYTES;

  private static byte[] encode(
      int kind, ExchangeId exchange, int spi, int sendsOn, int processors, byte[] share) {
    byte[] count = processors == 0 ? new byte[0] : new byte[] {(byte) processors};
    return head(kind + 4 * count.length, exchange, 2 * Integer.BYTES + count.length + share.length)
        .putInt(spi)
        .putInt(sendsOn)
        .put(count)
        .put(share)
        .array();
  }

  private static ByteBuffer head(int kind, ExchangeId exchange, int more) {
    return ByteBuffer.allocate(HEAD_BYTES + more)
        .put(VERSION)
        .put((byte) kind)
        .putLong(exchange.instance)
        .putLong(exchange.number);
  }
}
