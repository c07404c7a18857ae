package io.weft.hostnet.gateway;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides how far each bridge is open to the host's own stack, and alone writes its {@code
 * disable_ipv6}. A closed bridge is a second barrier, for the time after a firewall flush.
 */
public final class BridgeSysctls implements Manager {
  /**
   * A bridge's desired settings. An empty {@code ipv6} keeps the current setting, which services
   * that are not known yet may need.
   */
  private record Bridge(
      String name, int index, boolean gateway, boolean publishes, Optional<Boolean> ipv6) {}

  private final Kernel host;
  private final HostAccess access;
  private final ReversePaths reversePaths;
  private List<Bridge> applied = List.of();

  public BridgeSysctls(Kernel host, HostAccess access) {
    this.host = host;
    this.access = access;
    reversePaths = new ReversePaths(host);
  }

  @Override
  public String name() {
    return "bridges";
  }

  @Override
  public boolean critical() {
    return false;
  }

  @Override
  public Degradation describe(ApplyFailure failure, String cause) {
    return Degradation.warn(
        "host-check-failed",
        "cannot configure a bridge for localhost clients or firewalld: " + cause,
        Degradation.RETRYING);
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    Map<String, LinkState> links = host.snapshot().links();
    List<Bridge> bridges = new ArrayList<>();
    List<Integer> reversed = new ArrayList<>();
    for (DesiredNetwork network : desired.networks()) {
      int vni = network.vni();
      LinkState link = links.get(network.bridgeName());
      if (link == null || link.bridge() == null) {
        continue;
      }
      // The router carries IPv6 also for a network that has none of its own.
      if ((network.routing().ipv6() || links.containsKey(DeviceNames.ROUTER + vni))
          && reversePaths.isNeeded()) {
        reversed.add(vni);
      }
      boolean gateway = network.routing().gateway() != null;
      if (!gateway || access.guarded().stream().anyMatch(rules -> rules.vni() == vni)) {
        Optional<ServiceNetwork> services = desired.servicesOf(vni);
        boolean ipv6 =
            gateway
                || reversed.contains(vni)
                || services.stream()
                    .flatMap(own -> own.subnets().stream())
                    .anyMatch(IpPrefix::isIpv6);
        boolean inherited =
            desired.services().isEmpty() && links.containsKey(DeviceNames.SERVICES + vni);
        boolean publishes =
            services.filter(ServiceNetwork::publishes).isPresent()
                || desired.published().values().stream()
                    .anyMatch(own -> own.vni() == vni && !own.mappings().isEmpty());
        bridges.add(
            new Bridge(
                link.name(),
                link.index(),
                gateway,
                gateway && publishes,
                inherited && !ipv6 ? Optional.empty() : Optional.of(ipv6)));
      }
    }
    if (depth != ReconcileDepth.CHANGES || !bridges.equals(applied)) {
      applied = bridges;
      bridges.forEach(this::write);
      // For clients of localhost. The gateway's rules guard it, and it goes with the gateway.
      bridges.stream().filter(Bridge::publishes).forEach(b -> set(b, false, "route_localnet", 1));
      reversePaths.apply(reversed);
    }
    return ApplyReport.UNCHANGED;
  }

  @Override
  public boolean guard() {
    try {
      applied.forEach(this::write);
      return false;
    } catch (KernelException _) {
      return true; // the pass reports it
    }
  }

  private void write(Bridge bridge) {
    try {
      set(bridge, true, "accept_ra", 0);
      bridge.ipv6().ifPresent(on -> set(bridge, true, "disable_ipv6", on ? 0 : 1));
      if (bridge.gateway()) {
        set(bridge, false, "rp_filter", 0);
        set(bridge, false, "arp_ignore", 1);
        set(bridge, false, "arp_announce", 2);
        set(bridge, false, "send_redirects", 0);
      } else {
        set(bridge, false, "route_localnet", 0);
        // With no address on the bridge, these two reject everything.
        set(bridge, false, "rp_filter", 1);
        set(bridge, false, "arp_filter", 1);
      }
    } catch (KernelException e) {
      // In a container, /proc/sys is read-only: the bridge was never closed, and the tables
      // suffice.
      if (e.kind() != KernelException.Kind.NOT_PERMITTED) {
        throw e;
      }
    }
  }

  private void set(Bridge bridge, boolean ipv6, String name, int value) {
    host.ensure(new Sysctl(ipv6, bridge.name(), name), value);
  }
}
