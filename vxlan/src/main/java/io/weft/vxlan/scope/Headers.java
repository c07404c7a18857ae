package io.weft.vxlan.scope;

/** The fields that both filters check. Offsets count from the VXLAN header. */
final class Headers {
  static final int VNI = 4;
  static final int SOURCE_MAC = 14;
  static final int ETHER_TYPE = 20;
  static final int PAYLOAD = 22;

  static final int IPV4_SOURCE = PAYLOAD + 12;

  static final int ARP_LENGTHS = PAYLOAD + 4;
  static final int ARP_SENDER_MAC = PAYLOAD + 8;
  static final int ARP_SENDER = PAYLOAD + 14;

  static final int IPV6_LENGTH = PAYLOAD + 4;
  static final int IPV6_NEXT = PAYLOAD + 6;
  static final int IPV6_HOPS = PAYLOAD + 7;
  static final int IPV6_SOURCE = PAYLOAD + 8;
  static final int ICMP_TYPE = PAYLOAD + 40;
  static final int ND_TARGET = ICMP_TYPE + 8;

  static final int IPV4 = 0x0800;
  static final int ARP = 0x0806;
  static final int IPV6 = 0x86dd;
  static final int PROBE = 0x88b5;

  static final int ETHERNET_AND_IPV4_LENGTHS = 0x0604;

  /** Receivers ignore neighbour discovery with any other hop limit (RFC 4861, section 3.1). */
  static final int ND_HOPS = 255;

  // The extension headers that could hide neighbour discovery.
  static final int HOP_BY_HOP = 0;
  static final int ROUTING = 43;
  static final int FRAGMENT = 44;
  static final int AUTHENTICATION = 51;
  static final int DESTINATION_OPTIONS = 60;

  static final int ICMPV6 = 58;
  static final int ROUTER_SOLICITATION = 133;
  static final int ROUTER_ADVERTISEMENT = 134;
  static final int NEIGHBOUR_SOLICITATION = 135;
  static final int NEIGHBOUR_ADVERTISEMENT = 136;
  static final int REDIRECT = 137;

  static final int ROUTER_MESSAGE_BYTES = 8;
  static final int NEIGHBOUR_MESSAGE_BYTES = 24;

  /** A link-layer address option: type, length and MAC. */
  static final int OPTION_BYTES = 8;

  static final int OPTION_MAC = 2;

  private Headers() {}
}
