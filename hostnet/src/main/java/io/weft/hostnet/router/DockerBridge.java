package io.weft.hostnet.router;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The host's side of docker_gwbridge, with its routable addresses. */
record DockerBridge(int index, MacAddress mac, int mtu, List<IpPrefix> addresses) {
  /**
   * Reads the bridge. Listing addresses is slow on a full host, so those of {@code known} are kept
   * if it is the same device.
   */
  static @Nullable DockerBridge read(Kernel host, @Nullable DockerBridge known) {
    LinkState link = host.link(DeviceNames.DOCKER_BRIDGE).orElse(null);
    if (link == null || link.mac() == null) {
      return null;
    }
    List<IpPrefix> addresses =
        known != null && known.index == link.index() && !known.addresses.isEmpty()
            ? known.addresses
            : host.addresses().stream()
                .filter(own -> own.device().equals(link.name()))
                .map(InterfaceAddress::prefix)
                .filter(own -> !own.isIpv6() || !own.address().isLinkLocalAddress())
                .toList();
    return new DockerBridge(link.index(), link.mac(), link.mtu(), addresses);
  }

  /**
   * The host's address in the subnet of a container's address; empty if no container can have that
   * address.
   */
  Optional<IpPrefix> gatewayOf(InetAddress outer) {
    return addresses.stream()
        .filter(own -> own.contains(IpAddress.of(outer)) && !own.address().equals(outer))
        .findFirst();
  }

  Optional<InetAddress> gateway(boolean ipv6) {
    return addresses.stream()
        .filter(own -> own.isIpv6() == ipv6)
        .map(IpPrefix::address)
        .findFirst();
  }
}
