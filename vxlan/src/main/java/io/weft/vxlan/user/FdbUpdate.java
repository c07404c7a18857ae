package io.weft.vxlan.user;

import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;

/**
 * Changes to one network's forwarding entries.
 *
 * @param vxlanIndex the VXLAN device's interface index; 0 if the network is gone
 * @param replace whether all other entries go; required if the device has changed
 * @param peers the peer behind each changed MAC; empty removes the entry
 */
public record FdbUpdate(
    int vni, int vxlanIndex, boolean replace, Map<MacAddress, Optional<InetAddress>> peers) {}
