package io.weft.linux.ip;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;

/**
 * An Ethernet address (IEEE 802, 48 bits).
 *
 * @param bits the address in the low 48 bits, first octet on the wire highest
 */
public record MacAddress(long bits) implements Comparable<MacAddress> {

  public static final int BYTES = 6;

  /** The default (flood) entry in a VXLAN forwarding database. */
  public static final MacAddress ZERO = new MacAddress(0);

  private static final HexFormat COLONS = HexFormat.ofDelimiter(":");

  public MacAddress {
    if (bits >>> 48 != 0) {
      throw new IllegalArgumentException(
          "a MAC address has 48 bits, not " + Long.toHexString(bits));
    }
  }

  public static MacAddress of(byte[] octets) {
    if (octets.length != BYTES) {
      throw new IllegalArgumentException("a MAC address has 6 octets, not " + octets.length);
    }
    long bits = 0;
    for (byte octet : octets) {
      bits = bits << 8 | (octet & 0xff);
    }
    return new MacAddress(bits);
  }

  /**
   * Parses {@code 02:00:5e:10:00:01}.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static MacAddress parse(String text) {
    try {
      return of(COLONS.parseHex(text));
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a MAC address: use six octets like 02:00:5e:10:00:01", wrong);
    }
  }

  /** The six octets in wire order. */
  public byte[] octets() {
    byte[] octets = new byte[BYTES];
    for (int i = 0; i < BYTES; i++) {
      octets[i] = (byte) (bits >>> (8 * (BYTES - 1 - i)));
    }
    return octets;
  }

  /** The IPv6 link-local address that Linux derives from this MAC (modified EUI-64, RFC 4291). */
  public InetAddress linkLocal() {
    long id = ((bits >>> 24) << 40 | 0xfffeL << 24 | (bits & 0xff_ffff)) ^ (1L << 57);
    try {
      return InetAddress.getByAddress(
          ByteBuffer.allocate(16).putLong(0xfe80L << 48).putLong(id).array());
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public int compareTo(MacAddress other) {
    return Long.compare(bits, other.bits);
  }

  @Override
  public String toString() {
    return COLONS.formatHex(octets());
  }

  /** A random unicast, locally administered address. */
  public static MacAddress random() {
    byte[] mac = new byte[BYTES];
    ThreadLocalRandom.current().nextBytes(mac);
    mac[0] = (byte) 0xfe;
    return of(mac);
  }
}
