package io.weft.node.control;

import io.weft.hostnet.gateway.HostAccess;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.Network;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Changes this host's gateways. Calls block, and throw {@link ApiException} when refused. */
public final class Gateways {
  private final CoreClient calls;

  public Gateways(CoreClient calls) {
    this.calls = calls;
  }

  /** Keeps a default gateway on the network even while this host has no container there. */
  public void pin(String network) {
    change(calls.network(network), GatewayRole::pin);
  }

  public Optional<EndpointRecord> of(Network network) {
    return calls
        .endpoints(core -> core.lifecycle().of(Owner.gateway(network.id())))
        .map(LocalEndpoint::record);
  }

  /** Creates the gateway if necessary. The change runs on the control thread. */
  public EndpointRecord change(Network network, UnaryOperator<GatewayRole> change) {
    if (of(network).isEmpty()) {
      checkHost(network);
    }
    return calls
        .<LocalEndpoint>await(reply ->
            new HostInput.EndpointStep(
                new EndpointRequest.SetGateway(EndpointIds.next(), network, change, reply)))
        .record();
  }

  /** Throws if this host cannot have a gateway on the network. */
  public static void checkHost(Network network) {
    if (network.subnet6() != null && !HostAccess.canRouteIpv6()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "routing IPv6 needs Linux 6.17, or net.ipv6.conf.all.forwarding=1 on the host");
    }
    checkOverlap(network);
  }

  /** Throws if a route to the network would hide a subnet of one of the host's interfaces. */
  public static void checkOverlap(Network network) {
    try (Kernel kernel = LinuxKernel.open()) {
      for (InterfaceAddress own : kernel.addresses()) {
        if (network.overlaps(own.prefix())
            && DeviceNames.vniOfExposed(own.device()).isEmpty()
            && DeviceNames.vniOfBridge(own.device()).isEmpty()) {
          throw new ApiException(
              ErrorKind.REFUSED,
              "network %s overlaps %s on the host's %s; remove that address, or use another subnet"
                  .formatted(network.name(), own.prefix(), own.device()));
        }
      }
    }
  }
}
