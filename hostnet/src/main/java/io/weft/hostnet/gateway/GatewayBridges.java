package io.weft.hostnet.gateway;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.kernel.RouteReconciler;
import io.weft.vxlan.kernel.Sysctl;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the gateways' MACs, addresses and routes, on the bridges that {@link HostAccess} guards.
 */
public final class GatewayBridges implements Manager {
  private static final int LINK_LOCAL_LENGTH = 64;

  private final Kernel host;
  private final HostAccess access;
  private @Nullable List<GatewayRules> applied;

  /** False once no bridge has routes, since looking for them walks every routing table. */
  private boolean mayHaveRoutes = true;

  public GatewayBridges(Kernel host, HostAccess access) {
    this.host = host;
    this.access = access;
  }

  @Override
  public String name() {
    return "gateways";
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    List<GatewayRules> gateways = access.guarded();
    if (depth == ReconcileDepth.CHANGES && gateways.equals(applied)) {
      return ApplyReport.UNCHANGED;
    }
    applied = gateways;
    List<ApplyFailure> failures = new ArrayList<>();
    for (GatewayRules rules : gateways) {
      try {
        configure(rules);
      } catch (KernelException e) {
        failures.add(rules.failure(e));
      }
    }
    try {
      route(desired, gateways);
    } catch (KernelException e) {
      gateways.forEach(rules -> failures.add(rules.failure(e)));
      if (gateways.isEmpty()) {
        failures.add(new ApplyFailure(null, "cannot withdraw exported blocks: " + e.getMessage()));
      }
    }
    return ApplyReport.UNCHANGED.and(failures);
  }

  /** Removes the addresses of former gateways. Call it while the rules still guard the bridges. */
  static void removeStale(Kernel host, List<GatewayRules> gateways, HostLinks links) {
    List<InterfaceAddress> wanted = gateways.stream().flatMap(GatewayBridges::addresses).toList();
    for (InterfaceAddress address : links.addresses()) {
      String bridge = address.device();
      if (DeviceNames.vniOfBridge(bridge).isPresent() && !wanted.contains(address)) {
        host.change(new KernelChange.RemoveAddress(bridge, address.prefix()));
        if (wanted.stream().noneMatch(other -> other.device().equals(bridge))) {
          // The gateway's MAC passes to the next owner of its address.
          host.change(new KernelChange.SetMac(bridge, MacAddress.random()));
        }
      }
    }
  }

  private void configure(GatewayRules rules) {
    String bridge = DeviceNames.bridge(rules.vni());
    MacAddress mac = rules.gateway().mac();
    if (host.link(bridge).filter(link -> !mac.equals(link.mac())).isPresent()) {
      host.change(new KernelChange.SetMac(bridge, mac));
    }
    List<InterfaceAddress> present = host.addresses();
    addresses(rules)
        .filter(address -> !present.contains(address))
        .forEach(address -> host.change(new KernelChange.PutAddress(bridge, address.prefix())));
  }

  private void route(DesiredState desired, List<GatewayRules> gateways) {
    // A gateway whose rules failed keeps the routes that it has.
    Set<String> unguarded = new TreeSet<>();
    desired.networks().stream()
        .filter(network -> network.routing().gateway() != null)
        .forEach(network -> unguarded.add(network.bridgeName()));
    RouteReconciler routes = new RouteReconciler();
    for (GatewayRules rules : gateways) {
      String bridge = DeviceNames.bridge(rules.vni());
      unguarded.remove(bridge);
      for (IpPrefix block : rules.gateway().blocks()) {
        routes.add(
            new Route(block, null, bridge).in(rules.gateway().exportTable(), Route.PROTOCOL));
      }
      access.links().addresses().stream()
          .filter(own -> own.device().equals(DeviceNames.exposed(rules.vni())))
          .forEach(own -> preferBridge(rules, own, routes));
    }
    mayHaveRoutes |= !routes.isEmpty();
    if (mayHaveRoutes) {
      List<Route> owned =
          host.routes().stream()
              .filter(route -> DeviceNames.vniOfBridge(route.device()).isPresent())
              .filter(route -> !unguarded.contains(route.device()))
              .toList();
      routes.apply(host, owned, List.of());
      mayHaveRoutes = !routes.isEmpty() || !unguarded.isEmpty();
    }
  }

  /**
   * An exposed network has a second route to the subnet, which must not carry routed traffic. Two
   * halves outrank it, and keep the exposed address as the source of the host's own connections.
   */
  private void preferBridge(GatewayRules rules, InterfaceAddress exposed, RouteReconciler routes) {
    host.ensure(new Sysctl(false, exposed.device(), "rp_filter"), 2);
    String bridge = DeviceNames.bridge(rules.vni());
    InetAddress source = exposed.prefix().address();
    for (IpPrefix subnet : rules.gateway().subnets()) {
      if (subnet.contains(exposed.prefix().ip())) {
        for (IpAddress end : List.of(subnet.base(), subnet.last())) {
          IpPrefix half = IpPrefix.around(end, subnet.length() + 1);
          routes.add(new Route(half, null, bridge, 0, Route.MAIN_TABLE, Route.PROTOCOL, source, 0));
        }
      }
    }
  }

  private static Stream<InterfaceAddress> addresses(GatewayRules rules) {
    DesiredGateway gateway = rules.gateway();
    IpPrefix linkLocal = new IpPrefix(gateway.mac().linkLocal(), LINK_LOCAL_LENGTH);
    return gateway.addresses().stream()
        .flatMap(own -> own.isIpv6() ? Stream.of(own, linkLocal) : Stream.of(own))
        .map(own -> new InterfaceAddress(DeviceNames.bridge(rules.vni()), own));
  }
}
