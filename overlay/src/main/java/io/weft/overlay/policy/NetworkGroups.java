package io.weft.overlay.policy;

import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.planner.NetworkEndpoints;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.vxlan.collect.PersistentMap;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Tracks which endpoints of one network match each selector of its policies. */
final class NetworkGroups {
  private static final long UNKNOWN = -1;

  private final Set<String> withoutNamespace = new TreeSet<>();

  /** Matches by label set, for one plan: replicas share their labels. */
  private Map<Map<String, String>, List<String>> matches = new LinkedHashMap<>();

  private final Map<LabelSelector, String> selectorIds = new LinkedHashMap<>();
  private String name = "";
  private long revision = UNKNOWN;
  private List<PublishedAccess.Target> published = List.of();
  private List<Service> services = List.of();
  private List<Policy> definitions = List.of();
  private List<FilterPolicy> policies = List.of();
  private SortedMap<String, LabelSelector> selectors = new TreeMap<>();
  private PersistentMap<String, EndpointRecord> local = PersistentMap.empty();
  private PersistentMap<String, EndpointRecord> unconfirmed = PersistentMap.empty();
  private PersistentMap<InetAddress, PlacedEndpoint> holders =
      PersistentMap.empty(AddressOrder.BY_OCTETS);
  private PersistentMap<String, FilterNetwork.Port> ports = PersistentMap.empty();
  private PersistentMap<InetAddress, FilterNetwork.Identity> addresses =
      PersistentMap.empty(AddressOrder.BY_OCTETS);

  private PersistentMap<String, List<PortRange>> preserved = PersistentMap.empty();

  /** A network that has left the registry keeps its last policies. */
  FilterNetwork plan(
      RegistryView registry,
      NetworkEndpoints network,
      UnaryOperator<String> namespaces,
      List<IpPrefix> gateway,
      PersistentMap<String, EndpointRecord> nowUnconfirmed) {
    Set<String> changed = new TreeSet<>(withoutNamespace);
    network.local().diff(local, (id, _, _) -> changed.add(id));
    local = network.local();
    PersistentMap<String, EndpointRecord> wasUnconfirmed = unconfirmed;
    unconfirmed = nowUnconfirmed;
    if (network.known().isPresent()
        && isOutdated(registry, network.known().get())
        && compile(registry, network.known().get())) {
      changed.addAll(local.keySet());
      network.holders().forEach(this::updateAddress);
    }
    network.holders().diff(holders, (ip, _, holder) -> updateAddress(ip, holder));
    holders = network.holders();
    unconfirmed.diff(wasUnconfirmed, (id, _, _) -> updateAddresses(id));
    changed.forEach(id -> updatePort(id, namespaces));
    matches = new LinkedHashMap<>();
    return new FilterNetwork(
        network.vni(), revision != UNKNOWN, policies, ports, addresses, gateway, preserved);
  }

  Stream<String> selectedWithoutNamespace() {
    return withoutNamespace.stream()
        .map(id -> Objects.requireNonNull(ports.get(id)))
        .filter(
            port ->
                policies.stream()
                    .anyMatch(policy -> port.identity().groups().contains(policy.group())))
        .map(port -> port.port().deviceName());
  }

  private boolean isOutdated(RegistryView registry, Network network) {
    List<Service> before = services;
    services = registry.services();
    return revision != registry.policyRevision()
        || (!services.equals(before)
            && !published.equals(PublishedAccess.targets(registry, network)));
  }

  /** Returns whether the endpoints' identities may have changed. */
  private boolean compile(RegistryView registry, Network network) {
    name = network.name();
    revision = registry.policyRevision();
    boolean wasPublished = !published.isEmpty();
    published = PublishedAccess.targets(registry, network);
    definitions = registry.policiesOf(network);
    SortedMap<String, LabelSelector> before = selectors;
    selectors = new TreeMap<>();
    List<FilterPolicy> compiled = new ArrayList<>();
    for (Policy policy : definitions) {
      policy
          .directions()
          .forEach(
              (direction, rules) ->
                  compiled.add(
                      new FilterPolicy(
                          policy.id(),
                          group(policy.select()),
                          direction,
                          rules(direction, rules))));
    }
    selectorIds.values().retainAll(selectors.keySet());
    policies = List.copyOf(compiled);
    return !selectors.equals(before) || wasPublished || !published.isEmpty();
  }

  private List<FilterPolicy.Rule> rules(PolicyDirection direction, List<Policy.Rule> rules) {
    return Stream.concat(
            rules.stream().map(this::rule),
            PublishedAccess.gatewayRules(
                rules, direction == PolicyDirection.INGRESS ? published : List.of()))
        .toList();
  }

  private FilterPolicy.Rule rule(Policy.Rule rule) {
    return new FilterPolicy.Rule(
        rule.selectors().map(this::group).toList(),
        rule.peers().isEmpty() ? IpBlock.ANY : rule.blocks().toList(),
        rule.ports(),
        rule.namedPorts());
  }

  private String group(LabelSelector selector) {
    String id = selectorIds.computeIfAbsent(selector, LabelSelector::id);
    selectors.put(id, selector);
    return id;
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
            : addresses.with(
                ip, identity(holder.endpoint(), unconfirmed.containsKey(holder.endpoint().id())));
  }

  private void updatePort(String id, UnaryOperator<String> namespaces) {
    withoutNamespace.remove(id);
    preserved = preserved.without(id);
    EndpointRecord endpoint = local.get(id);
    if (endpoint == null || endpoint.gateway() != null) {
      ports = ports.without(id);
      return;
    }
    List<PortRange> targets = PublishedAccess.preservedPorts(endpoint, published);
    if (!targets.isEmpty()) {
      preserved = preserved.with(id, targets);
    }
    String netns = namespaces.apply(id);
    if (netns.isEmpty()) {
      withoutNamespace.add(id);
    }
    ports =
        ports.with(
            id,
            new FilterNetwork.Port(
                new LocalPort(id, endpoint.mac()), netns, identity(endpoint, false)));
  }

  private FilterNetwork.Identity identity(EndpointRecord endpoint, boolean isUnconfirmed) {
    boolean isLocal = endpoint.equals(local.get(endpoint.id()));
    return new FilterNetwork.Identity(
        isLocal ? endpoint.id() : null,
        endpoint.mac(),
        endpoint.allowedAddresses(),
        isUnconfirmed
            ? Stream.concat(groupsOf(endpoint).stream(), Stream.of(FilterNetwork.UNCONFIRMED))
                .toList()
            : groupsOf(endpoint),
        published.isEmpty()
            ? PolicyLabels.namedPorts(endpoint.labels())
            : PublishedAccess.namedPorts(definitions, endpoint, published));
  }

  /** No selector matches a gateway, whose address stands for masqueraded clients. */
  private List<String> groupsOf(EndpointRecord endpoint) {
    GatewayRole gateway = endpoint.gateway();
    if (gateway != null) {
      return gateway.publishes() ? List.of(PublishedAccess.GATEWAYS) : List.of();
    }
    return selectors.isEmpty()
        ? List.of()
        : matches.computeIfAbsent(endpoint.labels(), this::groups);
  }

  private List<String> groups(Map<String, String> labels) {
    Map<String, String> all = PolicyLabels.inNetwork(name, labels);
    return selectors.entrySet().stream()
        .filter(e -> e.getValue().matches(all))
        .map(Map.Entry::getKey)
        .toList();
  }
}
