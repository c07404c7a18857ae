package io.weft.simulator.fleet;

import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredRouting;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.ip.IpPort;
import io.weft.vxlan.ip.IpPrefix;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A kernel's policy, service and route tables. They outlive the agent, but not a power loss. */
final class FeatureTables {
  private final FilterModel filter = new FilterModel();
  private final Map<Integer, Map<IpPrefix, InetAddress>> inheritedHops = new TreeMap<>();
  private List<DesiredNetwork> networks = List.of();
  private List<ServiceNetwork> services = List.of();

  void agentStarted() {
    filter.agentStarted();
    networks.forEach(
        n ->
            inheritedHops
                .computeIfAbsent(n.vni(), _ -> new TreeMap<>())
                .putAll(n.routing().nextHops()));
  }

  /**
   * As in {@code EndpointRoutes}, an inherited route stays until it is planned or all have
   * reported.
   */
  void route(DesiredState desired) {
    networks = desired.networks();
    services = desired.services().orElse(services);
    if (desired.settled().byDefault()) {
      inheritedHops.clear();
    }
    inheritedHops.forEach((vni, hops) -> hops.keySet().removeAll(routing(vni).nextHops().keySet()));
  }

  FilterModel filter() {
    return filter;
  }

  @Nullable DesiredGateway gateway(int vni) {
    return routing(vni).gateway();
  }

  @Nullable InetAddress nextHop(int vni, IpPrefix subnet) {
    InetAddress planned = routing(vni).nextHops().get(subnet);
    return planned != null ? planned : inheritedHops.getOrDefault(vni, Map.of()).get(subnet);
  }

  private DesiredRouting routing(int vni) {
    return networks.stream()
        .filter(n -> n.vni() == vni)
        .map(DesiredNetwork::routing)
        .findFirst()
        .orElse(DesiredRouting.NONE);
  }

  /** Where a local client's connections to a virtual address are translated to. */
  List<IpPort> slots(int vni, InetAddress client, IpPort virtual) {
    for (ServiceNetwork network : services) {
      if (network.vni() == vni && network.clients().containsKey(client)) {
        for (Frontend frontend : network.frontends()) {
          if (frontend.address().equals(virtual)) {
            return frontend.slots();
          }
        }
      }
    }
    return List.of();
  }
}
