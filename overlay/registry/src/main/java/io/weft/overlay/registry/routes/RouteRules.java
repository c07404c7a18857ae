package io.weft.overlay.registry.routes;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The rules for advertised subnets. */
public final class RouteRules {
  private RouteRules() {}

  /** Why no host can advertise this subnet into the network. */
  public static Optional<String> defect(
      Network network, IpPrefix subnet, int metric, Collection<Network> networks) {
    InetAddress base = subnet.address();
    if (base.isAnyLocalAddress()
        || base.isLoopbackAddress()
        || base.isLinkLocalAddress()
        || base.isMulticastAddress()) {
      return Optional.of(
          subnet + " is a default, loopback, link-local or multicast route; give a LAN subnet");
    }
    if (subnet.isIpv6() && network.subnet6() == null) {
      return Optional.of("network " + network.name() + " has no IPv6 subnet; give an IPv4 one");
    }
    if (metric < 0 || metric > DeclaredRoute.MAX_METRIC) {
      return Optional.of("the metric must be from 0 to " + DeclaredRoute.MAX_METRIC);
    }
    return networks.stream()
        .filter(other -> other.kind() != NetworkKind.POOL && other.overlaps(subnet))
        .findFirst()
        .map(other ->
            "%s overlaps network %s; give a subnet outside Weft's networks"
                .formatted(subnet, other.name()));
  }

  static CommandResult put(RegistryData data, DeclaredRoute route) {
    Network network = data.networks.named(route.network());
    if (network == null) {
      return Refusals.noNetwork(data, route.network());
    }
    if (network.kind() != NetworkKind.OVERLAY) {
      return Refusals.invalid(
          "network '%s' is of kind %s and cannot be routed; use an overlay network"
              .formatted(network.name(), network.kind().text()));
    }
    List<Network> candidates =
        data.networks
            .subnets()
            .overlapping(route.subnet())
            .sorted(Comparator.comparing(Network::name))
            .toList();
    Refused bad =
        defect(network, route.subnet(), route.metric(), candidates)
            .or(() -> conflict(data, route))
            .map(Refusals::invalid)
            .orElse(Refusals.hostName(route.host()));
    if (bad != null) {
      return bad;
    }
    data.routes = data.routes.with(route.id(), route);
    return new CommandResult.Done(new CommandResult.Nothing());
  }

  private static Optional<String> conflict(RegistryData data, DeclaredRoute route) {
    List<DeclaredRoute> siblings =
        data.routesByScope.get(route.network() + "/" + route.host()).stream()
            .filter(other -> !other.subnet().equals(route.subnet()))
            .toList();
    if (siblings.size() >= DeclaredRoute.MAX_PER_HOST
        || data.routes.without(route.id()).size() >= RegistryLimits.MAX_ROUTES) {
      return Optional.of(
          "at most %d routes can be declared, and %d for one host and network; combine some"
              .formatted(RegistryLimits.MAX_ROUTES, DeclaredRoute.MAX_PER_HOST));
    }
    return siblings.stream()
        .filter(other ->
            other.masquerade() != route.masquerade() && other.subnet().overlaps(route.subnet()))
        .findFirst()
        .map(other -> "it overlaps " + other.subnet() + ", so both must agree on masquerade");
  }

  static void remove(RegistryData data, ResourceId id) {
    data.routes = data.routes.without(id);
    data.disown(id);
  }

  public static void removeAll(RegistryData data, Network network) {
    data.routesByScope.get(network.name()).forEach(route -> remove(data, route.id()));
  }
}
