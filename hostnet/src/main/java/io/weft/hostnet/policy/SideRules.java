package io.weft.hostnet.policy;

import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.Ruleset;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.function.Function;

/**
 * Applies a container's policies to what passes between its {@link SidePorts} and the host, and so
 * to its outside traffic and published ports. Frames between the ports of such a bridge pass
 * freely.
 *
 * <p>Only the bridge table knows the port, and only the inet table knows whether a packet is a
 * reply, since Weft does not track another bridge's frames. The table that a packet passes first
 * therefore marks it, and the other one decides.
 */
final class SideRules {
  private static final int UNLESS_REPLY = KernelIds.MARK_NOT_EXEMPT;

  private SideRules() {}

  static NamedSet ports(PolicyDirection direction) {
    return keyed(SidePorts.ALL, direction);
  }

  private static NamedSet keyed(String set, PolicyDirection direction) {
    return NamedSet.of(set, direction == PolicyDirection.INGRESS ? Field.OIFNAME : Field.IIFNAME);
  }

  /** Adds the bridge table's rules. {@code hook} declares the base chain of a direction. */
  static void inBridge(Ruleset rules, Layout layout, Function<PolicyDirection, String> hook) {
    for (PolicyDirection direction : PolicyDirection.values()) {
      NamedSet isolated = keyed(SidePorts.isolated(direction), direction);
      if (!layout.hasElements(isolated.name())) {
        continue;
      }
      DirectionRules shared = new DirectionRules(rules, layout, direction);
      String base = hook.apply(direction);
      String chain = direction + "-side";
      Function<String, NamedSet> sets = set -> keyed(set, direction);
      if (direction == PolicyDirection.INGRESS) {
        int inbound = KernelIds.MARK_PUBLISHED;
        rules.rule(base).has(Field.MARK, inbound, inbound).in(isolated).jump(chain);
        rules.rule(chain).in(keyed(HostRules.UNLISTED, direction)).drop();
      } else {
        String unsure = chain + "-unsure";
        rules
            .rule(base)
            .in(isolated)
            .syn()
            .jump(chain); // never a reply, so it is counted and logged
        rules.rule(base).in(isolated).jump(unsure);
        shared.acceptDiscovery(unsure);
        RoutedEgress.forSelecting(
            layout,
            shared,
            sets,
            (selection, selected) -> shared.admit(selection, selected, unsure));
        rules.rule(unsure).setMark(UNLESS_REPLY, UNLESS_REPLY).accept();
      }
      RoutedEgress.decide(rules, layout, shared, chain, sets);
    }
  }

  /** Drops the packets that the bridge table has marked, except replies. */
  static void inInet(Ruleset rules, String base) {
    String chain = "side-replies";
    if (rules.chain(chain)) {
      rules.rule(chain).reply().leave();
      rules.rule(chain).related().leave();
      rules.rule(chain).drop();
    }
    rules
        .rule(base)
        .has(Field.MARK, UNLESS_REPLY, UNLESS_REPLY)
        .in(NamedSet.of(SidePorts.BRIDGES, Field.IIFNAME))
        .jump(chain);
  }

  /** Samples the connections that pass the side ports. */
  static void logFlows(Ruleset rules, String received, String sent) {
    rules
        .rule(received)
        .in(ports(PolicyDirection.EGRESS))
        .has(Field.MARK, UNLESS_REPLY, 0)
        .jump(FlowRules.logAllowed(rules));
    FlowRules.logDnsResponses(rules, sent, rule -> rule.in(ports(PolicyDirection.INGRESS)));
    rules.rule(sent).in(ports(PolicyDirection.INGRESS)).jump(FlowRules.logPublished(rules));
  }
}
