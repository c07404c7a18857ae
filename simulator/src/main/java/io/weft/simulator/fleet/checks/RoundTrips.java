package io.weft.simulator.fleet.checks;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.MacAddress;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.HostKernel;
import io.weft.simulator.fleet.model.PacketWalk;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.LinkState;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/** Traces a request from a container to an address, and the response. Policy is not applied. */
final class RoundTrips {
  private final Containers containers;
  private final PacketWalk walk;

  RoundTrips(Fleet fleet, Containers containers) {
    this.containers = containers;
    walk = new PacketWalk(fleet);
  }

  /** The container that responds at an address. */
  Optional<Container> responder(Container from, IpAddress ip) {
    return receiver(from, ip).filter(to -> delivers(to, from));
  }

  boolean delivers(Container from, Container to) {
    return receiver(from, to.ip).filter(to::equals).isPresent();
  }

  private Optional<Container> receiver(Container from, IpAddress ip) {
    for (Container local : containers.on(from.host)) {
      if (local.vni == from.vni && local.ip.equals(ip)) {
        return Optional.of(local).filter(to -> isBridged(from) && isBridged(to));
      }
    }
    return send(from, ip).flatMap(there -> containers.byId(there.endpointId()));
  }

  /** The host whose gateway responds at an address. */
  Optional<FleetHost> router(Container from, IpAddress ip) {
    if (hasGateway(from.host, from.vni, ip)) {
      return Optional.of(from.host);
    }
    return send(from, ip)
        .map(there -> there.packet().to())
        .filter(host -> hasGateway(host, from.vni, ip) && returns(host, from));
  }

  private boolean returns(FleetHost router, Container client) {
    List<InetAddress> vteps =
        router
            .kernel()
            .forwarding()
            .vteps(DeviceNames.vxlan(client.vni), HostKernel.mac(client.port));
    vteps.forEach(router::frameSent);
    return vteps.stream()
        .anyMatch(vtep -> walk.probe(router, vtep, DesiredNetwork.MIN_MTU) == client.host);
  }

  private static boolean hasGateway(FleetHost host, int vni, IpAddress ip) {
    DesiredGateway gateway = host.kernel().gateway(vni);
    return gateway != null && gateway.addresses().getFirst().ip().equals(ip);
  }

  private Optional<PacketWalk.Delivered> send(Container from, IpAddress ip) {
    InetAddress address = ip.toInetAddress();
    MacAddress mac =
        from.host.kernel().forwarding().neighbour(DeviceNames.vxlan(from.vni), address);
    return mac != null
            && walk.walk(from.host, from.port, address, mac) instanceof PacketWalk.Delivered there
        ? Optional.of(there)
        : Optional.empty();
  }

  static boolean isBridged(Container container) {
    LinkState link = container.host.kernel().link(DeviceNames.port(container.id()));
    return link.up() && DeviceNames.bridge(container.vni).equals(link.master());
  }
}
