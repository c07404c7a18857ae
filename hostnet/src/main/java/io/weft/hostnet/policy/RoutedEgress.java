package io.weft.hostnet.policy;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.RoutedEndpoint;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Applies an endpoint's egress policy to the packets that a gateway takes past its bridge port.
 * There are two kinds:
 *
 * <ul>
 *   <li>A container on several networks has its default route in only one of them. The policies of
 *       all its endpoints apply to that traffic, which is identified by the port that it leaves by.
 *       {@link RouterRules} does the same for the Docker router, with the sets of this class.
 *   <li>An exposed host that has a gateway sends straight into the bridge. That traffic is
 *       identified by its source address.
 * </ul>
 *
 * <p>Rules exist only for the sets that have elements, so other hosts pay nothing.
 */
final class RoutedEgress {
  static final String PREFIX = "routed-";
  private static final String ISOLATED = PREFIX + "isolated";

  /** The addresses of the containers whose published ports the agent's proxy serves. */
  static final String PROXIED = PREFIX + "proxied";

  /** The ports through which isolated containers reach a gateway. */
  static final NamedSet PORTS = NamedSet.of(ISOLATED, Field.IIFNAME);

  private PersistentMap<String, RoutedEndpoint> published = PersistentMap.empty();

  /** The routed endpoints of containers that are on several networks. */
  private PersistentMap<String, RoutedEndpoint> withSiblings = PersistentMap.empty();

  private List<Object> inputs = List.of();
  private Map<String, List<String>> borrowed = Map.of();

  /**
   * Updates the sets. It visits the containers only if a local endpoint or its policies changed.
   */
  void update(DesiredState state, Kernel host, Elements elements) {
    state
        .published()
        .diff(
            published,
            (id, _, now) -> {
              withSiblings =
                  withSiblings.with(id, now == null || now.siblings().isEmpty() ? null : now);
              elements.replace(
                  "proxied " + id,
                  now == null || !now.isProxied()
                      ? List.of()
                      : now.addresses().stream()
                          .map(ip -> HostRules.element(PROXIED, ip))
                          .toList());
            });
    published = state.published();
    DesiredPolicy policy = state.policy();
    PersistentMap<String, RoutedEndpoint> containers =
        policy.anyEgress() || policy.networks().stream().anyMatch(FilterNetwork::hasPolicies)
            ? withSiblings
            : PersistentMap.empty();
    List<Object> next =
        containers.isEmpty()
            ? List.of()
            : List.of(
                containers,
                policy.networks().stream()
                    .map(n -> List.of(n.vni(), n.known(), n.policies(), n.ports()))
                    .toList());
    if (!next.equals(inputs)) {
      List<SetElement> found = new ArrayList<>();
      containers.forEach((id, endpoint) -> ofContainer(policy, id, endpoint, found));
      elements.replace("routed-containers", found);
      borrowed = portsBySibling(containers);
    }
    inputs = next;
    List<SetElement> exposed = new ArrayList<>();
    if (policy.anyEgress()) {
      state.networks().forEach(network -> ofHost(policy, network, host, exposed));
    }
    elements.replace("routed-host", exposed);
  }

  private static void ofContainer(
      DesiredPolicy policy, String id, RoutedEndpoint endpoint, List<SetElement> out) {
    PolicyDirection in = PolicyDirection.INGRESS;
    PolicyDirection away = PolicyDirection.EGRESS;
    ofContainer(policy, id, endpoint, in, RouterRules.shared(in).name(), out);
    ofContainer(
        policy,
        id,
        endpoint,
        away,
        endpoint.outbound() ? ISOLATED : RouterRules.shared(away).name(),
        out);
  }

  private static void ofContainer(
      DesiredPolicy policy,
      String id,
      RoutedEndpoint endpoint,
      PolicyDirection direction,
      String isolated,
      List<SetElement> out) {
    if (direction == PolicyDirection.EGRESS && !policy.anyEgress()) {
      return;
    }
    List<String> sets =
        endpoint.siblings().stream()
            .flatMap(other -> setsOf(policy, other, direction, isolated))
            .toList();
    if (!sets.isEmpty()) {
      Stream.concat(sets.stream(), setsOf(policy, id, direction, isolated))
          .forEach(set -> out.add(SetElement.of(set, SetElement.device(DeviceNames.port(id)))));
    }
  }

  private static void ofHost(
      DesiredPolicy policy, DesiredNetwork network, Kernel host, List<SetElement> out) {
    DesiredGateway gateway = network.routing().gateway();
    String exposed = DeviceNames.exposed(network.vni());
    // A host with CNI containers must reach them, for health probes.
    if (gateway == null
        || gateway.defaultRoute()
        || !host.snapshot().links().containsKey(exposed)) {
      return;
    }
    for (InterfaceAddress own : host.addresses()) {
      if (own.device().equals(exposed)) {
        InetAddress ip = own.prefix().address();
        policy.networks().stream()
            .flatMap(n -> Stream.ofNullable(n.addresses().get(ip)))
            .flatMap(owner -> Stream.ofNullable(owner.localId()))
            .flatMap(id -> setsOf(policy, id, PolicyDirection.EGRESS, ISOLATED))
            .forEach(set ->
                out.add(
                    SetElement.of(SetNames.family(set, own.prefix().isIpv6()), ip.getAddress())));
      }
    }
  }

  /**
   * The names of the sets that an endpoint belongs to. An endpoint whose labels or policies are not
   * known yet counts as isolated.
   */
  static Stream<String> setsOf(
      DesiredPolicy policy, String endpointId, PolicyDirection direction, String isolated) {
    for (FilterNetwork network : policy.networks()) {
      FilterNetwork.Port port = network.ports().get(endpointId);
      if (port != null && network.known()) {
        return network.selecting(port, direction).stream()
            .flatMap(p -> Stream.of(isolated, selected(network.vni(), p)));
      }
    }
    return Stream.of(isolated);
  }

  private static String selected(int vni, FilterPolicy policy) {
    return PREFIX + SetNames.selected(vni, policy.group());
  }

  /**
   * The host-side interfaces through which an endpoint can send, including other endpoints' ports
   * that carry its outbound traffic.
   */
  List<String> devicesOf(String endpointId) {
    return Stream.concat(
            Stream.of(DeviceNames.port(endpointId), DeviceNames.gateway(endpointId)),
            borrowed.getOrDefault(endpointId, List.of()).stream())
        .toList();
  }

  private static Map<String, List<String>> portsBySibling(Map<String, RoutedEndpoint> containers) {
    Map<String, List<String>> ports = new TreeMap<>();
    containers.forEach((id, endpoint) -> {
      for (String sibling : endpoint.siblings()) {
        ports.computeIfAbsent(sibling, _ -> new ArrayList<>()).add(DeviceNames.port(id));
      }
    });
    return ports;
  }

  /** Adds the containers' rules to the chain that delivers frames to a gateway. */
  static void forContainers(Ruleset rules, Layout layout, DirectionRules egress, String base) {
    if (!layout.hasElements(ISOLATED)) {
      return;
    }
    String chain = "egress-routed";
    rules.rule(base).in(PORTS).jump(chain);
    egress.acceptDiscovery(chain);
    // The host's copy of a flooded frame is no denial.
    rules.rule(chain).has(Field.DESTINATION_MAC_FIRST_BYTE, 1, 1).drop();
    for (Layout.Network network : layout.networks()) {
      for (IpPrefix own : network.gateway()) {
        // Within a network, only that network's policies decide.
        rules
            .rule(chain)
            .in(NamedSet.of(SetNames.ports(network.vni()), Field.IIFNAME))
            .family(own.isIpv6())
            .within(
                Field.destination(own.isIpv6()),
                IpPrefix.around(own.ip(), own.length()),
                List.of(IpPrefix.host(own.address())))
            .leave();
      }
    }
    decide(rules, layout, egress, chain, set -> NamedSet.of(set, Field.IIFNAME));
  }

  /** Adds the exposed host's rules to an output chain, which {@code base} creates if needed. */
  static void forHost(Ruleset rules, Layout layout, DirectionRules egress, Supplier<String> base) {
    for (boolean ipv6 : Protocols.FAMILIES) {
      Function<String, NamedSet> sets =
          set -> NamedSet.of(SetNames.family(set, ipv6), Field.source(ipv6));
      if (layout.hasElements(sets.apply(ISOLATED).name())) {
        String chain = SetNames.family("egress-host", ipv6);
        rules.rule(base.get()).family(ipv6).in(sets.apply(ISOLATED)).jump(chain);
        egress.acceptDiscovery(chain);
        decide(rules, layout, egress, chain, sets);
      }
    }
  }

  /** Ends a chain with the verdict of all policies that have elements in {@code sets}. */
  static void decide(
      Ruleset rules,
      Layout layout,
      DirectionRules egress,
      String chain,
      Function<String, NamedSet> sets) {
    String deny = "deny-" + chain;
    egress.acceptReplies(chain);
    forSelecting(
        layout,
        egress,
        sets,
        (selection, selected) -> egress.apply(selection, selected, chain, deny));
    rules.rule(chain).jump(deny);
    rules.rule(deny).jump(egress.drop);
  }

  /** Passes each selection that has elements in {@code sets}, and the set of what it selects. */
  static void forSelecting(
      Layout layout,
      DirectionRules direction,
      Function<String, NamedSet> sets,
      BiConsumer<Selection, NamedSet> action) {
    for (Selection selection : direction.selections()) {
      NamedSet selected = sets.apply(PREFIX + selection.selected());
      if (layout.hasElements(selected.name())) {
        action.accept(selection, selected);
      }
    }
  }
}
