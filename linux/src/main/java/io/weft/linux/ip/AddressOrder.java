package io.weft.linux.ip;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Comparator;

/**
 * Total order of IP addresses: IPv4 before IPv6, then by octets, so that plans are reproducible.
 */
public final class AddressOrder {

  public static final Comparator<InetAddress> BY_OCTETS = AddressOrder::compare;

  private AddressOrder() {}

  private static int compare(InetAddress a, InetAddress b) {
    if (a instanceof Inet4Address && b instanceof Inet4Address) {
      // An IPv4 address hashes to itself, and getAddress() allocates.
      return Integer.compareUnsigned(a.hashCode(), b.hashCode());
    }
    byte[] first = a.getAddress();
    byte[] second = b.getAddress();
    return first.length != second.length
        ? Integer.compare(first.length, second.length)
        : Arrays.compareUnsigned(first, second);
  }
}
