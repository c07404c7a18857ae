package io.weft.overlay.policy;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.DockerInterfaces;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.Service;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.LocalWorkload.Kind;
import io.weft.vxlan.desired.RouterAddresses;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Where a cluster's endpoints run, and which ways lead to them, whatever the policies. Not
 * thread-safe.
 */
public final class Placement {
  /**
   * Stands for the address of a host or an endpoint that has none, which only a rule for every
   * address matches.
   */
  static final IpAddress UNSPECIFIED = IpAddress.parse("0.0.0.0");

  /**
   * One host.
   *
   * @param addresses its known addresses outside Weft's networks
   * @param hidden those of its engines' bridges, behind which it hides its clients
   */
  public record Site(
      String name,
      List<EndpointRecord> endpoints,
      Set<IpAddress> addresses,
      Set<IpAddress> hidden) {}

  private record Place(
      Site site,
      Kind kind,
      Map<String, List<EndpointRecord>> containers,
      List<EndpointRecord> own) {}

  private final Map<String, Network> networks = new HashMap<>();
  private final Map<String, List<IpPrefix>> subnets = new HashMap<>();
  private final List<Service> services;
  private final Map<String, List<PublishedAccess.Target>> targets = new HashMap<>();
  private final List<Site> sites;
  private final Map<String, Place> places = new HashMap<>();
  private final Map<String, List<GatewayRole>> gateways = new HashMap<>();

  public Placement(List<Network> networks, List<Service> services, List<Site> sites) {
    networks.forEach(network -> this.networks.put(network.id(), network));
    networks.forEach(network -> subnets.put(network.id(), network.subnets()));
    this.services = services;
    this.sites = sites;
    for (Site site : sites) {
      Map<String, List<EndpointRecord>> containers = new HashMap<>();
      List<EndpointRecord> own = new ArrayList<>();
      for (EndpointRecord endpoint : site.endpoints()) {
        Kind kind = WeftLabels.kind(endpoint.labels());
        places.put(endpoint.id(), new Place(site, kind, containers, own));
        if (kind.isContainer()) {
          containers.computeIfAbsent(kind + endpoint.name(), _ -> new ArrayList<>()).add(endpoint);
        } else if (kind == Kind.HOST || endpoint.gateway() != null) {
          own.add(endpoint);
        }
        if (endpoint.gateway() != null) {
          gateways
              .computeIfAbsent(endpoint.networkId(), _ -> new ArrayList<>())
              .add(endpoint.gateway());
        }
      }
    }
  }

  /** A cluster without hosts, whose networks have these subnets, by name. */
  public static Placement imagined(Map<String, List<IpPrefix>> subnets) {
    Placement placement = new Placement(List.of(), List.of(), List.of());
    placement.subnets.putAll(subnets);
    return placement;
  }

  /** The endpoints of a network, without its gateways. */
  public List<EndpointRecord> endpointsOf(String network) {
    return sites.stream()
        .flatMap(site -> site.endpoints().stream())
        .filter(endpoint -> endpoint.gateway() == null && networkName(endpoint).equals(network))
        .toList();
  }

  /** An endpoint that only a test imagines has its network's name in place of an ID. */
  public String networkName(EndpointRecord endpoint) {
    Network network = networks.get(endpoint.networkId());
    return network == null ? endpoint.networkId() : network.name();
  }

  /** A network's ID, or else its name. */
  String idOf(String name) {
    return networks.values().stream()
        .filter(network -> network.name().equals(name))
        .map(Network::id)
        .findFirst()
        .orElse(name);
  }

  List<IpPrefix> subnets(String networkId) {
    return subnets.getOrDefault(networkId, List.of());
  }

  /** The name of an endpoint's host. */
  public String siteOf(EndpointRecord endpoint) {
    return place(endpoint).map(place -> place.site().name()).orElse("");
  }

  private Optional<Place> place(EndpointRecord endpoint) {
    return Optional.ofNullable(places.get(endpoint.id()));
  }

  Kind kind(EndpointRecord endpoint) {
    Place place = places.get(endpoint.id());
    return place == null ? WeftLabels.kind(endpoint.labels()) : place.kind();
  }

  /** The other endpoints of the same container. */
  public List<EndpointRecord> siblings(EndpointRecord endpoint) {
    return place(endpoint).stream()
        .flatMap(place ->
            place.containers().getOrDefault(place.kind() + endpoint.name(), List.of()).stream())
        .filter(other -> !other.id().equals(endpoint.id()))
        .toList();
  }

  /** The gateways and exposed interfaces that an endpoint's host has on its network. */
  private Stream<EndpointRecord> own(EndpointRecord endpoint) {
    return place(endpoint).stream()
        .flatMap(place -> place.own().stream())
        .filter(own -> own.networkId().equals(endpoint.networkId()));
  }

  /** The gateway that is an endpoint's way to its host, unless it has the Docker router. */
  private Optional<EndpointRecord> gatewayOf(EndpointRecord endpoint) {
    Network network = networks.get(endpoint.networkId());
    boolean docker = kind(endpoint) == Kind.DOCKER;
    return docker && network != null && network.dockerInterfaces() != DockerInterfaces.ONE
        ? Optional.empty()
        : own(endpoint)
            .filter(own -> own.gateway() != null && (docker || own.gateway().defaultRoute()))
            .findFirst();
  }

  /** An endpoint's host, with the address by which it calls the endpoint. */
  public Party hostOf(EndpointRecord endpoint, boolean ipv6) {
    return gatewayOf(endpoint)
        .flatMap(gateway -> Party.of(gateway, ipv6))
        .map(gateway -> gateway.as(Party.Role.HOST))
        .orElseGet(() ->
            new Party(
                    subnets(endpoint).stream()
                        .filter(subnet -> subnet.isIpv6() == ipv6)
                        .map(IpPrefix::base)
                        .findFirst()
                        .orElse(ipv6 ? IpAddress.of(RouterAddresses.LINK_LOCAL) : UNSPECIFIED),
                    null)
                .as(Party.Role.HIDDEN_HOST));
  }

  /**
   * A peer in the role that it has for an endpoint, which depends on whether it is that endpoint's
   * host.
   */
  Party seenBy(EndpointRecord endpoint, Party peer) {
    EndpointRecord other = peer.endpoint();
    if (peer.role() != Party.Role.PEER || peer.unresolved()) {
      return peer;
    }
    if (other != null) {
      boolean own =
          (other.gateway() != null || kind(other) == Kind.HOST)
              && own(endpoint).anyMatch(each -> each.id().equals(other.id()));
      return own ? peer.as(Party.Role.HOST) : peer;
    }
    Optional<Site> site = place(endpoint).map(Place::site);
    if (RouterAddresses.all(subnets(endpoint)).contains(peer.address().toInetAddress())
        || site.filter(s -> s.hidden().contains(peer.address())).isPresent()) {
      return hostOf(endpoint, peer.address().isIpv6());
    }
    return site.filter(s -> s.addresses().contains(peer.address())).isPresent()
        ? peer.as(Party.Role.HOST)
        : peer;
  }

  /**
   * A destination as an endpoint's rules see it. Its host, unless given by address, has them all.
   */
  List<Party> calledBy(EndpointRecord endpoint, Party to) {
    Set<IpAddress> own = place(endpoint).map(place -> place.site().addresses()).orElse(Set.of());
    if (to.role() == Party.Role.PEER) {
      return List.of(
          to.endpoint() == null && !to.unresolved() && own.contains(to.address())
              ? to.as(Party.Role.HOST)
              : seenBy(endpoint, to));
    }
    Stream<IpAddress> inOtherNetworks =
        siblings(endpoint).stream()
            .flatMap(this::own)
            .flatMap(other -> other.ips().stream().map(IpAddress::of));
    return Stream.concat(
            Stream.of(to),
            Stream.concat(own.stream(), inOtherNetworks)
                .filter(ip ->
                    ip.isIpv6() == to.address().isIpv6()
                        && !ip.toInetAddress().isLoopbackAddress()
                        && hasRoute(endpoint, ip))
                .map(ip -> new Party(ip, null).as(Party.Role.HOST)))
        .toList();
  }

  /** A source as an endpoint's rules see it. Its host may call from any of its addresses. */
  List<Party> callers(EndpointRecord endpoint, Party from) {
    return from.role() == Party.Role.PEER
        ? List.of(seenBy(endpoint, from))
        : calledBy(endpoint, from).stream()
            .map(each ->
                place(endpoint)
                        .filter(place -> place.site().hidden().contains(each.address()))
                        .isPresent()
                    ? from
                    : each)
            .toList();
  }

  /**
   * Whether an endpoint and its host have routes to each other. Only Docker tells of a container's
   * other networks.
   */
  boolean hasWayToHost(EndpointRecord endpoint) {
    return switch (kind(endpoint)) {
      case DOCKER -> !"all".equals(endpoint.labels().get(WeftLabels.NO_ROUTE));
      case CONTAINER, POD -> true;
      case ATTACHED, HOST -> gatewayOf(endpoint).isPresent();
    };
  }

  /** A value that is equal for the endpoints whose hosts rules with these blocks treat alike. */
  Object hostAccess(EndpointRecord endpoint, List<IpBlock> blocks) {
    IpAddress address = hostOf(endpoint, false).address();
    return List.of(
        own(endpoint).filter(own -> own.gateway() == null).map(EndpointRecord::id).toList(),
        hasWayToHost(endpoint),
        blocks.stream().filter(block -> block.contains(address)).toList());
  }

  /** The exposed host, if an endpoint has no other way to its host. */
  Optional<Party> onlyWayToHost(EndpointRecord endpoint) {
    return own(endpoint)
        .filter(own -> own.gateway() == null && !hasWayToHost(endpoint))
        .map(Party::of)
        .findFirst();
  }

  /** Whether an endpoint may have a route to an outside address. */
  boolean hasRoute(EndpointRecord endpoint, IpAddress address) {
    String missing = endpoint.labels().get(WeftLabels.NO_ROUTE);
    return missing == null
        || (missing.equals("ipv6") && !address.isIpv6())
        || advertised(endpoint).anyMatch(route -> route.subnet().contains(address));
  }

  /** Whether an outside address may reach an endpoint's own, without a published port. */
  boolean isRouted(EndpointRecord endpoint, IpAddress address) {
    return kind(endpoint) == Kind.POD
        || gateways.getOrDefault(endpoint.networkId(), List.of()).stream()
            .anyMatch(role -> role.exportTable() != 0)
        || advertised(endpoint)
            .anyMatch(route -> !route.masquerade() && route.subnet().contains(address));
  }

  Stream<GatewayRole.Advertisement> advertised(EndpointRecord endpoint) {
    return gateways.getOrDefault(endpoint.networkId(), List.of()).stream()
        .flatMap(role -> role.routes().stream());
  }

  List<IpPrefix> subnets(EndpointRecord endpoint) {
    return subnets(endpoint.networkId());
  }

  boolean isInside(EndpointRecord endpoint, IpAddress address) {
    return subnets(endpoint).stream().anyMatch(subnet -> subnet.contains(address));
  }

  /** The ports of an endpoint that a service's published ports lead to. */
  Ports servicePorts(EndpointRecord endpoint) {
    return Ports.of(
        targets
            .computeIfAbsent(networkName(endpoint), name -> PublishedAccess.targets(services, name))
            .stream()
            .filter(target -> target.backends().matches(endpoint.labels()))
            .map(PublishedAccess.Target::number)
            .toList());
  }
}
