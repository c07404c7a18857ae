package io.weft.hostnet.policy;

import static io.weft.hostnet.policy.Protocols.FAMILIES;
import static io.weft.linux.nftables.Field.MARK;
import static io.weft.linux.nftables.Field.OIFNAME;

import io.weft.hostnet.flow.FlowLog;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.Ruleset;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The rules for published ports. The Docker router's traffic needs none, but a published port can
 * also reach a container in these ways:
 *
 * <ul>
 *   <li>Straight through {@code docker_gwbridge}, before the router takes over. The inet table
 *       marks each packet that is not a reply, and the bridge table drops those for a container
 *       that an ingress policy selects.
 *   <li>Through Weft's gateway. The bridge's ingress rules apply there, but after source NAT. The
 *       inet table therefore applies them before it too, so that no client passes as the gateway.
 * </ul>
 *
 * <p>{@link PublishedSets} fills the sets.
 */
final class PublishedRules {
  /** The name prefix of Docker's bridge ports. */
  private static final String DOCKER_PORT = "veth";

  private static final int INBOUND = KernelIds.MARK_PUBLISHED;

  private static final String DENY = "deny-published";

  private final Ruleset rules;
  private final Layout layout;
  private final DirectionRules ingress;

  PublishedRules(Ruleset rules, Layout layout) {
    this.rules = rules;
    this.layout = layout;
    ingress = new DirectionRules(rules, layout, PolicyDirection.INGRESS);
  }

  /**
   * Marks the packets for Docker's bridge and for {@link SidePorts}, in an inet postrouting chain.
   */
  void mark(String postrouting) {
    String chain = "mark-published";
    rules.rule(postrouting).outByName(DeviceNames.DOCKER_BRIDGE + '\0').jump(chain);
    if (layout.hasElements(SidePorts.isolated(PolicyDirection.INGRESS))) {
      rules.rule(postrouting).in(NamedSet.of(SidePorts.BRIDGES, OIFNAME)).jump(chain);
    }
    rules.rule(chain).setMark(INBOUND, 0).end();
    ingress.acceptReplies(chain);
    ingress.acceptDiscovery(chain);
    rules.rule(chain).setMark(INBOUND, INBOUND).end();
  }

  /** Decides the marked frames, in the bridge table's output chain. */
  void onDockerBridge(String output) {
    String chain = "published";
    rules.rule(output).has(MARK, INBOUND, INBOUND).outByName(DOCKER_PORT).jump(chain);
    // Elsewhere the mark is the host's own. Matching the bridge's name would need nft_meta_bridge,
    // and listing the other bridges keeps a new docker_gwbridge closed.
    rules.rule(chain).in(NamedSet.of(PublishedSets.OTHER_BRIDGES, Field.SOURCE_MAC)).accept();
    rules.rule(chain).in(NamedSet.of(PublishedSets.OPEN, OIFNAME)).accept();
    // A new port stays closed until its container's policies are known.
    rules.rule(chain).drop();
  }

  /** Decides the translated connections into a gateway's network, in an inet forward chain. */
  void onGateways(Supplier<String> forward) {
    List<Boolean> families =
        FAMILIES.stream()
            .filter(ipv6 -> layout.hasElements(SetNames.family(PublishedSets.FILTERED, ipv6)))
            .toList();
    if (families.isEmpty()) {
      return;
    }
    for (boolean ipv6 : families) {
      Function<String, NamedSet> byDestination =
          set -> NamedSet.of(SetNames.family(set, ipv6), Field.destination(ipv6));
      String chain = SetNames.family("published", ipv6);
      rules
          .rule(forward.get())
          .outByName(DeviceNames.BRIDGE)
          .afterDnat()
          .family(ipv6)
          .in(byDestination.apply(PublishedSets.FILTERED))
          .jump(chain);
      exemptOthers(chain, ipv6, byDestination.apply(PublishedSets.BORROWED));
      for (Selection selection : ingress.selections()) {
        NamedSet selected = byDestination.apply(PublishedSets.PREFIX + selection.selected());
        if (layout.hasElements(selected.name())) {
          String allowed = selection.chain(chain);
          ingress
              .allowRules(selection.network())
              .include(rules, allowed, selection.rules(), List.of(ipv6));
          rules.rule(chain).family(ipv6).in(selected).jump(allowed);
          String counting = ingress.counting(selection);
          rules.rule(DENY).family(ipv6).in(selected).jump(counting);
        }
      }
      rules.rule(chain).jump(DENY);
    }
    rules.rule(ingress.allow).accept();
    logAndDrop();
  }

  /** Accepts replies, services' clients, which their gateway checks, and hairpin connections. */
  private void exemptOthers(String chain, boolean ipv6, NamedSet borrowed) {
    ingress.acceptReplies(chain);
    int service = KernelIds.CONNMARK_PUBLISHED;
    rules.rule(chain).has(Field.CONNECTION_MARK, service, service).accept();
    String self = SetNames.family(PublishedSets.SELF, ipv6);
    rules
        .rule(chain)
        .family(ipv6)
        .in(NamedSet.of(self, Field.source(ipv6), Field.destination(ipv6)))
        .accept();
    for (Layout.Network network : layout.networks()) {
      for (IpPrefix own : network.gateway()) {
        if (own.isIpv6() == ipv6) {
          // Within a network, only that network's policies decide.
          IpPrefix subnet = IpPrefix.around(own.ip(), own.length());
          rules.rule(chain).from(subnet).to(subnet).in(borrowed).accept();
        }
      }
    }
  }

  private void logAndDrop() {
    if (layout.kernel().flowLog()) {
      rules.rule(DENY).jump(FlowRules.sampler(rules, FlowLog.PUBLISHED_DENIED));
    }
    rules.rule(DENY).drop();
  }
}
