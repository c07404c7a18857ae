package io.weft.security.tunnel;

import java.util.Arrays;

/**
 * The keys of a one-way ESP security association (SA), for AES-GCM (RFC 4106).
 *
 * @param spi chosen by the receiver; at least 256 (RFC 4303, section 2.1)
 * @param key32 32 bytes
 * @param salt4 4 bytes
 * @param processors number of per-CPU SAs that both ends derive from this one
 */
@SuppressWarnings("ArrayRecordComponent") // copied in and out, and compared by content below
public record SaKeys(int spi, byte[] key32, byte[] salt4, int processors) {
  /** Maximum number of per-CPU SAs. Their SPIs follow the base SPI. */
  public static final int MAX_PROCESSORS = 64;

  public static final int KEY_BYTES = 32;

  public static final int SALT_BYTES = 4;

  /** Lower SPIs are reserved (RFC 4303, section 2.1). */
  public static final int MIN_SPI = 256;

  /**
   * Copies and validates the keys.
   *
   * @throws IllegalArgumentException if a length or the SPI is invalid
   */
  public SaKeys {
    if (key32.length != KEY_BYTES || salt4.length != SALT_BYTES || spi < MIN_SPI) {
      throw new IllegalArgumentException(
          "an SA needs an SPI of at least 256, a 32-byte key and a 4-byte salt; got SPI "
              + spi
              + ", "
              + key32.length
              + " and "
              + salt4.length);
    }
    key32 = key32.clone();
    salt4 = salt4.clone();
  }

  @Override
  public byte[] key32() {
    return key32.clone();
  }

  @Override
  public byte[] salt4() {
    return salt4.clone();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SaKeys that
        && spi == that.spi
        && processors == that.processors
        && Arrays.equals(key32, that.key32)
        && Arrays.equals(salt4, that.salt4);
  }

  @Override
  public int hashCode() {
    return spi;
  }

  /** Omits the keys. */
  @Override
  public String toString() {
    return "SaKeys[spi " + spi + "]";
  }
}
