package io.weft.vxlan.desired;

/**
 * Forwards the ESP packets of another pair of hosts unmodified.
 *
 * @param from the previous hop; its UDP port is ignored, since a NAT may change it
 * @param spi the negotiated SPI
 */
public record RelayEntry(TunnelPath.Hop from, int spi, TunnelPath.Hop to) {}
