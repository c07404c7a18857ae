package io.weft.hostnet.policy;

import static io.weft.hostnet.policy.Protocols.FAMILIES;
import static io.weft.hostnet.policy.Protocols.icmpv6;
import static io.weft.linux.nftables.Field.DESTINATION_PORT;
import static io.weft.linux.nftables.Field.PROTOCOL;

import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.List;

/**
 * The chains that decide one direction of an isolated device's traffic.
 *
 * <pre>
 * chain ingress      { replies, cached verdicts, ARP, ND: accept
 *                      oifname &#64;selected-S jump policy-S; ...; jump deny-ingress }
 * chain policy-S     { ip saddr &#64;all-peers-T jump ports-Q; ... }
 * chain ports-Q      { tcp dport 5432 jump allow-ingress; ... }
 * chain deny-ingress { oifname &#64;selected-S jump count-S; ...; log; drop }
 * chain count-S      { counter name denied-P; ... }
 * </pre>
 *
 * <p>S stands for a {@link Selection}, which names its chains, and P for one of its policies.
 * {@link AllowRules} writes the chains {@code policy-S} and {@code ports-Q}.
 */
final class DirectionRules {
  /** With more peers and ports than this, a cache lookup is cheaper than the rules. */
  private static final int CACHE_THRESHOLD = 8;

  /** Bounds how long a revoked connection keeps flowing. */
  private static final int CACHE_MILLIS = 250;

  private static final int PACKET_OTHERHOST = 3;

  private final Ruleset rules;
  private final Layout layout;
  final PolicyDirection direction;
  private final boolean ingress;
  private final Field device;
  private final PrefixSets prefixSets;
  final String allow;
  final String drop;
  private final boolean bridged;

  DirectionRules(Ruleset rules, Layout layout, PolicyDirection direction) {
    this.rules = rules;
    this.layout = layout;
    this.direction = direction;
    ingress = direction == PolicyDirection.INGRESS;
    device = ingress ? Field.OIFNAME : Field.IIFNAME;
    prefixSets = layout.prefixSets();
    allow = allowChain(direction);
    drop = "drop-" + direction;
    bridged = rules.table().isBridge();
  }

  /** The chain that accepts an allowed packet. */
  static String allowChain(PolicyDirection direction) {
    return "allow-" + direction;
  }

  /** Makes a base chain enforce this direction. */
  void enforceIn(String base) {
    String chain = direction.toString();
    if (rules.chain(chain)) {
      write(chain);
    }
    rules.rule(base).in(NamedSet.of(SetNames.isolated(direction), device)).jump(chain);
    if (bridged) {
      layout.networks().forEach(n -> new RemoteRules(rules, this, n, direction).enforceIn(base));
    }
  }

  void jumpOnTunnel(String base, int vni, String target) {
    for (String port : DeviceNames.tunnelPorts(vni)) {
      RuleWriter rule = rules.rule(base);
      (ingress ? rule.outByName(port) : rule.inByName(port)).jump(target);
    }
  }

  private void write(String chain) {
    exempt(chain);
    String deny = "deny-" + direction;
    if (bridged) {
      allowHairpin(deny);
    }
    rules.rule(deny).protocol(Protocols.IGMP).drop();
    Protocols.ICMPV6_CHATTER.forEach(type -> icmpv6(rules.rule(deny), type).drop());
    for (Selection selection : selections()) {
      apply(selection, NamedSet.of(selection.selected(), device), chain, deny);
    }
    rules.rule(chain).jump(deny);
    if (layout.kernel().flowLog()) {
      FlowRules.logDenied(rules, drop, direction);
    }
    rules.rule(drop).drop();
    rules.rule(deny).jump(drop);
    if (!ingress && layout.rejects()) {
      RejectRules.rememberAllowed(rules, allow);
    }
    rules.rule(allow).accept();
  }

  /** Makes {@code chain} accept what the policies allow, and {@code deny} count the rest. */
  void apply(Selection selection, NamedSet selected, String chain, String deny) {
    admit(selection, selected, chain);
    String counting = counting(selection);
    rules.rule(deny).in(selected).jump(counting);
    if (layout.kernel().flowLog() && selection.policies().stream().anyMatch(FilterPolicy::reject)) {
      String reject = RejectRules.chain(rules, selection.network());
      rules.rule(deny).in(selected).jump(reject);
      RejectRules.rememberFor(rules, selected);
    }
  }

  /** Makes {@code chain} accept what the policies allow. */
  void admit(Selection selection, NamedSet selected, String chain) {
    List<FilterPolicy.Rule> allowed = selection.rules();
    if (!allowed.isEmpty()) {
      String name = selection.chain("policy-" + direction);
      allowRules(selection.network()).include(rules, name, allowed, FAMILIES);
      rules.rule(chain).in(selected).jump(name);
    }
  }

  /** Writes the chain that counts a denial for each of the policies, and returns its name. */
  String counting(Selection selection) {
    String chain = selection.chain("count-" + direction);
    List<String> names = selection.policies().stream().map(FilterPolicy::name).toList();
    rules.include(
        List.of(chain, names),
        part ->
            names.forEach(
                name -> part.rule(chain).count(part.counter(SetNames.denials(name))).end()));
    return chain;
  }

  /** Allows an endpoint to reach itself, also through a service, regardless of policy. */
  private void allowHairpin(String chain) {
    for (boolean ipv6 : FAMILIES) {
      String own = SetNames.family(SetNames.OWN, ipv6);
      Field to = Field.destination(ipv6);
      rules
          .rule(chain)
          .family(ipv6)
          .in(NamedSet.of(own, Field.IIFNAME, to))
          .in(NamedSet.of(own, Field.OIFNAME, to))
          .accept();
    }
  }

  void acceptReplies(String chain) {
    // Replies only, not all that is established: revoking a rule also cuts its connections.
    if (bridged && layout.kernel().conntrack() == KernelSupport.Conntrack.BR_NETFILTER) {
      rules.rule(chain).has(Field.MARK, KernelIds.MARK_REPLY, KernelIds.MARK_REPLY).accept();
    } else {
      rules.rule(chain).reply().accept();
      rules.rule(chain).related().accept();
    }
  }

  void acceptDiscovery(String chain) {
    if (bridged) {
      rules.rule(chain).is(Field.ETHER_TYPE, Protocols.ETH_ARP).accept();
    }
    for (int type :
        List.of(
            Protocols.MLD_QUERY,
            Protocols.NEIGHBOUR_SOLICITATION,
            Protocols.NEIGHBOUR_ADVERTISEMENT)) {
      icmpv6(rules.rule(chain), type).accept();
    }
  }

  private void exempt(String chain) {
    acceptReplies(chain);
    if (size() > CACHE_THRESHOLD) {
      for (boolean ipv6 : FAMILIES) {
        NamedSet cache =
            NamedSet.dynamic(
                SetNames.family("cache-" + direction, ipv6),
                CACHE_MILLIS,
                ingress ? Field.OIF : Field.IIF,
                Field.source(ipv6),
                Field.destination(ipv6),
                PROTOCOL,
                DESTINATION_PORT);
        rules.rule(chain).family(ipv6).in(cache).accept();
        RuleWriter update = rules.rule(allow).family(ipv6);
        // Another network's policy may have allowed the packet, and only for the way out.
        if (!ingress && layout.hasElements(RoutedEgress.PORTS.name())) {
          update.notIn(RoutedEgress.PORTS);
        }
        if (layout.hasElements(RouterRules.shared(direction).name())) {
          update.notIn(RouterRules.shared(direction));
        }
        update.update(cache).end();
      }
    }
    acceptDiscovery(chain);
    if (ingress) {
      rules.rule(chain).in(NamedSet.of(SetNames.MIGRATING, device)).accept();
      // Flooded unicast for another endpoint is no denial.
      rules
          .rule(chain)
          .is(Field.PACKET_TYPE, PACKET_OTHERHOST)
          .notIn(NamedSet.of(SetNames.OWN_MAC, device, Field.DESTINATION_MAC))
          .notIn(NamedSet.of(SetNames.FLOATING, device))
          .drop();
    }
  }

  List<Selection> selections() {
    return Selection.all(layout, direction);
  }

  private int size() {
    return selections().stream().mapToInt(each -> RuleBudget.size(each.policies())).sum();
  }

  AllowRules allowRules(Layout.Network network) {
    return new AllowRules(
        direction,
        network.vni(),
        network.subnets(),
        layout.hasElements(SidePorts.isolated(direction)),
        prefixSets);
  }
}
