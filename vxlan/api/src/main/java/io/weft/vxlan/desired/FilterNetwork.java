package io.weft.vxlan.desired;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One network's policies, with each label selector replaced by a group that endpoints belong to.
 *
 * @param known false if the policies are unknown, because the registry replica lacks the network
 * @param policies those that select this host's endpoints
 * @param ports this host's endpoints, by ID
 * @param addresses the owner of each address, on any host
 * @param gateway the addresses of the bridge, if this host routes for the network
 * @param preserved the ports on which local backends see outside clients' addresses, by ID
 * @param catalog all of the network's policies, by the group that they select
 * @param subnets empty if the network is not known
 */
public record FilterNetwork(
    int vni,
    boolean known,
    List<FilterPolicy> policies,
    PersistentMap<String, Port> ports,
    PersistentMap<InetAddress, Identity> addresses,
    List<IpPrefix> gateway,
    PersistentMap<String, List<PortRange>> preserved,
    PersistentMap<String, PolicyGroup> catalog,
    List<IpPrefix> subnets) {
  /** The group of local endpoints that a peer may still mistake for an address's former owner. */
  public static final String UNCONFIRMED = "unconfirmed";

  /** The peer group of a rule for the endpoint's own host. An exposed host is its only member. */
  public static final String HOST = "host";

  /**
   * The attributes of an endpoint that policy enforcement uses.
   *
   * @param localId its ID if it is on this host
   * @param allowed further addresses that it may use
   */
  public record Identity(
      @Nullable String localId,
      MacAddress mac,
      List<IpPrefix> allowed,
      List<String> groups,
      SortedMap<String, PortRange> namedPorts) {}

  /** An endpoint of this host, and the identity that policies see. */
  public record Port(LocalPort port, Identity identity) {}

  public FilterNetwork {
    policies = IndexedPolicies.of(policies);
  }

  /** A network in which no policy selects a remote endpoint. */
  public FilterNetwork(
      int vni,
      boolean known,
      List<FilterPolicy> policies,
      PersistentMap<String, Port> ports,
      PersistentMap<InetAddress, Identity> addresses,
      List<IpPrefix> gateway,
      PersistentMap<String, List<PortRange>> preserved) {
    this(
        vni,
        known,
        policies,
        ports,
        addresses,
        gateway,
        preserved,
        PersistentMap.empty(),
        List.of());
  }

  /** Whether the network has any policy, even one that selects no endpoint. */
  public boolean hasPolicies() {
    return !policies.isEmpty() || !catalog.isEmpty();
  }

  /** A network without endpoints or policies. */
  public static FilterNetwork empty(int vni) {
    return new FilterNetwork(
        vni,
        false,
        List.of(),
        PersistentMap.empty(),
        PersistentMap.empty(AddressOrder.BY_OCTETS),
        List.of(),
        PersistentMap.empty());
  }

  /** The outside addresses that may connect to a port of the local endpoint with this MAC. */
  public List<IpBlock> outsideClients(@Nullable MacAddress mac, PortRange target) {
    return ports.values().stream()
        .filter(port -> known && port.port().mac().equals(mac))
        .flatMap(port ->
            selecting(port, PolicyDirection.INGRESS).isEmpty()
                ? IpBlock.ANY.stream()
                : rulesFor(port, target).flatMap(rule -> rule.blocks().stream()))
        .toList();
  }

  /** The ingress rules of a local endpoint that cover one of its ports. */
  Stream<FilterPolicy.Rule> rulesFor(Port port, PortRange target) {
    return selecting(port, PolicyDirection.INGRESS).stream()
        .flatMap(policy -> policy.rules().stream())
        .filter(rule ->
            rule.allPorts()
                || Stream.concat(
                        rule.ports().stream(),
                        rule.namedPorts().stream()
                            .flatMap(name -> name.resolve(port.identity().namedPorts()).stream()))
                    .anyMatch(range -> range.contains(target)));
  }

  /** Whether a local endpoint's ingress rules also apply to its container's published ports. */
  public boolean filtersPublished(Port port) {
    return !port.port().isPod() && !selecting(port, PolicyDirection.INGRESS).isEmpty();
  }

  /** The policies that isolate a local endpoint in one direction. */
  public List<FilterPolicy> selecting(Port port, PolicyDirection direction) {
    return IndexedPolicies.of(policies)
        .selecting(port.identity().groups())
        .filter(policy -> policy.direction() == direction)
        .toList();
  }
}
