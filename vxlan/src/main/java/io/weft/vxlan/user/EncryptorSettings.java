package io.weft.vxlan.user;

import java.net.InetAddress;

/**
 * What an encryptor is opened with.
 *
 * @param local the host's underlay address, which is also the VTEP's
 * @param espPort UDP port of the socket
 * @param vxlanPort UDP port of the VXLAN devices; nothing else is let through
 */
public record EncryptorSettings(InetAddress local, int espPort, int vxlanPort, Tuning tuning) {}
