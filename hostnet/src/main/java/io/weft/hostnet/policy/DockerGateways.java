package io.weft.hostnet.policy;

import io.weft.linux.ip.MacAddress;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the ports of docker_gwbridge that could lead around a policy. Docker's interface on that
 * bridge is briefly usable before the router takes over, and for longer while the agent is down.
 * Docker does not report it, so it is found as the port that leads into the same namespace as an
 * endpoint's.
 */
final class DockerGateways {
  /**
   * The ports of docker_gwbridge whose containers are known.
   *
   * @param foreign those of containers on no Weft network
   * @param otherBridges the addresses of the host's other bridges, whose ports have similar names
   */
  record Ports(Map<String, String> byWeftPort, Set<String> foreign, Set<MacAddress> otherBridges) {
    static final Ports NONE = new Ports(Map.of(), Set.of(), Set.of());
  }

  private final Kernel host;
  private Map<String, LinkState> links = Map.of();
  private Ports ports = Ports.NONE;

  DockerGateways(Kernel host) {
    this.host = host;
  }

  Ports ports() {
    Map<String, LinkState> now = host.snapshot().links();
    if (!now.equals(links)) {
      links = now;
      ports =
          now.containsKey(DeviceNames.DOCKER_BRIDGE)
              ? discover()
              : new Ports(Map.of(), Set.of(), otherBridges());
    }
    return ports;
  }

  /**
   * The ports that may send while egress is filtered: the router's, and those of containers that no
   * egress policy selects.
   */
  List<SetElement> senders(DesiredPolicy desired) {
    Map<String, String> restricted = new HashMap<>(ports().byWeftPort());
    Set<String> open = new TreeSet<>(ports.foreign());
    open.addAll(restricted.values());
    open.add(DeviceNames.ROUTER_UPLINK);
    for (FilterNetwork network :
        restricted.isEmpty() ? List.<FilterNetwork>of() : desired.networks()) {
      for (FilterNetwork.Port port : network.ports().values()) {
        String device = port.port().deviceName();
        if (restricted.containsKey(device)
            && network.known()
            && network.selecting(port, PolicyDirection.EGRESS).isEmpty()) {
          restricted.remove(device);
        }
      }
    }
    restricted.values().forEach(open::remove);
    return open.stream()
        .map(port -> SetElement.of(SetNames.GATEWAYS, SetElement.device(port)))
        .toList();
  }

  /** Skips the ports that are down, as the router leaves them. */
  private Ports discover() {
    Map<Integer, String> byNamespace = new HashMap<>();
    Map<String, Integer> endpoints = new HashMap<>();
    for (LinkState link : links.values()) {
      LinkState.Peer peer = link.peer();
      if (peer != null && link.up() && DeviceNames.DOCKER_BRIDGE.equals(link.master())) {
        byNamespace.put(peer.namespace(), link.name());
      } else if (peer != null && DeviceNames.isPort(link.name())) {
        endpoints.put(link.name(), peer.namespace());
      }
    }
    // A container could move its Weft interface to a nested namespace, so an owner is remembered.
    Map<String, String> owned = new HashMap<>(ports.byWeftPort());
    owned.keySet().retainAll(endpoints.keySet());
    owned.values().retainAll(byNamespace.values());
    endpoints.forEach(
        (port, namespace) -> owned.computeIfAbsent(port, _ -> byNamespace.get(namespace)));
    Set<String> foreign = new HashSet<>(byNamespace.values());
    owned.values().forEach(foreign::remove);
    // While Docker has yet to move a Weft interface, a new port may belong to that container.
    if (links.keySet().stream().anyMatch(name -> name.startsWith(DeviceNames.DOCKER_PEER))) {
      foreign.retainAll(ports.foreign());
    }
    return new Ports(owned, foreign, otherBridges());
  }

  private Set<MacAddress> otherBridges() {
    Set<MacAddress> found = new HashSet<>();
    links.values().stream()
        .filter(link -> link.kind().equals(LinkState.BRIDGE))
        .flatMap(link -> Stream.ofNullable(link.mac()))
        .forEach(found::add);
    Optional.ofNullable(links.get(DeviceNames.DOCKER_BRIDGE))
        .map(LinkState::mac)
        .ifPresent(found::remove);
    return found;
  }
}
