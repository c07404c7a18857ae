package io.weft.linux.ip;

import java.math.BigInteger;
import java.net.InetAddress;

/**
 * An address and a prefix length in CIDR notation: a subnet ({@code 10.32.0.0/16}) or an interface
 * address ({@code 10.32.0.5/16}).
 */
public record IpPrefix(IpAddress ip, int length) implements Comparable<IpPrefix> {
  public IpPrefix {
    if (length < 0 || length > ip.bits()) {
      throw new InvalidAddressException(
          "prefix length " + length + " of " + ip + " is not within 0 to " + ip.bits());
    }
  }

  public IpPrefix(InetAddress address, int length) {
    this(IpAddress.of(address), length);
  }

  /** The prefix that contains only this address. */
  public static IpPrefix host(InetAddress address) {
    return new IpPrefix(address, address.getAddress().length * 8);
  }

  /** Like the constructor, but rejects host bits. */
  public static IpPrefix subnet(IpAddress base, int length) {
    return new IpPrefix(base, length).requireSubnet();
  }

  /** Like {@link #parse}, but rejects host bits. */
  public static IpPrefix parseSubnet(String text) {
    return parse(text).requireSubnet();
  }

  /** Parses a subnet, or a single address. */
  public static IpPrefix parseSubnetOrHost(String text) {
    return text.contains("/") ? parseSubnet(text) : host(IpAddress.parse(text).toInetAddress());
  }

  private IpPrefix requireSubnet() {
    if (hasHostBits()) {
      throw new InvalidAddressException(
          this + " has host bits set; did you mean " + around(ip, length) + "?");
    }
    return this;
  }

  private boolean hasHostBits() {
    return ip.value().signum() != 0 && ip.value().getLowestSetBit() < ip.bits() - length;
  }

  /** The subnet's first address. */
  public IpAddress base() {
    return hasHostBits() ? new IpAddress(ip.bits(), firstOf(ip, length)) : ip;
  }

  /** {@link #ip} for system calls. */
  public InetAddress address() {
    return ip.toInetAddress();
  }

  /** Parses {@code 10.32.0.5/16} or {@code fd00:1::/64}. */
  public static IpPrefix parse(String text) {
    int slash = text.indexOf('/');
    if (slash < 0) {
      throw new InvalidAddressException(
          "'" + text + "' is not a subnet: the prefix length is missing, as in 10.32.0.0/16");
    }
    IpAddress address = IpAddress.parse(text.substring(0, slash));
    String digits = text.substring(slash + 1);
    if (!digits.matches("[0-9]{1,3}")) {
      throw new InvalidAddressException(
          "'%s' is not a subnet: the prefix length must be a number from 0 to %d"
              .formatted(text, address.bits()));
    }
    return new IpPrefix(address, Integer.parseInt(digits));
  }

  /** The subnet of this length that contains the address. */
  public static IpPrefix around(IpAddress address, int length) {
    return new IpPrefix(new IpAddress(address.bits(), firstOf(address, length)), length);
  }

  private static BigInteger firstOf(IpAddress address, int length) {
    int free = Math.max(0, address.bits() - length);
    return address.value().shiftRight(free).shiftLeft(free);
  }

  public boolean isIpv6() {
    return ip.isIpv6();
  }

  /** The number of addresses. */
  public BigInteger size() {
    return BigInteger.ONE.shiftLeft(ip.bits() - length);
  }

  /** The prefix's last address; for an IPv4 subnet, the broadcast address. */
  public IpAddress last() {
    return base().plus(size().subtract(BigInteger.ONE));
  }

  public boolean contains(IpAddress address) {
    return address.bits() == ip.bits() && firstOf(address, length).equals(base().value());
  }

  public boolean contains(IpPrefix other) {
    return other.length >= length && contains(other.ip);
  }

  public boolean overlaps(IpPrefix other) {
    return contains(other) || other.contains(this);
  }

  /** How many blocks of this length fit inside. */
  public BigInteger blockCount(int blockLength) {
    return BigInteger.ONE.shiftLeft(blockLength - length);
  }

  /** Returns a sub-block by its zero-based index. */
  public IpPrefix block(int blockLength, BigInteger number) {
    if (blockLength < length || number.compareTo(blockCount(blockLength)) >= 0) {
      throw new InvalidAddressException(
          "no block " + number + " of /" + blockLength + " in " + this);
    }
    return new IpPrefix(base().plus(number.shiftLeft(ip.bits() - blockLength)), blockLength);
  }

  @Override
  public int compareTo(IpPrefix other) {
    int order = ip.compareTo(other.ip);
    return order != 0 ? order : Integer.compare(length, other.length);
  }

  @Override
  public String toString() {
    return ip + "/" + length;
  }
}
