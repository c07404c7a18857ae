package io.weft.node.resource.networks;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.config.HostNetwork;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.networks.SubnetPool;
import java.util.ArrayList;
import java.util.List;

/** Keeps an automatic subnet clear of the host's routes. */
final class SubnetChoice {

  private SubnetChoice() {}

  /** Completes a request that names no subnet. */
  static CreateNetwork complete(
      CreateNetwork request, RegistryView registry, List<IpPrefix> routes) {
    List<IpPrefix> used = registry.networks().stream().map(Network::subnet).toList();
    List<IpPrefix> avoided = new ArrayList<>(request.avoid());
    avoided.addAll(SubnetPool.coarsen(routes));
    IpPrefix subnet =
        new SubnetPool(used, registry.quarantinedSubnets(), avoided)
            .lowest(HostNetwork.automaticRanges(routes, used), request.hostBlockLength())
            .orElseThrow(() -> new ApiException(ErrorKind.REFUSED, SubnetPool.EXHAUSTED));
    // The registry's own choice cannot lose a race, and waits for the end of a recovery.
    SubnetPool.RANGES.stream().filter(range -> !range.contains(subnet)).forEach(avoided::add);
    return request.avoiding(avoided);
  }
}
