package io.weft.vxlan.desired;

/**
 * The IP versions for which Weft writes an endpoint's NAT and forwarding rules. For the others, the
 * operator has told the container engine to write none: the host's own rules decide on outbound
 * traffic, and a proxy serves published ports, so that the INPUT chain applies.
 */
public record NatFamilies(boolean ipv4, boolean ipv6) {
  public static final NatFamilies ALL = new NatFamilies(true, true);

  public boolean has(boolean isIpv6) {
    return isIpv6 ? ipv6 : ipv4;
  }
}
