package io.weft.vxlan.kernel;

import io.weft.linux.ip.IpPrefix;

/**
 * An IP address of a device.
 *
 * @param device name of the device
 * @param prefix the address and the length of its network's prefix
 */
public record InterfaceAddress(String device, IpPrefix prefix) {}
