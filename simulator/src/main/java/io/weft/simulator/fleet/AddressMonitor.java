package io.weft.simulator.fleet;

import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.Storage;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.registry.Lease;
import io.weft.simulator.checker.Exemption;
import io.weft.vxlan.ip.IpAddress;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;

/** Whether all endpoints' addresses are leased, and each is used once. */
final class AddressMonitor {
  private record Address(String networkId, InetAddress ip) {
    @Override
    public String toString() {
      return networkId + " " + ip.getHostAddress();
    }
  }

  private record Holder(int host, String endpointId) {
    @Override
    public String toString() {
      return "host " + host + ", endpoint " + endpointId;
    }
  }

  private final Fleet fleet;
  private final RaftTruth truth;
  private boolean dirty;

  AddressMonitor(Fleet fleet, RaftTruth truth) {
    this.fleet = fleet;
    this.truth = truth;
  }

  /** A host's disk has other endpoints than before. */
  void changed() {
    dirty = true;
  }

  void look() {
    if (dirty) {
      check();
    }
  }

  /** INV-IPAM-1 and 2 over all hosts' disks: what is on them comes back with them. */
  void check() {
    dirty = false;
    Map<Address, Holder> holders = new LinkedHashMap<>();
    for (FleetHost host : fleet.hosts()) {
      if (host.hasLeft()) {
        continue;
      }
      boolean overruled =
          fleet.disruptions().everLost(host.number)
              && truth.isOverruled(host.identity(), known(host));
      for (LocalEndpoint endpoint : host.disk().local.endpoints()) {
        if (overruled) {
          fleet.findings().exempt(Exemption.HOST_REMOVED);
          checkHeeded(host, endpoint);
          continue;
        }
        for (InetAddress ip : endpoint.record().ips()) {
          Holder holder = new Holder(host.number, endpoint.record().id());
          Address key = new Address(endpoint.record().networkId(), ip);
          Holder other = holders.put(key, holder);
          if (other != null) {
            fleet
                .findings()
                .violated("INV-IPAM-1", null, key + " is held by " + other + " and " + holder);
          }
          checkLease(host, endpoint, ip);
        }
      }
    }
  }

  /** The last entry of the registry that a host knows, or will know when it starts. */
  private static long known(FleetHost host) {
    HostCore core = host.core();
    var saved = host.disk().registry;
    return core != null ? core.registryIndex() : saved == null ? 0 : saved.index();
  }

  /**
   * An operator said that this host will not come back, so others may have its addresses although
   * it uses them. It must give up what is not its own by what it knows itself, at once.
   */
  private void checkHeeded(FleetHost host, LocalEndpoint endpoint) {
    HostCore core = host.core();
    String network = endpoint.record().networkId();
    if (core == null || core.registry().networkById(network).isEmpty()) {
      return;
    }
    if (!core.controller(Storage.class).isWritable()
        && core.allocations().stream()
            .noneMatch(e -> e.record().id().equals(endpoint.record().id()))) {
      return; // given up, though the full disk still lists it
    }
    for (InetAddress ip : endpoint.record().ips()) {
      Lease lease = core.registry().leaseAt(network, IpAddress.of(ip)).orElse(null);
      if (lease == null || !lease.holder().equals(host.identity())) {
        fleet
            .findings()
            .violated(
                "INV-IPAM-1",
                host,
                ip.getHostAddress()
                    + " is in use although the host knows it may have been reassigned");
      }
    }
  }

  private void checkLease(FleetHost host, LocalEndpoint endpoint, InetAddress ip) {
    String network = endpoint.record().networkId();
    if (truth.view().networkById(network).isEmpty()) {
      return; // removed under it
    }
    Lease lease = truth.view().leaseAt(network, IpAddress.of(ip)).orElse(null);
    if (lease == null) {
      fleet
          .findings()
          .violated("INV-IPAM-2", host, ip.getHostAddress() + " is used without a committed lease");
    } else if (!lease.holder().equals(host.identity())) {
      fleet
          .findings()
          .violated(
              "INV-IPAM-2",
              host,
              ip.getHostAddress() + " is used, but the block is leased to " + lease.holder());
    }
  }
}
