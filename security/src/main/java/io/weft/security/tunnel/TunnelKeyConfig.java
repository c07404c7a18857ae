package io.weft.security.tunnel;

/**
 * Rekey limits and key exchange timeouts.
 *
 * @param rekeyPackets packets sent before a rekey
 * @param rekeyBytes bytes sent before a rekey
 * @param rekeyMillis maximum key age, reduced by up to 10% of jitter
 * @param retryMillis initial retransmission delay; doubles each time
 * @param maxRetryMillis maximum retransmission delay
 * @param offerGraceMillis how long the higher ID waits for the peer's offer on a new link
 * @param answerPatienceMillis how long an answer may stay unconfirmed before this host starts its
 *     own exchange
 * @param drainMillis how long a replaced inbound SA still accepts packets in flight
 * @param processors number of per-CPU SAs to offer (RFC 9611); the smaller side's count applies
 */
public record TunnelKeyConfig(
    long rekeyPackets,
    long rekeyBytes,
    long rekeyMillis,
    long retryMillis,
    long maxRetryMillis,
    long offerGraceMillis,
    long answerPatienceMillis,
    long drainMillis,
    int processors) {

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if one is out of range, or the maximum delay is below the
   *     initial one
   */
  public TunnelKeyConfig {
    positive("rekeyPackets", rekeyPackets);
    positive("rekeyBytes", rekeyBytes);
    positive("rekeyMillis", rekeyMillis);
    positive("retryMillis", retryMillis);
    positive("offerGraceMillis", offerGraceMillis);
    positive("answerPatienceMillis", answerPatienceMillis);
    positive("drainMillis", drainMillis);
    if (processors < 0 || processors > SaKeys.MAX_PROCESSORS) {
      throw new IllegalArgumentException("processors must be 0 to 64, it is " + processors);
    }
    if (maxRetryMillis < retryMillis) {
      throw new IllegalArgumentException(
          "maxRetryMillis (" + maxRetryMillis + ") is below retryMillis (" + retryMillis + ")");
    }
  }

  /**
   * Rekeys after an hour, 2^30 packets or 2^40 bytes: well within AES-GCM's limits with a counter
   * nonce and 64-bit sequence numbers (RFC 4106, RFC 4303).
   */
  public static TunnelKeyConfig defaults() {
    return forProcessors(0);
  }

  /** The defaults, with this many per-CPU SAs. */
  public static TunnelKeyConfig forProcessors(int processors) {
    return new TunnelKeyConfig(
        1L << 30, 1L << 40, 3_600_000, 1_000, 30_000, 500, 20_000, 10_000, processors);
  }

  private static void positive(String name, long value) {
    if (value <= 0) {
      throw new IllegalArgumentException(name + " must be positive, it is " + value);
    }
  }
}
