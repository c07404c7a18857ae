package io.weft.simulator.fleet.checks;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.HostKernel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The ground truth about endpoints, from the clients' requests and the kernels' interfaces. */
public final class Containers {
  private record Address(int vni, IpAddress ip) {}

  private final Fleet fleet;
  private final FrameWays ways;
  private final Map<String, AttachOrder> ordered = new LinkedHashMap<>();
  private final Map<String, Container> byId = new LinkedHashMap<>();
  private final Map<Address, List<Container>> byAddress = new LinkedHashMap<>();

  Containers(Fleet fleet, FrameWays ways) {
    this.fleet = fleet;
    this.ways = ways;
  }

  public void ordered(AttachOrder order) {
    ordered.put(order.id(), order);
  }

  void confirmed(String id) {
    byId(id).ifPresent(container -> container.confirmed = true);
  }

  void kernelChanged(FleetHost host) {
    for (HostKernel.Port port : host.kernel().ports().values()) {
      AttachOrder order = ordered.remove(port.endpointId());
      if (order != null) {
        List<Container> owners =
            byAddress.computeIfAbsent(
                new Address(port.order().vni(), port.order().addresses().getFirst().ip()),
                _ -> new ArrayList<>());
        if (!owners.isEmpty() && !owners.getLast().order.labels().equals(order.labels())) {
          fleet.findings().mark("address-relabelled");
        }
        owners.add(new Container(host, port, order, owners));
        byId.put(order.id(), owners.getLast());
      }
    }
  }

  int ownerCount(int vni, IpAddress ip) {
    return byAddress.getOrDefault(new Address(vni, ip), List.of()).size();
  }

  Optional<Container> byId(String id) {
    return Optional.ofNullable(byId.get(id));
  }

  /** The containers that have an interface on the host, oldest first. */
  List<Container> on(FleetHost host) {
    List<Container> found = new ArrayList<>();
    host.kernel().ports().keySet().forEach(id -> byId(id).ifPresent(found::add));
    return found;
  }

  List<Container> wired() {
    List<Container> found = new ArrayList<>();
    fleet.hosts().forEach(host -> found.addAll(on(host)));
    return found;
  }

  /** Whether it is attached, and neither a client nor an operator has taken it away. */
  boolean isLive(Container container) {
    return container.confirmed && ways.isThere(container.host, container.port);
  }
}
