package io.weft.hostnet.policy;

import io.weft.collect.PersistentMap;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.PolicyDirection;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Fills the sets of {@link PublishedRules}. A container is filtered if any of its endpoints is, and
 * the ingress rules of those endpoints then admit its clients.
 */
final class PublishedSets {
  static final String PREFIX = "published-";

  /** The ports of Docker's bridge whose containers are known not to be filtered. */
  static final String OPEN = PREFIX + "open";

  /** The MAC addresses of the bridges other than Docker's gateway bridge. */
  static final String OTHER_BRIDGES = PREFIX + "other-bridges";

  /** The addresses of filtered containers behind a gateway. */
  static final String FILTERED = PREFIX + "filtered";

  /** The addresses that are filtered only because of another endpoint of their container. */
  static final String BORROWED = PREFIX + "borrowed";

  /** Each filtered address, as both source and destination. */
  static final String SELF = PREFIX + "self";

  /** How long after its port appears a container may still be joining further networks. */
  private static final Duration STARTING = Duration.ofSeconds(5);

  /** When each Weft container's port of Docker's bridge was first seen, in nanoseconds. */
  private final Map<String, Long> seenNanos = new HashMap<>();

  /** The owners of each routed network's addresses, as last seen. */
  private Map<Integer, PersistentMap<InetAddress, FilterNetwork.Identity>> owners = Map.of();

  /** The addresses of local endpoints in routed networks, by endpoint ID. */
  private final Map<String, Set<InetAddress>> addresses = new HashMap<>();

  private Set<String> starting = Set.of();
  private List<Object> inputs = List.of();
  private List<SetElement> elements = List.of();

  private static String selected(int vni, FilterPolicy policy) {
    return PREFIX + SetNames.selected(vni, policy.group());
  }

  /** The elements while no policy filters published ports. */
  List<SetElement> none() {
    owners = Map.of();
    addresses.clear();
    seenNanos.clear();
    starting = Set.of();
    inputs = List.of();
    return List.of();
  }

  /** The elements, given the ports of {@link DockerGateways} as of this plan. */
  List<SetElement> elements(DesiredPolicy desired, DockerGateways.Ports docker) {
    starting = starting(docker);
    List<Object> next =
        List.of(
            docker,
            starting,
            desired.networks().stream()
                .map(n -> List.of(n.vni(), n.known(), n.policies(), n.ports(), n.gateway()))
                .toList());
    if (followAddresses(desired) || !next.equals(inputs)) {
      elements = classify(desired, docker);
    }
    inputs = next;
    return elements;
  }

  /** Whether the elements will change with time alone. */
  boolean isWaiting() {
    return !starting.isEmpty();
  }

  /** The ports whose containers may still be starting. Those of the first pass are older. */
  private Set<String> starting(DockerGateways.Ports docker) {
    long now = System.nanoTime();
    long since = inputs.isEmpty() ? now - STARTING.toNanos() : now;
    Set<String> ports = new HashSet<>(docker.byWeftPort().values());
    seenNanos.keySet().retainAll(ports);
    ports.removeIf(port -> now - seenNanos.computeIfAbsent(port, _ -> since) >= STARTING.toNanos());
    return ports;
  }

  /** Returns whether a local endpoint's addresses changed. */
  private boolean followAddresses(DesiredPolicy desired) {
    Map<Integer, PersistentMap<InetAddress, FilterNetwork.Identity>> next = new HashMap<>();
    desired.networks().stream()
        .filter(network -> !network.gateway().isEmpty())
        .forEach(network -> next.put(network.vni(), network.addresses()));
    Set<InetAddress> changed = new HashSet<>();
    var none = FilterNetwork.empty(0).addresses();
    for (int vni :
        Stream.concat(owners.keySet().stream(), next.keySet().stream()).distinct().toList()) {
      next.getOrDefault(vni, none)
          .diff(
              owners.getOrDefault(vni, none),
              (ip, old, now) -> {
                if (old != null && old.localId() != null) {
                  addresses.computeIfPresent(
                      old.localId(), (_, ips) -> ips.remove(ip) && ips.isEmpty() ? null : ips);
                  changed.add(ip);
                }
                if (now != null && now.localId() != null) {
                  addresses.computeIfAbsent(now.localId(), _ -> new HashSet<>()).add(ip);
                  changed.add(ip);
                }
              });
    }
    owners = next;
    return !changed.isEmpty();
  }

  private List<SetElement> classify(DesiredPolicy desired, DockerGateways.Ports docker) {
    Map<String, List<DesiredPolicy.Endpoint>> filters = desired.publishedFilters();
    List<SetElement> found = new ArrayList<>();
    Map<String, String> unplanned = new HashMap<>(docker.byWeftPort());
    Set<String> open = new HashSet<>(docker.foreign());
    Set<String> closed = new HashSet<>();
    for (FilterNetwork network : desired.networks()) {
      for (FilterNetwork.Port port : network.ports().values()) {
        List<DesiredPolicy.Endpoint> filtering =
            filters.getOrDefault(DesiredPolicy.containerOf(port), List.of());
        String device = network.known() ? unplanned.remove(port.port().deviceName()) : null;
        if (filtering.isEmpty()) {
          Stream.ofNullable(device).forEach(open::add);
          continue;
        }
        if (port.port().netns().isEmpty()
            && !docker.byWeftPort().containsKey(port.port().deviceName())) {
          // Its container is not known yet, and may have got its port through another network.
          closed.addAll(starting);
        }
        if (device != null) {
          closed.add(device);
        }

        for (InetAddress ip : addresses.getOrDefault(port.port().endpointId(), Set.of())) {
          ofAddress(ip, filtering, !network.filtersPublished(port), found);
        }
      }
    }
    docker.otherBridges().forEach(mac -> found.add(SetElement.of(OTHER_BRIDGES, mac.octets())));
    closed.addAll(unplanned.values());
    open.removeAll(closed);
    open.forEach(device -> found.add(SetElement.of(OPEN, SetElement.device(device))));
    return found;
  }

  private static void ofAddress(
      InetAddress ip,
      List<DesiredPolicy.Endpoint> filtering,
      boolean borrowed,
      List<SetElement> out) {
    boolean ipv6 = ip instanceof Inet6Address;
    byte[] key = ip.getAddress();
    out.add(SetElement.of(SetNames.family(SELF, ipv6), key, key));
    Stream.concat(Stream.of(FILTERED, borrowed ? BORROWED : null), selectedSets(filtering))
        .filter(Objects::nonNull)
        .forEach(set -> out.add(SetElement.of(SetNames.family(set, ipv6), key)));
  }

  private static Stream<String> selectedSets(List<DesiredPolicy.Endpoint> filtering) {
    return filtering.stream()
        .flatMap(each ->
            each.network().selecting(each.port(), PolicyDirection.INGRESS).stream()
                .map(policy -> selected(each.network().vni(), policy)));
  }
}
