package io.weft.chaos.cluster;

import java.net.Inet4Address;
import java.nio.ByteBuffer;

/**
 * The networks that a run may create and remove.
 *
 * @param prefix of their names
 * @param range an IPv4 CIDR, /16 or larger, that contains their subnets
 */
public record Sandbox(String prefix, String range) {
  /** The sandbox of a cluster that the run has made: every network is its own. */
  public static final Sandbox ALL = new Sandbox("", "172.16.0.0/12");

  private static final int SUBNET_BITS = 8;

  /** Whether a network of this name belongs to the run. */
  public boolean owns(String network) {
    return network.startsWith(prefix);
  }

  /** A network name with the sandbox's prefix. */
  public String name(String rest) {
    return prefix + rest;
  }

  /** One of the range's 256 equal subnets, as a CIDR. The index wraps around. */
  public String subnet(int index) {
    String[] parts = range.split("/", 2);
    int length = Integer.parseInt(parts[1]) + SUBNET_BITS;
    int first = ByteBuffer.wrap(Inet4Address.ofLiteral(parts[0]).getAddress()).getInt();
    int at = first + (index % (1 << SUBNET_BITS) << (Integer.SIZE - length));
    return "%d.%d.%d.0/%d".formatted(at >>> 24, at >> 16 & 0xff, at >> 8 & 0xff, length);
  }
}
