package io.weft.simulator.fleet.checks;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.HostKernel;
import java.util.List;
import java.util.Map;

/** A wired endpoint, with the labels and options that its client requested. */
final class Container {
  final FleetHost host;
  final HostKernel.Port port;
  final AttachOrder order;
  final IpAddress ip;
  final int vni;
  final long attachedNanos;

  /** All containers that have ever had this address, including this one. */
  final List<Container> owners;

  /** Whether the agent has confirmed the attachment. */
  boolean confirmed;

  Container(FleetHost host, HostKernel.Port port, AttachOrder order, List<Container> owners) {
    this.host = host;
    this.port = port;
    this.order = order;
    this.owners = owners;
    ip = port.order().addresses().getFirst().ip();
    attachedNanos = host.world().nowNanos();
    vni = port.order().vni();
  }

  String id() {
    return order.id();
  }

  boolean has(Map<String, String> labels) {
    return order.labels().entrySet().containsAll(labels.entrySet());
  }

  @Override
  public String toString() {
    return "%s %s on host %d".formatted(ip, order.labels(), host.number);
  }
}
