package io.weft.hostnet.policy;

import static io.weft.linux.nftables.Field.IIFNAME;
import static io.weft.linux.nftables.Field.OIFNAME;
import static io.weft.linux.nftables.TableChange.FORWARD;
import static io.weft.linux.nftables.TableChange.INPUT;
import static io.weft.linux.nftables.TableChange.POSTROUTING;
import static io.weft.linux.nftables.TableChange.PREROUTING;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.PartCache;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PolicyDirection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Assembles a table: which hook runs which rules. The bridge and inet families number their hooks
 * alike.
 *
 * <p>On a host with a policy, a packet passes these chains. They are in the bridge table unless
 * noted.
 *
 * <ul>
 *   <li>From any endpoint: {@code prerouting} checks the source addresses. With br_netfilter, the
 *       inet chain {@code tracked} then marks replies for the bridge rules.
 *   <li>To another endpoint or a tunnel: {@code forward-egress} applies the sender's policy, and
 *       {@code forward-ingress} the receiver's. Frames to a port that is not in the plan are
 *       dropped.
 *   <li>To the host: {@code input} drops the frame, unless the network is routed. In that case it
 *       applies the sender's egress policy.
 *   <li>From or through the host to an endpoint: the inet chains {@code routed} and {@code output}
 *       mark replies and the host's own packets. The bridge's {@code output} accepts replies and a
 *       node's packets to its pods, and applies ingress policy to the rest.
 *   <li>To or from the Docker router: as between two endpoints, with the additions of {@link
 *       RouterRules}.
 *   <li>Straight through {@code docker_gwbridge}, before the router takes over: {@code prerouting}
 *       marks the ports that may send, and the inet table drops the rest. {@link PublishedRules}
 *       covers the way in.
 *   <li>Between a container's other bridge and the host: see {@link SideRules}.
 *   <li>Over an endpoint's gateway link: the inet chain {@code forward} applies egress policy and
 *       lets only replies in. The inet chain {@code input} keeps the link from reaching the host.
 * </ul>
 */
final class BaseChains {

  /** The prefix of link-local MACs (01:80:c2:...), whose frames skip the prerouting hook. */
  private static final int LINK_LOCAL_MACS = 0x0180;

  /** A chain priority after the host's mangle rules, which may overwrite marks. */
  private static final int LATE = 1_000;

  private static final NamedSet GATEWAYS = NamedSet.of(SetNames.GATEWAYS, IIFNAME);

  private final Ruleset rules;
  private final Layout layout;
  private final boolean owned;
  private final boolean marksReplies;
  private final DirectionRules egress;

  private BaseChains(Ruleset rules, Layout layout, boolean owned) {
    this.rules = rules;
    this.layout = layout;
    this.owned = owned;
    marksReplies = layout.kernel().conntrack() == KernelSupport.Conntrack.BR_NETFILTER;
    egress = new DirectionRules(rules, layout, PolicyDirection.EGRESS);
  }

  /**
   * The ruleset of one of the {@link PolicyTables}; empty if the table is not needed. {@code
   * gatewaysMarked} is false until the bridge table marks the packets of Docker's known ports.
   */
  static Ruleset render(
      Table table, PartCache parts, Layout layout, boolean owned, boolean gatewaysMarked) {
    BaseChains chains = new BaseChains(new Ruleset(table, parts), layout, owned);
    if (table.isBridge() && layout.needsTables()) {
      chains.bridge();
    } else if (!table.isBridge()) {
      chains.setZones();
      if (layout.stateful()) {
        chains.inet(gatewaysMarked);
      }
      if (layout.gatewayLinks()) {
        chains.logFlows(DeviceNames.GATEWAY);
        chains.logGatewayDns();
      }
    }
    return chains.rules;
  }

  private void bridge() {
    rules.declare(NamedSet.of(SetNames.REVISION, Field.source(true)));
    String prerouting = hook("prerouting", PREROUTING, KernelIds.CHAIN_POLICY_EARLY);
    String input = hook("input", INPUT, KernelIds.CHAIN_POLICY);
    if (layout.kernel().hostSide()) {
      GrantRecords.declare(rules);
    }
    if (layout.stateful()) {

      if (layout.rejects()) {
        RejectRules.rejectRetransmissions(rules, prerouting);
      }
      trackBridged(prerouting);
      RouterRules.enforceIn(
          rules, layout, egress, hook("forward-egress", FORWARD, KernelIds.CHAIN_POLICY));
      String ingress = hook("forward-ingress", FORWARD, KernelIds.CHAIN_POLICY + 2);
      RouterRules.enforceIn(
          rules, layout, new DirectionRules(rules, layout, PolicyDirection.INGRESS), ingress);
      layout
          .networks()
          .forEach(
              n -> rules.rule(ingress).in(NamedSet.of(SetNames.ports(n.vni()), OIFNAME)).accept());
      rules.rule(ingress).outByName(DeviceNames.PORT).drop(); // not planned yet, or being detached
      SideRules.inBridge(
          rules,
          layout,
          direction ->
              hook(
                  "side-" + direction,
                  direction == PolicyDirection.INGRESS ? TableChange.OUTPUT : INPUT,
                  KernelIds.CHAIN_POLICY));
    }
    new SourceRules(rules, layout).write();

    rules.rule(prerouting).inByName(DeviceNames.PORT).jump(SourceRules.CHAIN);
    layout.networks().stream()
        .filter(Layout.Network::routed)
        .forEach(n -> admitToGateway(n, input));
    for (String ports : List.of(DeviceNames.PORT, DeviceNames.VXLAN)) {
      // The host must not route around policy, nor the bridge learn from link-local frames.
      rules.rule(input).inByName(ports).drop();
    }
    if (layout.filtersEgress()) {
      rules
          .rule(prerouting)
          .in(GATEWAYS)
          .setMark(KernelIds.MARK_KNOWN_GATEWAY, KernelIds.MARK_KNOWN_GATEWAY)
          .end();
    }
    if (layout.stateful() && layout.anyIngress()) {
      new PublishedRules(rules, layout)
          .onDockerBridge(hook("output-published", TableChange.OUTPUT, KernelIds.CHAIN_POLICY));
    }
    logFlows(DeviceNames.PORT, DeviceNames.VXLAN);
    logRoutedFlows();
  }

  /** Policy applies to routed frames where they leave the bridge for the host, and enter it. */
  private void admitToGateway(Layout.Network network, String input) {
    String admit = "gateway-admit";
    String deliver = "gateway-deliver";
    if (rules.chain(admit)) {
      rules.rule(admit).is(Field.DESTINATION_MAC_FIRST_WORD, LINK_LOCAL_MACS).drop();
      rules.rule(admit).setMark(KernelIds.MARK_ADMITTED, KernelIds.MARK_ADMITTED).accept();
      rules.rule(deliver).setMark(KernelIds.MARK_ADMITTED, 0).end();
      if (layout.stateful()) {
        RoutedEgress.forContainers(rules, layout, egress, deliver);
        egress.enforceIn(deliver);
        RoutedEgress.forHost(
            rules,
            layout,
            egress,
            () -> hook("output-egress", TableChange.OUTPUT, KernelIds.CHAIN_POLICY - 2));
        String output = hook("output", TableChange.OUTPUT, KernelIds.CHAIN_POLICY);
        // The plain copy runs last, and keeps the mark out of the tunnel.
        rules
            .rule(output)
            .has(Field.MARK, KernelIds.MARK_REPLY, KernelIds.MARK_REPLY)
            .setMark(KernelIds.MARK_REPLY, owned ? KernelIds.MARK_REPLY : 0)
            .accept();
        admitFromGateway(output);
      }
      rules.rule(deliver).accept();
      // Hairpin mode would echo an endpoint's multicast.
      rules
          .rule(hook("hairpin", FORWARD, KernelIds.CHAIN_POLICY_EARLY))
          .has(Field.DESTINATION_MAC_FIRST_BYTE, 1, 1)
          .in(NamedSet.of(SetNames.OWN_MAC, OIFNAME, Field.SOURCE_MAC))
          .drop();
    }
    jumpFrom(network, hook("admit", INPUT, KernelIds.CHAIN_ADMIT), admit);
    jumpFrom(network, input, deliver);
  }

  private void admitFromGateway(String output) {
    int own = KernelIds.MARK_FROM_HOST;
    Supplier<RuleWriter> fromHost = () -> rules.rule(output).has(Field.MARK, own, own);
    fromHost.get().outByName(DeviceNames.VXLAN).setMark(own, owned ? own : 0).accept();
    fromHost.get().in(NamedSet.of(SetNames.PODS, OIFNAME)).accept(); // as Kubernetes requires
    DirectionRules ingress = new DirectionRules(rules, layout, PolicyDirection.INGRESS);
    RouterRules.decideShared(rules, layout, ingress, fromHost);
    for (Layout.Network network : layout.networks()) {
      NamedSet ports = NamedSet.of(SetNames.ports(network.vni()), OIFNAME);
      for (IpPrefix subnet : network.routed() ? network.subnets() : List.<IpPrefix>of()) {
        boolean ipv6 = subnet.isIpv6();
        IpPrefix anywhere = IpPrefix.around(subnet.ip(), 0);
        RouterRules.decideShared(
            rules,
            layout,
            ingress,
            () ->
                rules
                    .rule(output)
                    .in(ports)
                    .family(ipv6)
                    .within(Field.source(ipv6), anywhere, List.of(subnet)));
      }
    }
    ingress.enforceIn(output);
    // An exposed host's frames, and those of a tunnel, keep their mark.
    for (String ports : List.of(DeviceNames.PORT, DeviceNames.VXLAN)) {
      rules
          .rule(hook("unmark", PREROUTING, KernelIds.CHAIN_POLICY_EARLY))
          .inByName(ports)
          .setMark(own, 0)
          .end();
    }
  }

  private void jumpFrom(Layout.Network network, String base, String chain) {
    rules.rule(base).in(NamedSet.of(SetNames.ports(network.vni()), IIFNAME)).jump(chain);
    DeviceNames.tunnelPorts(network.vni())
        .forEach(port -> rules.rule(base).inByName(port).jump(chain));
  }

  /** Marks the replies that are routed into a gateway's subnet, and the host's own packets. */
  private void markRouted(IpPrefix gateway) {
    IpPrefix subnet = IpPrefix.around(gateway.ip(), gateway.length());
    String marking = replyMarking();
    int own = KernelIds.MARK_FROM_HOST;
    rules.rule(hook("routed", FORWARD, LATE)).to(subnet).setMark(own, 0).jump(marking);
    String output = hook("output", TableChange.OUTPUT, LATE);
    // An exposed address is an endpoint like any other.
    rules
        .rule(output)
        .to(subnet)
        .within(Field.source(subnet.isIpv6()), subnet, List.of(IpPrefix.host(gateway.address())))
        .jump(marking);
    boolean ipv6 = subnet.isIpv6();
    if (layout.hasElements(SetNames.family(RoutedEgress.PROXIED, ipv6))) {
      // The agent's proxy has checked its client. No other program needs to choose this source.
      IpPrefix source = IpPrefix.host(gateway.address());
      rules
          .rule(output)
          .from(source)
          .afterDnat()
          .is(Field.SOCKET_USER, 0)
          .in(HostRules.addresses(RoutedEgress.PROXIED, ipv6, Field.destination(ipv6)))
          .within(Field.originalDestination(ipv6), IpPrefix.around(subnet.ip(), 0), List.of(source))
          .setMark(KernelIds.MARK_REPLY, KernelIds.MARK_REPLY)
          .accept();
    }
    rules.rule(output).to(subnet).setMark(own, own).jump(marking);
  }

  private void trackBridged(String prerouting) {
    if (marksReplies) {
      // An exposed host's frames keep their mark, and a tunnel passes one on in both directions.
      for (String ports : List.of(DeviceNames.PORT, DeviceNames.VXLAN)) {
        rules.rule(prerouting).inByName(ports).setMark(KernelIds.MARK_REPLY, 0).end();
      }
      rules
          .rule(hook("postrouting", POSTROUTING, KernelIds.CHAIN_POLICY))
          .outByName(DeviceNames.VXLAN)
          .setMark(KernelIds.MARK_REPLY, 0)
          .end();
      return;
    }
    layout.zones().forEach((vni, zone) -> setZone(prerouting, vni, zone));
  }

  /**
   * Sets the conntrack zone of a network's IP frames only, because many kernels leak the conntrack
   * template of any other frame.
   */
  private void setZone(String chain, int vni, int zone) {
    NamedSet ports = NamedSet.of(SetNames.ports(vni), IIFNAME);
    for (boolean ipv6 : List.of(false, true)) {
      rules.rule(chain).family(ipv6).in(ports).setConntrackZone(zone).end();
      for (String port : DeviceNames.tunnelPorts(vni)) {
        rules.rule(chain).inByName(port).family(ipv6).setConntrackZone(zone).end();
      }
    }
  }

  /** Sets the conntrack zones of the networks that br_netfilter tracks. */
  private void setZones() {
    Map<Integer, Integer> zones = layout.zones();
    for (Layout.Network network : layout.networks()) {
      Integer zone = zones.get(network.vni());
      if (zone != null && (marksReplies || network.balanced()) && (!owned || layout.stateful())) {
        String bridge = DeviceNames.bridge(network.vni());
        from(hook("prerouting", PREROUTING, KernelIds.CHAIN_POLICY_EARLY), bridge)
            .setConntrackZone(zone)
            .accept();
      }
    }
  }

  private void inet(boolean gatewaysMarked) {
    String early = hook("prerouting", PREROUTING, KernelIds.CHAIN_POLICY_EARLY);
    if (marksReplies) {
      layout.networks().stream()
          .filter(Layout.Network::restricted)
          .forEach(network -> markReplies(DeviceNames.bridge(network.vni())));
    }
    if (layout.filtersEgress() && gatewaysMarked) {
      from(early, DeviceNames.DOCKER_BRIDGE)
          .has(Field.MARK, KernelIds.MARK_KNOWN_GATEWAY, 0)
          .drop();
    }
    layout.networks().forEach(network -> network.gateway().forEach(this::markRouted));
    if (layout.anyIngress()) {
      PublishedRules published = new PublishedRules(rules, layout);
      published.mark(hook("postrouting-published", POSTROUTING, LATE));
      published.onGateways(() -> hook("forward-published", FORWARD, KernelIds.CHAIN_POLICY));
    }
    if (!layout.clientChecks().isEmpty()) {
      HostRules.checkClients(
          rules,
          layout,
          hook("input-proxied", INPUT, KernelIds.CHAIN_POLICY),
          hook("postrouting-masqueraded", POSTROUTING, LATE));
    }
    if (layout.hasElements(SidePorts.isolated(PolicyDirection.EGRESS))) {
      SideRules.inInet(rules, hook("input-side", INPUT, KernelIds.CHAIN_POLICY));
      SideRules.inInet(rules, hook("forward-side", FORWARD, KernelIds.CHAIN_POLICY));
    }
    String inbound = "gateway-inbound";
    rules.rule(inbound).reply().leave();
    rules.rule(inbound).related().leave();
    rules.rule(inbound).drop();
    String forward = hook("forward", FORWARD, KernelIds.CHAIN_POLICY);
    rules.rule(forward).outByName(DeviceNames.GATEWAY).jump(inbound);
    rules.rule(forward).inByName(DeviceNames.GATEWAY).notIn(GATEWAYS).drop();
    egress.enforceIn(forward);
    // As in the table weft-access, which a flush removes: the link must not reach an exposed host.
    String input = hook("input", INPUT, KernelIds.CHAIN_POLICY);
    Protocols.icmpv6(rules.rule(input), Protocols.NEIGHBOUR_SOLICITATION).accept();
    Protocols.icmpv6(rules.rule(input), Protocols.NEIGHBOUR_ADVERTISEMENT).accept();
    rules.rule(input).inByName(DeviceNames.GATEWAY).drop();
  }

  private void markReplies(String bridge) {
    String marking = replyMarking();
    from(hook("tracked", PREROUTING, LATE), bridge).jump(marking);
  }

  private String replyMarking() {
    String chain = "mark-replies";
    if (rules.chain(chain)) {
      rules.rule(chain).reply().setMark(KernelIds.MARK_REPLY, KernelIds.MARK_REPLY).accept();
      rules.rule(chain).related().setMark(KernelIds.MARK_REPLY, KernelIds.MARK_REPLY).accept();
      rules.rule(chain).setMark(KernelIds.MARK_REPLY, 0).accept();
    }
    return chain;
  }

  private void logFlows(String... devices) {
    if (!owned && layout.kernel().flowLog()) {
      String flows = FlowRules.logAllowed(rules);
      for (String prefix : devices) {
        rules.rule(hook("forwarded", FORWARD, LATE)).inByName(prefix).jump(flows);
      }
    }
  }

  private void logGatewayDns() {
    if (!owned && layout.kernel().flowLog()) {
      FlowRules.logDnsResponses(
          rules, hook("forwarded", FORWARD, LATE), rule -> rule.outByName(DeviceNames.GATEWAY));
    }
  }

  /** Samples the frames between an endpoint and its host, and those from the Docker router. */
  private void logRoutedFlows() {
    if (owned || !layout.kernel().flowLog()) {
      return;
    }
    String flows = FlowRules.logAllowed(rules);
    if (layout.networks().stream().anyMatch(Layout.Network::routed)) {
      rules.rule(hook("received", INPUT, LATE)).inByName(DeviceNames.PORT).jump(flows);
      FlowRules.logDnsResponses(
          rules, hook("sent", TableChange.OUTPUT, LATE), rule -> rule.outByName(DeviceNames.PORT));
      rules.rule(hook("sent", TableChange.OUTPUT, LATE)).outByName(DeviceNames.PORT).jump(flows);
    }
    if (layout.hasElements(SidePorts.ALL)) {
      SideRules.logFlows(
          rules, hook("received", INPUT, LATE), hook("sent", TableChange.OUTPUT, LATE));
    }
    // These rules cannot wait for the router, which appears while its first container starts.
    String forwarded = hook("forwarded", FORWARD, LATE);
    FlowRules.logDnsResponses(rules, forwarded, rule -> rule.inByName(DeviceNames.ROUTER));
    rules.rule(forwarded).inByName(DeviceNames.ROUTER).jump(FlowRules.logPublished(rules));
  }

  private RuleWriter from(String chain, String device) {
    return rules
        .rule(chain)
        .inByName(new String(SetElement.device(device), StandardCharsets.US_ASCII));
  }

  /**
   * Declares a base chain and returns its name. The owned table's chain runs first, so that its
   * counters survive a flush.
   */
  private String hook(String name, int hook, int priority) {
    rules.chain(name, hook, owned ? priority - 1 : priority);
    return name;
  }
}
