package io.weft.vxlan.attach;

import io.weft.vxlan.collect.PersistentMap;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.driver.ApplyReport;
import io.weft.vxlan.driver.Manager;
import io.weft.vxlan.driver.Scope;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.ip.IpPrefix;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.PolicyRouting;
import io.weft.vxlan.kernel.Route;
import io.weft.vxlan.netlink.NetlinkException;
import io.weft.vxlan.netns.NetworkNamespace;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the routes to advertised subnets, and the return route for outside clients, in the
 * endpoints' namespaces. It enters a namespace only after a change.
 */
public final class EndpointRoutes implements Manager {
  private static final Logger LOG = LoggerFactory.getLogger(EndpointRoutes.class);

  /** Until it is settled, a restarted agent may not know all advertisements (INV-NET-4). */
  private record Target(
      Map<IpPrefix, InetAddress> nextHops,
      List<IpPrefix> gateway,
      boolean exported,
      boolean settled) {
    boolean isEmpty() {
      return nextHops.isEmpty() && !exported;
    }
  }

  private static final class Progress {
    Target target = new Target(Map.of(), List.of(), false, false);
    PersistentMap<String, FilterNetwork.Port> ports = PersistentMap.empty();
    PersistentMap<String, List<PortRange>> preserved = PersistentMap.empty();
    final Set<String> pending = new TreeSet<>();
  }

  private final SourceRoutes sourceRoutes = new SourceRoutes();
  private final Path marker;
  private final Map<Integer, Progress> networks = new HashMap<>();
  private boolean inUse;

  /** The marker file tells the next agent that endpoints may have routes to remove. */
  public EndpointRoutes(Path marker) {
    this.marker = marker;
    inUse = Files.exists(marker);
  }

  @Override
  public String name() {
    return "endpoint-routes";
  }

  @Override
  public ApplyReport apply(DesiredState desired, Scope scope) {
    sourceRoutes.apply(desired.policy().networks());
    apply(desired);
    return ApplyReport.UNCHANGED;
  }

  private void apply(DesiredState desired) {
    Map<Integer, Target> targets = new HashMap<>();
    for (DesiredNetwork network : desired.networks()) {
      DesiredGateway gateway = network.routing().gateway();
      targets.put(
          network.vni(),
          new Target(
              network.routing().nextHops(),
              gateway == null ? List.of() : gateway.addresses(),
              gateway != null && gateway.exports(),
              desired.settled().byDefault()));
    }
    boolean wanted =
        !targets.values().stream().allMatch(Target::isEmpty)
            || desired.policy().networks().stream().anyMatch(n -> !n.preserved().isEmpty());
    if (!wanted && !inUse) {
      return;
    }
    mark(true);
    networks.keySet().retainAll(targets.keySet());
    for (FilterNetwork network : desired.policy().networks()) {
      apply(network, Objects.requireNonNull(targets.get(network.vni())));
    }
    mark(wanted || !desired.settled().byDefault());
  }

  private void apply(FilterNetwork network, Target target) {
    Progress progress = networks.computeIfAbsent(network.vni(), _ -> new Progress());
    if (!target.equals(progress.target)) {
      progress.pending.addAll(network.ports().keySet());
    } else if (!target.isEmpty() || !network.preserved().isEmpty()) {
      network.ports().diff(progress.ports, (id, _, _) -> progress.pending.add(id));
    }
    network.preserved().diff(progress.preserved, (id, _, _) -> progress.pending.add(id));
    progress.preserved = network.preserved();
    progress.pending.removeIf(
        id -> {
          FilterNetwork.Port port = network.ports().get(id);
          return port == null
              || port.netns().isEmpty()
              || update(
                  port, network.preserved().getOrDefault(id, List.of()), progress.target, target);
        });
    progress.target = target;
    progress.ports = network.ports();
  }

  /** Returns false if it must be repeated. */
  private static boolean update(
      FilterNetwork.Port port, List<PortRange> preserved, Target before, Target target) {
    try (NetworkNamespace host = NetworkNamespace.current();
        NetworkNamespace namespace = NetworkNamespace.open(Path.of(port.netns()));
        Kernel inside = LinuxKernel.open(namespace)) {
      if (host.sameAs(namespace)) {
        return true; // a route here could divert the underlay
      }
      LinkState link = EndpointInterface.find(inside, port.port().mac()).orElse(null);
      if (link == null || !link.up()) {
        return false;
      }
      List<KernelChange> changes = new ArrayList<>();
      int metric = EndpointInterface.BASE_METRIC + link.index();
      target
          .nextHops()
          .forEach(
              (to, via) ->
                  changes.add(new KernelChange.PutRoute(new Route(to, via, link.name(), metric))));
      for (Route route : inside.routes()) {
        IpPrefix to = route.destination();
        if (route.device().equals(link.name())
            && route.via() != null
            && to.length() > 0
            && !target.nextHops().containsKey(to)
            && (target.settled() || before.nextHops().containsKey(to))) {
          changes.add(new KernelChange.RemoveRoute(route));
        }
      }
      boolean complete = inside.apply(changes).isEmpty();
      List<IpPrefix> via = target.exported() || !preserved.isEmpty() ? target.gateway() : List.of();
      namespace.run(() -> setReturnRoutes(inside, link, via, preserved));
      return complete;
    } catch (LibcException | KernelException | NetlinkException e) {
      LOG.warn(
          "event=endpoint-routes-failed endpoint={} cause=\"{}\"",
          port.port().endpointId(),
          e.getMessage());
      return true;
    }
  }

  /** Replies to routed clients must not follow a default route on another interface. */
  private static void setReturnRoutes(
      Kernel inside, LinkState link, List<IpPrefix> gateway, List<PortRange> preserved) {
    List<Integer> udp =
        preserved.stream()
            .filter(p -> p.protocol() == PortRange.Protocol.UDP)
            .map(PortRange::first)
            .toList();
    Map<Boolean, IpPrefix> routed = new TreeMap<>();
    try (PolicyRouting routing = new PolicyRouting()) {
      for (InterfaceAddress address : inside.addresses()) {
        if (address.device().equals(link.name())) {
          IpPrefix own = address.prefix();
          Optional<InetAddress> via =
              gateway.stream().filter(own::overlaps).map(IpPrefix::address).findFirst();
          routing.defaultRouteFrom(own.address(), link.index(), via.orElse(null));
          routing.lastResortForUdp(own.address(), link.index(), udp);
          via.ifPresent(_ -> routed.putIfAbsent(own.isIpv6(), own));
        }
      }
    }
    UdpReplies.apply(link.index(), List.copyOf(routed.values()), udp);
  }

  private void mark(boolean used) {
    try {
      if (used && !inUse) {
        Files.writeString(marker, "");
      } else if (!used) {
        Files.deleteIfExists(marker);
      }
    } catch (IOException e) {
      LOG.warn("event=endpoint-routes-failed cause=\"{}\"", e.toString());
    }
    inUse = used;
  }
}
