package io.weft.overlay.scope;

import io.weft.linux.ip.InvalidAddressException;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.records.EndpointMac;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.Approval;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** A worker's addresses in one network: its leased blocks, and the approved subnets. */
public record NetworkScope(Network network, List<IpPrefix> blocks, List<IpPrefix> approved) {
  public static final String NODE_ADDRESSES_LABEL = WeftLabels.NODE_ADDRESSES;

  private static final IpPrefix LINK_LOCAL = IpPrefix.parse("fe80::/10");

  /**
   * The ranges excluded from approved sources. They include the unspecified address, with which a
   * sender could fail others' address checks.
   */
  private static final List<IpPrefix> RESERVED =
      List.of(LINK_LOCAL, IpPrefix.parse("::/16"), IpPrefix.parse("0.0.0.0/8"));

  static NetworkScope of(RegistryView registry, Host host, Network network) {
    return new NetworkScope(
        network,
        registry.leasesOf(network.id(), host.id()).stream().map(Lease::block).toList(),
        host.approvals().stream()
            .flatMap(a ->
                a instanceof Approval.Route route && route.network().equals(network.name())
                    ? Stream.of(route.subnet())
                    : Stream.empty())
            .toList());
  }

  /**
   * Whether the MAC derives from an IPv4 address, so that a lease covers it too. An IPv6 block is
   * large enough to search for another endpoint's MAC.
   */
  public static boolean hasDerivedMac(EndpointRecord endpoint) {
    return endpoint.ips().stream()
        .map(IpAddress::of)
        .anyMatch(
            ip -> !ip.isIpv6() && endpoint.mac().equals(EndpointMac.of(endpoint.networkId(), ip)));
  }

  boolean owns(EndpointRecord endpoint) {
    return endpoint.vni() == network.vni()
        && endpoint.ips().stream()
            .map(IpAddress::of)
            .allMatch(ip -> blocks.stream().anyMatch(block -> block.contains(ip)))
        && hasDerivedMac(endpoint);
  }

  /**
   * Whether the worker may advertise the subnet. An approved {@code /0} is for forwarding outside
   * clients, and must not attract traffic.
   */
  boolean mayAdvertise(IpPrefix subnet) {
    return approved.stream().anyMatch(own -> own.length() > 0 && own.contains(subnet));
  }

  /** Whether an endpoint may have this as an allowed address. */
  boolean mayUse(IpPrefix addresses) {
    return approved.contains(addresses)
        || approvedSources().anyMatch(own -> own.contains(addresses));
  }

  Stream<IpPrefix> unapproved(EndpointRecord endpoint, List<Service> services) {
    GatewayRole role = Objects.requireNonNullElse(endpoint.gateway(), GatewayRole.UNUSED);
    boolean forwardsClients =
        role.publishes() && services.stream().anyMatch(this::preservesClients);
    return Stream.of(
            role.routes().stream()
                .map(GatewayRole.Advertisement::subnet)
                .filter(s -> !mayAdvertise(s)),
            unapprovedNodeAddresses(endpoint),
            endpoint.allowedAddresses().stream().filter(addresses -> !mayUse(addresses)),
            subnets().filter(_ -> forwardsClients).map(subnet -> IpPrefix.around(subnet.base(), 0)))
        .flatMap(prefixes -> prefixes);
  }

  /**
   * The host addresses that a gateway claims without approval. Policies treat a gateway as these
   * addresses, so they need approval like any other source.
   */
  Stream<IpPrefix> unapprovedNodeAddresses(EndpointRecord endpoint) {
    String label = endpoint.labels().get(NODE_ADDRESSES_LABEL);
    try {
      List<IpAddress> claimed =
          label == null
              ? List.of()
              : Stream.of(label.split(",", -1)).map(IpAddress::parse).toList();
      return claimed.stream().map(ip -> new IpPrefix(ip, ip.bits())).filter(ip -> !mayUse(ip));
    } catch (InvalidAddressException _) {
      return Stream.empty(); // policies ignore the whole label
    }
  }

  private boolean preservesClients(Service service) {
    return service.isBalanced()
        && service.network().equals(network.name())
        && service.balancing().preserveClient();
  }

  List<IpPrefix> sources() {
    return Stream.concat(blocks.stream(), approvedSources()).toList();
  }

  /**
   * The source addresses that the worker's approvals allow. Only an approval that lies within the
   * network grants any of the network's own addresses.
   */
  private Stream<IpPrefix> approvedSources() {
    List<IpPrefix> holes = Stream.concat(subnets(), RESERVED.stream()).toList();
    return approved.stream()
        .flatMap(own ->
            subnets().anyMatch(s -> s.contains(own)) ? Stream.of(own) : subtract(own, holes));
  }

  private Stream<IpPrefix> subnets() {
    return Stream.concat(Stream.of(network.subnet()), Stream.ofNullable(network.subnet6()));
  }

  private static Stream<IpPrefix> subtract(IpPrefix prefix, List<IpPrefix> holes) {
    if (holes.stream().noneMatch(prefix::overlaps)) {
      return Stream.of(prefix);
    }
    return holes.stream().anyMatch(hole -> hole.contains(prefix))
        ? Stream.empty()
        : Stream.of(prefix.base(), prefix.last())
            .flatMap(half -> subtract(IpPrefix.around(half, prefix.length() + 1), holes));
  }
}
