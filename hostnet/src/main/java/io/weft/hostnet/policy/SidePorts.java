package io.weft.hostnet.policy;

import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the <em>side ports</em>: the ports by which containers are also connected to other bridges,
 * such as Docker's own. No engine reports them, so each is found as a port that leads into the same
 * namespace as an endpoint's. It fills the sets of {@link SideRules}.
 */
public final class SidePorts {
  private static final String PREFIX = RoutedEgress.PREFIX + "side-";
  static final String ALL = PREFIX + "ports";
  static final String BRIDGES = PREFIX + "bridges";

  /** The host's addresses on those bridges. */
  static final String BRIDGE_ADDRESSES = PREFIX + "addresses";

  private Map<String, LinkState> links = Map.of();
  private volatile Map<String, List<String>> owners = Map.of();
  private List<String> unmoved = List.of();
  private List<Object> inputs = List.of();
  private Map<String, List<String>> byEndpoint = Map.of();

  /** The set of the side ports that are isolated in one direction. */
  static String isolated(PolicyDirection direction) {
    return PREFIX + direction;
  }

  /** The Weft ports of each side port's container. Thread-safe. */
  public Map<String, List<String>> owners() {
    return owners;
  }

  /** The side ports of an endpoint's container. */
  public List<String> of(String endpointId) {
    return byEndpoint.getOrDefault(DeviceNames.port(endpointId), List.of());
  }

  /** Returns whether the side ports have changed. */
  boolean follow(Kernel host) {
    Map<String, LinkState> now = host.snapshot().links();
    if (now.equals(links)) {
      return false;
    }
    links = now;
    List<Object> before = List.of(owners, unmoved);
    discover();
    return !before.equals(List.of(owners, unmoved));
  }

  private void discover() {
    List<LinkState> foreign = links.values().stream().filter(this::isOnOtherBridge).toList();
    Map<Integer, List<String>> endpoints = new HashMap<>();
    boolean starting = false;
    for (LinkState link : foreign.isEmpty() ? List.<LinkState>of() : links.values()) {
      starting |= link.name().startsWith(DeviceNames.DOCKER_PEER);
      if (link.peer() != null && DeviceNames.isPort(link.name())) {
        endpoints.computeIfAbsent(link.peer().namespace(), _ -> new ArrayList<>()).add(link.name());
      }
    }
    Map<String, List<String>> found = new TreeMap<>();
    Map<String, List<String>> inverse = new HashMap<>();
    for (LinkState link : foreign) {
      // A container could move an interface to a nested namespace, so its owners are remembered.
      List<String> ports =
          Stream.concat(
                  owners.getOrDefault(link.name(), List.of()).stream().filter(links::containsKey),
                  Stream.ofNullable(link.peer())
                      .flatMap(
                          peer -> endpoints.getOrDefault(peer.namespace(), List.of()).stream()))
              .distinct()
              .toList();
      if (!ports.isEmpty()) {
        found.put(link.name(), ports);
      }
      ports.forEach(port -> inverse.computeIfAbsent(port, _ -> new ArrayList<>()).add(link.name()));
    }
    owners = found;
    byEndpoint = inverse;
    // Before Docker 28, all interfaces move at once, just before the process starts.
    unmoved =
        starting
            ? foreign.stream()
                .filter(link -> link.peer() == null && link.name().startsWith("veth"))
                .map(LinkState::name)
                .toList()
            : List.of();
  }

  private boolean isOnOtherBridge(LinkState link) {
    String master = link.master();
    return master != null
        && link.kind().equals(LinkState.VETH)
        && !master.equals(DeviceNames.DOCKER_BRIDGE)
        && !master.startsWith(DeviceNames.BRIDGE)
        && Optional.ofNullable(links.get(master))
            .filter(m -> m.kind().equals(LinkState.BRIDGE))
            .isPresent();
  }

  /** Updates the sets, if the side ports or their containers' policies have changed. */
  void update(DesiredPolicy policy, Kernel host, Elements elements) {
    var _ = follow(host);
    List<Object> next =
        owners.isEmpty() && unmoved.isEmpty()
            ? List.of()
            : List.of(
                owners,
                unmoved,
                host.addresses(),
                policy.anyEgress(),
                policy.anyIngress(),
                policy.networks().stream()
                    .map(n -> List.of(n.vni(), n.known(), n.policies(), n.ports()))
                    .toList());
    if (next.equals(inputs)) {
      return;
    }
    inputs = next;
    List<SetElement> found = new ArrayList<>();
    Set<String> bridges = new HashSet<>();
    for (String name : Stream.concat(owners.keySet().stream(), unmoved.stream()).toList()) {
      if (ofPort(policy, name, found)) {
        bridges.add(Objects.requireNonNull(links.get(name)).master());
      }
    }
    bridges.forEach(bridge -> found.add(SetElement.of(BRIDGES, SetElement.device(bridge))));
    host.addresses().stream()
        .filter(own -> bridges.contains(own.device()))
        .forEach(own -> found.add(HostRules.element(BRIDGE_ADDRESSES, own.prefix().address())));
    elements.replace("side-ports", found);
  }

  /**
   * Adds a side port's elements. Returns false for a pod's, since Kubernetes filters only one
   * interface.
   */
  private boolean ofPort(DesiredPolicy policy, String name, List<SetElement> out) {
    List<String> ports = owners.getOrDefault(name, List.of());
    List<DesiredPolicy.Endpoint> planned =
        ports.stream().flatMap(port -> planned(policy, port)).toList();
    if (planned.stream().anyMatch(each -> each.port().port().isPod())) {
      return false;
    }
    byte[] device = SetElement.device(name);
    out.add(SetElement.of(ALL, device));
    for (PolicyDirection direction : PolicyDirection.values()) {
      boolean ingress = direction == PolicyDirection.INGRESS;
      if ((ports.isEmpty() || planned.size() < ports.size())
          && (ingress ? policy.anyIngress() : policy.anyEgress())) {
        out.add(SetElement.of(isolated(direction), device)); // its labels are not known yet
      }
      for (DesiredPolicy.Endpoint each : planned) {
        RoutedEgress.setsOf(policy, each.port().port().endpointId(), direction, isolated(direction))
            .forEach(set -> out.add(SetElement.of(set, device)));
      }
    }
    planned.forEach(each ->
        each.port()
            .identity()
            .namedPorts()
            .forEach((port, number) ->
                out.add(Elements.withPort(SetNames.localPort(port), device, number))));
    return true;
  }

  private static Stream<DesiredPolicy.Endpoint> planned(DesiredPolicy policy, String port) {
    String id = port.substring(DeviceNames.PORT.length());
    return policy.networks().stream()
        .flatMap(network ->
            network.ports().range(id, id + Character.MAX_VALUE).values().stream()
                .map(found -> new DesiredPolicy.Endpoint(network, found)));
  }
}
