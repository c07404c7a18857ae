package io.weft.vxlan.xfrm;

/** The ports of an SA's ESP-in-UDP packets (RFC 3948). */
public record UdpEncapsulation(int sourcePort, int destinationPort) {}
