package io.weft.hostnet.policy;

import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.List;

/**
 * The chains that apply {@link RemoteChecks} to this host's unconfirmed endpoints, whose addresses
 * a remote host may still attribute to a former owner (INV-POL-1).
 */
final class RemoteRules {
  private final Ruleset rules;
  private final DirectionRules shared;
  private final AllowRules allowRules;
  private final Layout.Network network;
  private final int vni;
  private final boolean ingress;
  private final String entry;
  private final String isolated;
  private final Field mac;
  private final List<FilterPolicy> checks;

  RemoteRules(
      Ruleset rules, DirectionRules shared, Layout.Network network, PolicyDirection direction) {
    this.rules = rules;
    this.shared = shared;
    this.network = network;
    allowRules = shared.allowRules(network);
    vni = network.vni();
    ingress = direction == PolicyDirection.INGRESS;
    entry = "remote-" + direction + "-" + vni;
    isolated = SetNames.remotes(vni, SetNames.isolated(direction));
    mac = ingress ? Field.DESTINATION_MAC : Field.SOURCE_MAC;
    checks = network.remote().checks().stream().filter(c -> c.direction() == direction).toList();
  }

  void enforceIn(String base) {
    if (checks.isEmpty()) {
      return;
    }
    if (rules.chain(entry)) {
      RemoteMember.declare(rules, vni);
      String unconfirmed = SetNames.peers(vni, FilterNetwork.UNCONFIRMED);
      String identify = identify();
      allowRules.matchAddress(
          rules,
          entry,
          unconfirmed,
          Protocols.FAMILIES,
          allowRules::peer,
          NamedSet::of,
          match -> match.jump(identify));
    }
    shared.jumpOnTunnel(base, vni, entry);
  }

  /**
   * Writes the chain that identifies the remote endpoint by MAC or IP address. A frame may carry a
   * gateway, virtual or multicast MAC instead of the endpoint's own.
   */
  private String identify() {
    String chain = entry + "-check";
    String byMac = entry + "-mac";
    String byAddress = entry + "-ip";
    decide(byMac, byAddress);
    shared.acceptReplies(chain);
    shared.acceptDiscovery(chain);
    rules.rule(chain).in(NamedSet.of(isolated, mac)).jump(byMac);
    for (boolean ipv6 : List.of(false, true)) {
      rules
          .rule(chain)
          .family(ipv6)
          .in(NamedSet.of(SetNames.family(isolated, ipv6), address(ipv6)))
          .jump(byAddress);
    }
    if (ingress) {
      if (network.remote().allIsolated()) {
        String flooded = flooded();
        toGroupMac(chain).jump(flooded);
      }
      toGroupMac(chain).leave();
    }
    // A grant can be as wide as 0.0.0.0/0, so it counts only behind a MAC that nobody owns.
    rules.rule(chain).in(NamedSet.of(SetNames.macs(vni), mac)).leave();
    jumpByAddress(chain, isolated, byAddress);
    return chain;
  }

  private void decide(String byMac, String byAddress) {
    for (FilterPolicy check : checks) {
      if (!check.rules().isEmpty()) {
        String covered = SetNames.remotes(vni, check.group());
        allowRules.include(rules, covered, check.rules(), Protocols.FAMILIES);
        rules.rule(byMac).in(NamedSet.of(covered, mac)).jump(covered);
        jumpByAddress(byAddress, covered, covered);
      }
    }
    rules.rule(byMac).jump(shared.drop);
    rules.rule(byAddress).jump(shared.drop);
  }

  /**
   * Writes the chain for flooded frames. One frame serves every receiver, so it is dropped only if
   * none of them admits it.
   */
  private String flooded() {
    String chain = entry + "-flood";
    rules.rule(chain).protocol(Protocols.IGMP).leave();
    Protocols.ICMPV6_CHATTER.forEach(type -> Protocols.icmpv6(rules.rule(chain), type).leave());
    // A named port has no number without a receiver.
    allowRules.append(
        rules,
        chain,
        checks.stream()
            .flatMap(check -> check.rules().stream())
            .map(r ->
                r.namedPorts().isEmpty()
                    ? r
                    : new FilterPolicy.Rule(r.groups(), r.blocks(), List.of(), List.of()))
            .toList(),
        Protocols.FAMILIES);
    rules.rule(chain).jump(shared.drop);
    return chain;
  }

  private void jumpByAddress(String chain, String set, String target) {
    allowRules.matchAddress(
        rules,
        chain,
        set,
        Protocols.FAMILIES,
        this::address,
        NamedSet::of,
        match -> match.jump(target));
  }

  private RuleWriter toGroupMac(String chain) {
    return rules.rule(chain).has(Field.DESTINATION_MAC_FIRST_BYTE, 1, 1);
  }

  private Field address(boolean ipv6) {
    return ingress ? Field.destination(ipv6) : Field.source(ipv6);
  }
}
