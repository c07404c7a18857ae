package io.weft.simulator.fleet.model;

import io.weft.linux.ip.IpPort;
import io.weft.vxlan.desired.Bandwidth;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredRouting;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.testing.ModelKernel;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A kernel's policy, service and route tables. They outlive the agent, but not a power loss. */
public final class FeatureTables {
  private final ModelKernel kernel;
  private final FilterModel filter;
  private List<DesiredNetwork> networks = List.of();

  FeatureTables(ModelKernel kernel) {
    this.kernel = kernel;
    filter = new FilterModel(kernel);
  }

  void agentStarted() {
    filter.agentStarted();
  }

  void route(DesiredState desired) {
    networks = desired.networks();
  }

  public FilterModel filter() {
    return filter;
  }

  @Nullable DesiredGateway gateway(int vni) {
    return routing(vni).gateway();
  }

  private DesiredRouting routing(int vni) {
    return networks.stream()
        .filter(n -> n.vni() == vni)
        .map(DesiredNetwork::routing)
        .findFirst()
        .orElse(DesiredRouting.NONE);
  }

  /** An endpoint's limits in the last applied plan. */
  public Bandwidth bandwidth(int vni, String endpointId) {
    return networks.stream()
        .filter(n -> n.vni() == vni)
        .flatMap(n -> Stream.ofNullable(n.portsByDevice().get(DeviceNames.port(endpointId))))
        .map(LocalPort::bandwidth)
        .findFirst()
        .orElse(Bandwidth.UNLIMITED);
  }

  /** Where a local client's connections to a virtual address are translated to. */
  public List<List<IpPort>> slots(int vni, InetAddress client, IpPort virtual) {
    return ServiceLookup.slots(kernel, vni, client, virtual);
  }
}
