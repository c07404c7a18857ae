package io.weft.overlay.agent.replication;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.networks.SubnetPool;
import java.net.InetAddress;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Detects subnets that contain a host's underlay address. Such a network would capture the traffic
 * between hosts, including its own tunnels.
 */
public final class HostAddresses {
  private HostAddresses() {}

  /** The network whose subnet holds a host's address. */
  public static Optional<Network> networkAround(InetAddress host, Collection<Network> networks) {
    IpAddress address = IpAddress.of(host);
    return networks.stream()
        .filter(network -> {
          IpPrefix subnet6 = network.subnet6();
          return network.subnet().contains(address)
              || (subnet6 != null && subnet6.contains(address));
        })
        .findFirst();
  }

  /** A copy of the request that also avoids the hosts' underlay addresses. */
  public static CreateNetwork avoid(CreateNetwork request, Collection<InetAddress> hosts) {
    TreeSet<IpPrefix> avoided = new TreeSet<>(request.avoid());
    for (InetAddress host : hosts) {
      IpAddress address = IpAddress.of(host);
      IpPrefix subnet = request.subnet();
      IpPrefix subnet6 = request.subnet6();
      boolean named =
          (subnet != null && subnet.contains(address))
              || (subnet6 != null && subnet6.contains(address));
      if (named) {
        // One is enough to refuse it, and so the request stays small.
        return request.avoiding(List.of(IpPrefix.around(address, address.bits())));
      }
      if (subnet == null) {
        avoided.addAll(SubnetPool.coarsen(List.of(IpPrefix.host(host))));
      }
    }
    return request.avoiding(List.copyOf(avoided));
  }
}
