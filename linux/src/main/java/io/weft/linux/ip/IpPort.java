package io.weft.linux.ip;

import java.net.InetAddress;

/** An address and a TCP or UDP port. */
public record IpPort(InetAddress ip, int port) {}
