package io.weft.hostnet.policy;

import io.weft.linux.ip.MacAddress;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.attach.Uplink;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Extends policy to the second interface that Docker gives a container. Docker does not report it,
 * so it is found as the port of {@link #BRIDGE} that leads into the same namespace as the
 * endpoint's. Until then any egress policy blocks the port.
 */
final class DockerGateways {
  static final String BRIDGE = Uplink.BRIDGE;

  /**
   * Stores {@link #gatewayOf} for the next agent, since a veth peer may have moved. No rule reads
   * this set.
   */
  static final NamedSet OWNERS = NamedSet.of("docker-owners", Field.IIFNAME, Field.OIFNAME);

  /**
   * The MAC address of {@link #BRIDGE}. Sampling by this address instead of by port covers a
   * container's first packets, which can precede the discovery of its port.
   */
  static final String SAMPLED = "flows-docker-bridge";

  /** The ports of containers on no Weft network, which must not use up the sampling rate. */
  static final String UNSAMPLED = "flows-docker-foreign";

  /**
   * The delay before a port counts as foreign. A starting container's port looks foreign until
   * Docker has moved its Weft interface too.
   */
  private static final Duration DISCOVERY = Duration.ofSeconds(5);

  private static final int MAX_DEPARTED = 256;

  /**
   * The ports of {@link #BRIDGE} whose containers are known.
   *
   * @param foreign those of containers on no Weft network
   * @param otherBridges the addresses of the host's other bridges, whose ports have similar names
   */
  record Ports(Map<String, String> byWeftPort, Set<String> foreign, Set<MacAddress> otherBridges) {
    static final Ports NONE = new Ports(Map.of(), Set.of(), Set.of());
  }

  private final Kernel host;
  private final DockerSources sources;

  /** Gateway ports by Weft port, for as long as both exist. */
  private final Map<String, String> gatewayOf = new TreeMap<>();

  /** When each gateway port was first seen without a Weft port, in nanoseconds. */
  private final Map<String, Long> foreignSince = new TreeMap<>();

  private Map<String, LinkState> links = Map.of();
  private Set<String> ports = Set.of();

  /** Weft ports by gateway port, including recently deleted ones; empty for others' containers. */
  private volatile Map<String, String> senders = Map.of();

  private volatile List<String> unpinned = List.of();
  private volatile List<InetAddress> bridgeAddresses = List.of();
  private Map<String, LinkState> listedLinks = Map.of();
  private Ports listed = Ports.NONE;
  private boolean stateful;
  private Map<String, List<String>> borrowed = Map.of();
  private DesiredPolicy planned = DesiredPolicy.NONE;
  private List<SetElement> elements = List.of();

  DockerGateways(Kernel host, Collection<SetElement> inherited) {
    this.host = host;
    sources = new DockerSources(host, inherited);
    for (SetElement element : inherited) {
      if (element.set().equals(OWNERS.name())) {
        String[] devices = element.key().split("\0+", -1);
        gatewayOf.put(devices[0], devices[1]);
      }
    }
  }

  List<SetElement> elements(DesiredPolicy desired, Layout layout) {
    Map<String, LinkState> before = layout.stateful() == stateful ? links : Map.of();
    stateful = layout.stateful();
    links = layout.stateful() || layout.uplinks() ? host.snapshot().links() : Map.of();
    if (!links.containsKey(BRIDGE)) {
      unpinned = List.of();
      return List.of();
    }
    if (!Objects.equals(links.get(BRIDGE), before.get(BRIDGE)) || bridgeAddresses.isEmpty()) {
      bridgeAddresses =
          host.addresses().stream()
              .filter(own -> own.device().equals(BRIDGE))
              .map(own -> own.prefix().address())
              .toList();
    }
    if (!stateful) {
      elements = links.equals(before) ? elements : sampleOnly();
    } else if (!links.equals(before)
        || !sources.arePinned(ports)
        || !localPart(desired).equals(localPart(planned))) {
      elements = classify(desired);
    }
    planned = desired;
    return elements;
  }

  /**
   * Finds the bridge's ports. While Docker has yet to move a Weft interface, a new port may belong
   * to that container, so it does not count as foreign.
   */
  Ports ports() {
    Map<String, LinkState> now = host.snapshot().links();
    if (!now.equals(listedLinks)) {
      listedLinks = now;
      Set<String> foreign = new HashSet<>(discover(now).keySet());
      gatewayOf.values().forEach(foreign::remove);
      if (now.values().stream().anyMatch(l -> DeviceNames.isPort(l.name()) && l.peer() == null)) {
        foreign.retainAll(listed.foreign());
      }
      listed = new Ports(Map.copyOf(gatewayOf), foreign, otherBridges(now));
    }
    return listed;
  }

  private static Set<MacAddress> otherBridges(Map<String, LinkState> links) {
    Set<MacAddress> found = new HashSet<>();
    links.values().stream()
        .filter(link -> link.kind().equals(LinkState.BRIDGE))
        .flatMap(link -> Stream.ofNullable(link.mac()))
        .forEach(found::add);
    Optional.ofNullable(links.get(BRIDGE)).map(LinkState::mac).ifPresent(found::remove);
    return found;
  }

  boolean isBridge(InetAddress ip) {
    return bridgeAddresses.contains(ip);
  }

  /** The elements of {@link #UNSAMPLED}, as of the last call of {@link #elements}. */
  List<SetElement> unsampled() {
    long now = System.nanoTime();
    foreignSince.keySet().removeIf(port -> !links.containsKey(port));
    return foreignSince.entrySet().stream()
        .filter(port -> now - port.getValue() > DISCOVERY.toNanos())
        .map(port -> SetElement.of(UNSAMPLED, SetElement.device(port.getKey())))
        .toList();
  }

  /** See {@link PolicyEnforcer#portOf}. */
  String portOf(String device) {
    String port = senders.getOrDefault(device, "");
    return port.isEmpty() ? device : port;
  }

  boolean isForeign(String device) {
    return "".equals(senders.get(device));
  }

  /** Sets the result of {@link RoutedEgress#borrowedPorts}. */
  void borrow(Map<String, List<String>> portsById) {
    borrowed = portsById;
  }

  /** The host-side interfaces through which an endpoint can send. */
  List<String> devicesOf(String endpointId) {
    String port = DeviceNames.port(endpointId);
    String link = DeviceNames.gateway(endpointId);
    String docker = gatewayOf.get(port);
    return Stream.concat(
            docker == null ? Stream.of(port, link) : Stream.of(port, link, docker),
            borrowed.getOrDefault(endpointId, List.of()).stream())
        .toList();
  }

  /** Reports a gateway port whose source addresses are not checked, if any. Thread-safe. */
  Optional<KernelSupport.Weakness> weakness() {
    return unpinned.stream()
        .findFirst()
        .map(
            cause ->
                new KernelSupport.Weakness(
                    "source addresses are not checked on " + BRIDGE + " port " + cause,
                    "give the agent access to Docker's network namespaces"));
  }

  private static List<Object> localPart(DesiredPolicy policy) {
    return policy.networks().stream()
        .<Object>flatMap(n -> Stream.of(n.policies(), n.ports()))
        .toList();
  }

  /** Updates {@link #gatewayOf}, and returns the index of each gateway port's peer. */
  private Map<String, Integer> discover(Map<String, LinkState> current) {
    Map<String, Integer> peers = new TreeMap<>();
    Map<Integer, String> byNamespace = new HashMap<>();
    Map<String, Integer> namespaces = new TreeMap<>();
    for (LinkState link : current.values()) {
      LinkState.Peer peer = link.peer();
      if (peer != null && BRIDGE.equals(link.master())) {
        byNamespace.put(peer.namespace(), link.name());
        peers.put(link.name(), peer.index());
      } else if (peer != null && DeviceNames.isPort(link.name())) {
        namespaces.put(link.name(), peer.namespace());
      }
    }
    gatewayOf.keySet().retainAll(namespaces.keySet());
    gatewayOf.values().retainAll(peers.keySet());
    namespaces.forEach((port, id) -> gatewayOf.computeIfAbsent(port, _ -> byNamespace.get(id)));
    // A second port into one namespace has no owner, and must stay blocked.
    Set<String> known = new HashSet<>(gatewayOf.values());
    namespaces.values().forEach(byNamespace::remove);
    known.addAll(byNamespace.values());
    peers.keySet().retainAll(known);
    rememberSenders(peers.keySet());
    Set<String> foreign = new HashSet<>(peers.keySet());
    gatewayOf.values().forEach(foreign::remove);
    foreignSince.keySet().retainAll(foreign);
    foreign.forEach(port -> foreignSince.putIfAbsent(port, System.nanoTime()));
    return peers;
  }

  private void rememberSenders(Set<String> gateways) {
    SequencedMap<String, String> next = new LinkedHashMap<>(senders);
    gateways.forEach(gateway -> next.putLast(gateway, next.getOrDefault(gateway, "")));
    gatewayOf.forEach((port, gateway) -> next.put(gateway, port));
    while (next.size() > gateways.size() + MAX_DEPARTED) {
      next.pollFirstEntry();
    }
    senders = next;
  }

  private List<SetElement> sampleOnly() {
    var _ = discover(links);
    unpinned = List.of();
    return sampled();
  }

  private List<SetElement> sampled() {
    return Optional.ofNullable(links.get(BRIDGE)).map(LinkState::mac).stream()
        .map(mac -> SetElement.of(SAMPLED, mac.octets()))
        .toList();
  }

  private List<SetElement> classify(DesiredPolicy desired) {
    Map<String, Integer> peers = discover(links);
    Set<String> owned = new HashSet<>();
    Map<String, String> unplanned = new HashMap<>(gatewayOf);
    List<String> failures = new ArrayList<>();
    List<SetElement> found = new ArrayList<>(sampled());
    for (FilterNetwork network : desired.networks()) {
      for (FilterNetwork.Port port : network.ports().values()) {
        String gateway = unplanned.remove(port.port().deviceName());
        if (gateway != null) {
          Elements.isolate(
              network, port, PolicyDirection.EGRESS, SetElement.device(gateway), found::add);
          if (!network.selecting(port, PolicyDirection.INGRESS).isEmpty()) {
            found.add(SetElement.of(SetNames.ISOLATED_GATEWAYS, SetElement.device(gateway)));
          }
          sources
              .pin(gateway, peers.getOrDefault(gateway, 0), port.port().netns())
              .ifPresent(failures::add);
          owned.add(gateway);
        }
      }
    }
    gatewayOf.forEach(
        (port, gateway) ->
            found.add(
                SetElement.of(OWNERS.name(), SetElement.device(port), SetElement.device(gateway))));
    found.addAll(sources.retain(peers.keySet()));
    unplanned.values().forEach(peers::remove);
    for (String device : peers.keySet()) {
      found.add(SetElement.of(SetNames.GATEWAYS, SetElement.device(device)));
    }
    ports = owned;
    unpinned = failures;
    return found;
  }
}
