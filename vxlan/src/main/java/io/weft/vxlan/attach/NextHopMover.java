package io.weft.vxlan.attach;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netlink.NetlinkException;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Redirects containers' routes when the host's gateway gets other addresses. It runs while the
 * bridge still has the old ones, so a restarted agent finds an unfinished move there.
 */
public final class NextHopMover implements Manager {
  private static final class Move {
    final int vni;
    final String endpointId;

    /** The new next hop for each old one. */
    final Map<InetAddress, InetAddress> nextHops;

    int attempts;

    Move(int vni, String endpointId, Map<InetAddress, InetAddress> nextHops) {
      this.vni = vni;
      this.endpointId = endpointId;
      this.nextHops = nextHops;
    }
  }

  private final Kernel host;
  private final List<Move> pending = new ArrayList<>();

  /** The gateways' addresses in the last pass, by VNI. */
  private Map<Integer, List<IpPrefix>> known = Map.of();

  public NextHopMover(Kernel host) {
    this.host = host;
  }

  @Override
  public String name() {
    return "next-hops";
  }

  @Override
  public boolean critical() {
    return false;
  }

  @Override
  public Degradation describe(ApplyFailure failure, String cause) {
    return Degradation.warn(
        "endpoint-routes",
        "cannot update the default route of " + cause,
        "restart its container if this persists");
  }

  @Override
  public boolean needsPolling() {
    return !pending.isEmpty();
  }

  @Override
  public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
    Map<Integer, List<IpPrefix>> current = new TreeMap<>();
    for (DesiredNetwork network : desired.networks()) {
      DesiredGateway gateway = network.routing().gateway();
      if (gateway != null) {
        current.put(network.vni(), gateway.addresses());
        if (!gateway.addresses().equals(known.get(network.vni()))) {
          begin(desired, network, gateway);
        }
      }
    }
    known = current;
    List<ApplyFailure> failures = new ArrayList<>();
    for (Move move : List.copyOf(pending)) {
      try {
        // Docker adds the route shortly after the interface, so a missing one is awaited.
        if (redirect(desired, move)
            || (depth != ReconcileDepth.CHANGES && ++move.attempts >= Managers.PROMPT_RETRIES)) {
          pending.remove(move);
        }
      } catch (LibcException | KernelException | NetlinkException | MissingCapabilityException e) {
        failures.add(new ApplyFailure(null, "endpoint " + move.endpointId + ": " + e.getMessage()));
      }
    }
    return ApplyReport.UNCHANGED.and(failures);
  }

  private void begin(DesiredState desired, DesiredNetwork network, DesiredGateway gateway) {
    Map<InetAddress, InetAddress> nextHops = new LinkedHashMap<>();
    host.addresses().stream()
        .filter(own -> own.device().equals(network.bridgeName()))
        .map(own -> own.prefix().ip())
        .forEach(old -> successor(gateway, old, nextHops));
    if (!nextHops.isEmpty()) {
      endpoints(desired, network.vni())
          .ports()
          .keySet()
          .forEach(id -> pending.add(new Move(network.vni(), id, nextHops)));
    }
  }

  private static void successor(
      DesiredGateway gateway, IpAddress old, Map<InetAddress, InetAddress> nextHops) {
    gateway.addresses().stream()
        .filter(next -> next.contains(old) && !next.ip().equals(old))
        .forEach(next -> nextHops.put(old.toInetAddress(), next.address()));
  }

  /** Redirects one endpoint's routes, and returns false if it has no default route yet. */
  private boolean redirect(DesiredState desired, Move move) {
    FilterNetwork.Port found = endpoints(desired, move.vni).ports().get(move.endpointId);
    LocalPort port = found == null ? null : found.port();
    if (port == null
        || port.netns().isEmpty()
        || host.namespaceId(port.netns()).isEmpty()
        || host.namespaceId(port.netns()).equals(host.namespaceId(Kernel.OWN_NAMESPACE))) {
      return true;
    }
    try (Kernel inside = host.enter(port.netns())) {
      String device = EndpointInterface.find(inside, port.mac()).map(LinkState::name).orElse("");
      List<Route> routes = inside.routes(Route.MAIN_TABLE);
      for (Route route : routes) {
        InetAddress next = route.via() == null ? null : move.nextHops.get(route.via());
        if (next != null && route.device().equals(device)) {
          redirect(inside, route, next);
        }
      }
      return routes.stream().anyMatch(route -> route.destination().length() == 0);
    }
  }

  /**
   * Replaces a route. A default route gets the next metric: when a container connects to another
   * network, Docker 20.10 to 28 deletes the route that it remembers and adds one with the old
   * metric, which must then be free.
   */
  private static void redirect(Kernel inside, Route old, InetAddress via) {
    int metric = old.metric() + (old.destination().length() == 0 ? 1 : 0);
    inside.change(
        new KernelChange.PutRoute(
            new Route(
                old.destination(),
                via,
                old.device(),
                metric,
                old.table(),
                old.protocol(),
                old.source(),
                old.mtu())));
    if (metric != old.metric()) {
      inside.change(new KernelChange.RemoveRoute(old));
    }
  }

  private static FilterNetwork endpoints(DesiredState desired, int vni) {
    return desired.policy().networks().stream()
        .filter(network -> network.vni() == vni)
        .findFirst()
        .orElseGet(() -> FilterNetwork.empty(vni));
  }
}
