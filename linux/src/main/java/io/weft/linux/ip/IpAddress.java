package io.weft.linux.ip;

import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;

/**
 * An IPv4 or IPv6 address that supports arithmetic. IPv4 sorts before IPv6.
 *
 * @param bits 32 for IPv4, 128 for IPv6
 * @param value the address as an unsigned number
 */
public record IpAddress(int bits, BigInteger value) implements Comparable<IpAddress> {
  public static final int IPV4_BITS = 32;

  public static final int IPV6_BITS = 128;

  public IpAddress {
    if (bits != IPV4_BITS && bits != IPV6_BITS) {
      throw new InvalidAddressException("an address has 32 or 128 bits, not " + bits);
    }
    if (value.signum() < 0 || value.bitLength() > bits) {
      throw new InvalidAddressException("not a " + bits + "-bit address: " + value);
    }
  }

  /** Reads a literal such as {@code 10.32.0.1} or {@code fd00::1}; names are never looked up. */
  public static IpAddress parse(String text) {
    InetAddress address;
    try {
      address = InetAddress.ofLiteral(text);
    } catch (IllegalArgumentException e) {
      throw notAnAddress(text);
    }
    // The JDK accepts 10.1 and ::ffff:10.0.0.1 as 10.0.0.1, but these are probably typos.
    if (address instanceof Inet4Address && !address.getHostAddress().equals(text)) {
      throw notAnAddress(text);
    }
    return of(address);
  }

  private static InvalidAddressException notAnAddress(String text) {
    return new InvalidAddressException(
        "'" + text + "' is not an IP address; use a form such as 10.32.0.1 or fd00::1");
  }

  public static IpAddress of(InetAddress address) {
    return ofBytes(address.getAddress());
  }

  /** From 4 or 16 bytes in network order. */
  public static IpAddress ofBytes(byte[] bytes) {
    return new IpAddress(bytes.length * 8, new BigInteger(1, bytes));
  }

  /** 4 or 16 bytes in network order. */
  public byte[] toBytes() {
    byte[] bytes = new byte[bits / 8];
    byte[] magnitude = value.toByteArray();
    int count = Math.min(magnitude.length, bytes.length);
    System.arraycopy(magnitude, magnitude.length - count, bytes, bytes.length - count, count);
    return bytes;
  }

  public InetAddress toInetAddress() {
    try {
      return InetAddress.getByAddress(toBytes());
    } catch (UnknownHostException e) {
      throw new AssertionError("invalid address length", e);
    }
  }

  public boolean isIpv6() {
    return bits == IPV6_BITS;
  }

  /** Adds an offset to this address, or throws if the result is outside the address space. */
  public IpAddress plus(BigInteger count) {
    return new IpAddress(bits, value.add(count));
  }

  public IpAddress plus(long count) {
    return plus(BigInteger.valueOf(count));
  }

  @Override
  public int compareTo(IpAddress other) {
    int order = Integer.compare(bits, other.bits);
    return order != 0 ? order : value.compareTo(other.value);
  }

  @Override
  public String toString() {
    String text = toInetAddress().getHostAddress();
    // RFC 5952: the first longest run of two or more zero groups becomes "::".
    for (int groups = 8; isIpv6() && groups >= 2; groups--) {
      int run = (":" + text + ":").indexOf(":0".repeat(groups) + ":");
      if (run >= 0) {
        return text.substring(0, Math.max(0, run - 1))
            + "::"
            + text.substring(Math.min(text.length(), run + 2 * groups));
      }
    }
    return text;
  }
}
