package io.weft.overlay.planner;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.Network;
import java.util.Optional;

/** A network that is present on this host; {@code known} is empty if the registry lacks it. */
record LocalNetwork(String id, int vni, Optional<Network> known) {

  boolean excludes(IpAddress ip) {
    if (known.isEmpty()) {
      // Link-local neighbours are derived from MACs, and must not be claimed.
      return ip.isIpv6() && ip.toInetAddress().isLinkLocalAddress();
    }
    IpPrefix subnet6 = known.get().subnet6();
    return !known.get().subnet().contains(ip) && (subnet6 == null || !subnet6.contains(ip));
  }
}
