package io.weft.node.underlay;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.config.HostNetwork;
import io.weft.node.control.CoreClient;
import io.weft.node.control.Gateways;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.GatewayRole;
import java.util.List;

/** Hands an advertised subnet to another host while this host's link to it is down. */
record AdvertisedLinkTask(CoreClient core) implements HostTask {
  @Override
  public List<Problem> run(Snapshot state) {
    for (LocalEndpoint endpoint : state.endpoints()) {
      GatewayRole role = endpoint.record().gateway();
      if (role == null || role.routes().isEmpty()) {
        continue;
      }
      List<IpPrefix> working = HostNetwork.workingRoutes();
      if (!role.reaching(working).equals(role)) {
        new Gateways(core)
            .change(core.network(endpoint.networkName()), now -> now.reaching(working));
      }
    }
    return List.of();
  }
}
