package io.weft.overlay.policy;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.planner.NetworkEndpoints;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.records.PublishedPort;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.LocalWorkload;
import io.weft.vxlan.desired.PolicyGroup;
import io.weft.vxlan.desired.PortRange;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tracks which endpoints of one network match each selector of its policies. */
final class NetworkGroups {

  private final Set<String> withoutNamespace = new TreeSet<>();

  /** Matches by label set, for one plan: replicas share their labels. */
  private Map<Map<String, String>, List<String>> matches = new LinkedHashMap<>();

  private final PortPolicies policies = new PortPolicies();
  private final NodeAddresses nodes = new NodeAddresses();
  private boolean known;
  private List<IpPrefix> subnets = List.of();
  private List<PublishedAccess.Target> published = List.of();
  private List<Service> services = List.of();
  private NetworkPolicies definitions = NetworkPolicies.NONE;
  private PersistentMap<String, PolicyGroup> catalog = PersistentMap.empty();
  private PersistentMap<String, EndpointRecord> local = PersistentMap.empty();
  private PersistentMap<String, LocalPort> localPorts = PersistentMap.empty();
  private PersistentMap<String, EndpointRecord> unconfirmed = PersistentMap.empty();
  private PersistentMap<InetAddress, PlacedEndpoint> holders =
      PersistentMap.empty(AddressOrder.BY_OCTETS);
  private PersistentMap<String, FilterNetwork.Port> ports = PersistentMap.empty();
  private PersistentMap<InetAddress, FilterNetwork.Identity> addresses =
      PersistentMap.empty(AddressOrder.BY_OCTETS);

  private PersistentMap<String, List<PortRange>> preserved = PersistentMap.empty();

  /** Plans the network's policy. A network that has left the registry keeps its last policies. */
  FilterNetwork plan(
      RegistryView registry,
      PolicyIndex index,
      NetworkEndpoints network,
      List<IpPrefix> gateway,
      PersistentMap<String, EndpointRecord> nowUnconfirmed) {
    Set<String> changed = new TreeSet<>();
    network.local().diff(local, (id, _, _) -> changed.add(id));
    local = network.local();
    network
        .ports()
        .diff(
            localPorts,
            (_, old, port) -> changed.add(Objects.requireNonNullElse(port, old).endpointId()));
    localPorts = network.ports();
    PersistentMap<String, EndpointRecord> wasUnconfirmed = unconfirmed;
    unconfirmed = nowUnconfirmed;
    Network definition = network.known().orElse(null);
    if (definition != null) {
      IpPrefix subnet6 = definition.subnet6();
      subnets =
          subnet6 == null ? List.of(definition.subnet()) : List.of(definition.subnet(), subnet6);
    }
    if (definition != null
        && (!known || isOutdated(registry, index, definition))
        && follow(registry, index, definition)) {
      changed.addAll(local.keySet());
      network.holders().forEach(this::updateAddress);
    }
    network.holders().diff(holders, (ip, _, holder) -> updateAddress(ip, holder));
    holders = network.holders();
    followNodes();
    unconfirmed.diff(wasUnconfirmed, (id, _, _) -> updateAddresses(id));
    changed.forEach(this::updatePort);
    matches = new LinkedHashMap<>();
    return new FilterNetwork(
        network.vni(),
        known,
        policies.update(ports, catalog),
        ports,
        addresses,
        gateway,
        preserved,
        catalog,
        subnets);
  }

  Stream<String> selectedWithoutNamespace() {
    return withoutNamespace.stream()
        .map(id -> Objects.requireNonNull(ports.get(id)))
        .filter(port ->
            port.identity().groups().stream()
                .map(PortPolicies::selectorOf)
                .anyMatch(catalog::containsKey))
        .map(port -> port.port().deviceName());
  }

  private boolean isOutdated(RegistryView registry, PolicyIndex index, Network network) {
    List<Service> before = services;
    services = registry.services();
    return !definitions.equals(index.in(network.name()))
        || (!services.equals(before)
            && !published.equals(PublishedAccess.targets(registry, network)));
  }

  /** Returns whether the endpoints' identities may have changed. */
  private boolean follow(RegistryView registry, PolicyIndex index, Network network) {
    known = true;
    services = registry.services();
    List<PublishedAccess.Target> wasPublished = published;
    published = PublishedAccess.targets(registry, network);
    NetworkPolicies before = definitions;
    definitions = index.in(network.name());
    Set<String> addedOrRemoved = new TreeSet<>();
    definitions
        .groups()
        .diff(
            before.groups(),
            (id, old, group) -> {
              updateCatalog(id, group);
              if (old == null || group == null) {
                addedOrRemoved.add(id);
              }
            });
    if (!published.equals(wasPublished)) {
      definitions.groups().forEach(this::updateCatalog);
    }
    return !addedOrRemoved.isEmpty() || !wasPublished.isEmpty() || !published.isEmpty();
  }

  private void followNodes() {
    Set<String> before = nodes.inUse();
    nodes
        .update(definitions.ingressBlocks(), holders)
        .forEach(ip -> updateAddress(ip, holders.get(ip)));
    if (!before.equals(nodes.inUse())) {
      definitions.groups().forEach(this::updateCatalog);
    }
  }

  private void updateCatalog(String id, NetworkPolicies.@Nullable Group group) {
    catalog =
        group == null || group.policies().isEmpty()
            ? catalog.without(id)
            : catalog.with(
                id,
                new CompiledGroup(
                    id,
                    group.selector().equals(LabelSelector.ALL),
                    group.policies(),
                    published,
                    nodes.inUse()));
  }

  private void updateAddresses(String id) {
    EndpointRecord endpoint = local.get(id);
    if (endpoint != null) {
      endpoint.ips().forEach(ip -> updateAddress(ip, holders.get(ip)));
    }
  }

  private void updateAddress(InetAddress ip, @Nullable PlacedEndpoint holder) {
    addresses =
        holder == null
            ? addresses.without(ip)
            : addresses.with(ip, identity(holder.endpoint(), addressGroups(ip, holder.endpoint())));
  }

  private void updatePort(String id) {
    withoutNamespace.remove(id);
    preserved = preserved.without(id);
    EndpointRecord endpoint = local.get(id);
    LocalPort port = localPorts.get(DeviceNames.port(id));
    if (endpoint == null || port == null) {
      ports = ports.without(id);
      policies.admitHost(id, List.of());
      return;
    }
    List<PortRange> targets = PublishedAccess.preservedPorts(endpoint, published);
    if (!targets.isEmpty()) {
      preserved = preserved.with(id, targets);
    }
    if (port.netns().isEmpty()) {
      withoutNamespace.add(id);
    }
    List<String> byImage =
        definitions.imageGroupsOf(endpoint.labels()).stream()
            .map(PortPolicies.BY_IMAGE::concat)
            .toList();
    List<PortRange> forHost = PublishedPort.forHost(endpoint.labels());
    Stream<String> own = forHost.isEmpty() ? Stream.of() : Stream.of(PortPolicies.LOOPBACK + id);
    policies.admitHost(id, forHost);
    ports =
        ports.with(
            id,
            new FilterNetwork.Port(
                port, identity(endpoint, Stream.concat(byImage.stream(), own).toList())));
  }

  private List<String> addressGroups(InetAddress ip, EndpointRecord owner) {
    List<String> groups = new ArrayList<>(nodes.groupsOf(ip));
    if (unconfirmed.containsKey(owner.id())) {
      groups.add(FilterNetwork.UNCONFIRMED);
    }
    if (local.containsKey(owner.id())
        && WeftLabels.kind(owner.labels()) == LocalWorkload.Kind.HOST) {
      groups.add(FilterNetwork.HOST);
    }
    return groups;
  }

  private FilterNetwork.Identity identity(EndpointRecord endpoint, List<String> moreGroups) {
    boolean isLocal = endpoint.equals(local.get(endpoint.id()));
    return new FilterNetwork.Identity(
        isLocal ? endpoint.id() : null,
        endpoint.mac(),
        endpoint.allowedAddresses(),
        moreGroups.isEmpty()
            ? groupsOf(endpoint)
            : Stream.concat(groupsOf(endpoint).stream(), moreGroups.stream()).toList(),
        published.isEmpty()
            ? PolicyLabels.namedPorts(endpoint.labels())
            : PublishedAccess.namedPorts(definitions, endpoint, published));
  }

  /**
   * The groups that an endpoint belongs to. No selector matches a gateway, whose address stands for
   * masqueraded clients.
   */
  private List<String> groupsOf(EndpointRecord endpoint) {
    GatewayRole gateway = endpoint.gateway();
    if (gateway != null) {
      return gateway.publishes() ? List.of(PublishedAccess.GATEWAYS) : List.of();
    }
    return definitions.isEmpty()
        ? List.of()
        : matches.computeIfAbsent(endpoint.labels(), definitions::groupsOf);
  }
}
