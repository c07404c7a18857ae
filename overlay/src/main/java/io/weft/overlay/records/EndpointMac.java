package io.weft.overlay.records;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.MacAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * The MAC address of an endpoint. It derives from the IP address, so ARP caches stay valid when the
 * address changes owner.
 */
public final class EndpointMac {
  private static final int LOCALLY_ADMINISTERED = 0x02;
  private static final int GROUP = 0x01;

  private EndpointMac() {}

  /** The MAC of the endpoint whose first address is this. */
  public static MacAddress of(String networkId, IpAddress ip) {
    return of(networkId + " " + ip);
  }

  /** A locally administered unicast address (IEEE 802, section 8.2). */
  public static MacAddress of(String key) {
    byte[] hash;
    try {
      hash =
          MessageDigest.getInstance("SHA-256")
              .digest(("weft endpoint mac " + key).getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
    byte[] octets = Arrays.copyOf(hash, MacAddress.BYTES);
    octets[0] = (byte) ((octets[0] | LOCALLY_ADMINISTERED) & ~GROUP);
    return MacAddress.of(octets);
  }
}
