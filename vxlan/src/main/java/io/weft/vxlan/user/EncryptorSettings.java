package io.weft.vxlan.user;

import java.net.InetAddress;

/**
 * An encryptor's settings.
 *
 * @param local the host's underlay and VTEP address
 * @param espPort the socket's UDP port
 * @param vxlanPort the VXLAN devices' UDP port; all other traffic is dropped
 */
public record EncryptorSettings(InetAddress local, int espPort, int vxlanPort, Tuning tuning) {}
