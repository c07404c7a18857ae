package io.weft.vxlan.xfrm;

import io.weft.linux.ip.IpPrefix;

/**
 * One of Weft's XFRM policies, matching UDP to the VXLAN port.
 *
 * @param mark the packet mark bits that it also requires
 */
public record Policy(
    Direction direction, IpPrefix source, IpPrefix destination, int udpPort, Rule rule, int mark) {

  public Policy(
      Direction direction, IpPrefix source, IpPrefix destination, int udpPort, Rule rule) {
    this(direction, source, destination, udpPort, rule, 0);
  }

  Policy withMark(int bits) {
    return new Policy(direction, source, destination, udpPort, rule, bits);
  }

  String describe() {
    return "the policy for what %s, from %s to %s"
        .formatted(
            switch (direction) {
              case IN -> "arrives";
              case OUT -> "is sent";
            },
            source,
            destination);
  }

  /** The action for matching packets. */
  public sealed interface Rule {}

  /** Drops packets. Has lower priority than {@link Protect}. */
  public record Block() implements Rule {}

  /**
   * Requires ESP between the policy's two addresses.
   *
   * @param spi the outbound SA; 0 for any of Weft's
   */
  public record Protect(int spi) implements Rule {}

  /** A copy with another rule. The kernel identifies a policy by all fields except the rule. */
  public Policy withRule(Rule other) {
    return new Policy(direction, source, destination, udpPort, other, mark);
  }
}
