package io.weft.hostnet.gateway;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredRouting;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the host's ends of default routes and exposed networks up and addressed. */
public final class HostInterfaces implements Manager {
  public static final String NAME = "host-interfaces";

  private final Kernel host;
  private final HostAccess access;
  private final Map<String, List<IpPrefix>> addresses = new HashMap<>();

  /** The last state that needed no repair. */
  private @Nullable HostLinks intact;

  public HostInterfaces(Kernel host, HostAccess access) {
    this.host = host;
    this.access = access;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public boolean critical() {
    return false;
  }

  @Override
  public Degradation describe(ApplyFailure failure, String cause) {
    return Degradation.warn(
        "host-check-failed",
        "cannot repair the host's interface for " + cause,
        "attach or expose it again");
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    if (depth == ReconcileDepth.CHANGES
        || !access.inForce()
        || (depth == ReconcileDepth.DRIFT && access.links().equals(intact))) {
      return ApplyReport.UNCHANGED;
    }
    addresses.clear();
    host.addresses().forEach(own -> addressesOf(own.device()).add(own.prefix()));
    ApplyReport report = ApplyReport.UNCHANGED;
    for (DesiredNetwork network : desired.networks()) {
      for (FilterNetwork endpoints : desired.policy().networks()) {
        if (endpoints.vni() == network.vni()) {
          report = report.and(reconcile(endpoints, network.routing()));
        }
      }
    }
    intact = report.equals(ApplyReport.UNCHANGED) ? access.links() : null;
    return report;
  }

  private ApplyReport reconcile(FilterNetwork network, DesiredRouting routing) {
    Map<String, LinkState> links = host.snapshot().links();
    LinkState exposed = links.get(DeviceNames.exposed(network.vni()));
    ApplyReport report = ApplyReport.UNCHANGED;
    for (FilterNetwork.Port port : network.ports().values()) {
      LinkState gateway = links.get(DeviceNames.gateway(port.port().endpointId()));
      try {
        if (gateway != null) {
          report = report.and(restore(gateway, ofGateway(gateway, port, routing.ipv6())));
        } else if (exposed != null && port.port().mac().equals(exposed.mac())) {
          report = report.and(restore(exposed, ofEndpoint(network, port, routing)));
        }
      } catch (KernelException | LibcException e) {
        String cause = "endpoint " + port.port().endpointId() + ": " + e.getMessage();
        report = report.and(List.of(new ApplyFailure(null, cause)));
      }
    }
    return report;
  }

  private static List<IpPrefix> ofEndpoint(
      FilterNetwork network, FilterNetwork.Port port, DesiredRouting routing) {
    List<IpPrefix> own = new ArrayList<>();
    network
        .addresses()
        .forEach((ip, owner) -> {
          if (port.port().endpointId().equals(owner.localId())) {
            routing.subnets().stream()
                .filter(subnet -> subnet.contains(IpAddress.of(ip)))
                .forEach(subnet -> own.add(new IpPrefix(ip, subnet.length())));
          }
        });
    return own;
  }

  /**
   * Recovers the host's addresses on a gateway link from either end, since they are stored nowhere
   * else. The endpoint's end cannot claim another link's addresses.
   */
  private List<IpPrefix> ofGateway(LinkState link, FilterNetwork.Port port, boolean ipv6) {
    Optional<List<IpPrefix>> known = derive(addressesOf(link.name()).stream(), ipv6);
    if (known.isPresent()) {
      return known.get();
    }
    try (Kernel inside = host.enter(port.port().netns())) {
      return derive(inside.addresses().stream().map(InterfaceAddress::prefix), ipv6)
          .filter(
              own -> host.addresses().stream().noneMatch(a -> a.prefix().equals(own.getFirst())))
          .orElseThrow(() ->
              new KernelException(
                  KernelException.Kind.NOT_FOUND, link.name() + " has lost its address"));
    }
  }

  private static Optional<List<IpPrefix>> derive(Stream<IpPrefix> ends, boolean ipv6) {
    return ends.map(end -> GatewayLink.hostAddresses(end, ipv6))
        .filter(own -> !own.isEmpty())
        .findFirst();
  }

  private ApplyReport restore(LinkState link, List<IpPrefix> wanted) {
    if (link.up() && addressesOf(link.name()).containsAll(wanted)) {
      return ApplyReport.UNCHANGED;
    }
    host.change(new KernelChange.SetUp(link.name(), true));
    wanted.forEach(own -> host.change(new KernelChange.PutAddress(link.name(), own)));
    return ApplyReport.repaired(List.of(link.name() + " was down or lacked an address"));
  }

  private List<IpPrefix> addressesOf(String device) {
    return addresses.computeIfAbsent(device, _ -> new ArrayList<>());
  }
}
