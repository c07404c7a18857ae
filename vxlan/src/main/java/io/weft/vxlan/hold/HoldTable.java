package io.weft.vxlan.hold;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.Nftables;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.KernelIds;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends frames for peers without keys to the {@link BridgeQueue}, before VXLAN sees them. */
final class HoldTable {
  static final Table TABLE = Table.bridge("weft-hold");

  private static final NamedSet ENDPOINTS =
      NamedSet.of("endpoints", Field.OIFNAME, Field.DESTINATION_MAC);
  private static final NamedSet FLOODS = NamedSet.of("floods", Field.OIFNAME);
  private static final NamedSet PROXIED = NamedSet.of("proxied", Field.OIFNAME);
  private static final String OUTPUT = "output";
  private static final String UNKEYED = "unkeyed";

  /** Beyond this rate floods bypass the agent, since one dead peer would divert them all. */
  private static final int FLOODS_PER_SECOND = 100;

  private static final int ETH_P_ARP = 0x0806;
  private static final int IGMP = 2;
  private static final int ICMPV6 = 58;
  private static final int NEIGHBOUR_SOLICITATION = 135;

  /** The ICMPv6 types of MLD, router solicitations and neighbour advertisements. */
  private static final List<Integer> ANNOUNCEMENTS = List.of(130, 131, 132, 143, 133, 136);

  private final TableReconciler table;
  private final Ruleset rules = rules();
  private final SetContents contents = new SetContents();

  /** Each peer's elements of {@link #ENDPOINTS}, which has them while the peer lacks keys. */
  private final Map<InetAddress, Set<SetElement>> byPeer = new LinkedHashMap<>();

  private Map<Integer, DesiredNetwork> networks = Map.of();
  private Set<InetAddress> keyed = Set.of();

  HoldTable(Nftables nftables) {
    table = new TableReconciler(nftables, TABLE);
  }

  private static Ruleset rules() {
    Ruleset rules = new Ruleset(TABLE);
    rules.chain(OUTPUT, TableChange.POSTROUTING, KernelIds.CHAIN_HOLD);
    rules.rule(OUTPUT).in(ENDPOINTS).jump(UNKEYED);
    multicast(rules, OUTPUT).in(FLOODS).jump(UNKEYED);
    // The VXLAN device answers these itself.
    rules.rule(UNKEYED).in(PROXIED).is(Field.ETHER_TYPE, ETH_P_ARP).accept();
    rules.rule(UNKEYED).in(PROXIED).protocol(ICMPV6).icmpType(NEIGHBOUR_SOLICITATION).accept();
    multicast(rules, UNKEYED).protocol(IGMP).accept();
    ANNOUNCEMENTS.forEach(
        type -> multicast(rules, UNKEYED).protocol(ICMPV6).icmpType(type).accept());
    String held = rules.counter("held");
    rules.rule(UNKEYED).in(ENDPOINTS).count(held).queue(BridgeQueue.NUMBER);
    rules
        .rule(UNKEYED)
        .limit(FLOODS_PER_SECOND, FLOODS_PER_SECOND)
        .count(held)
        .queue(BridgeQueue.NUMBER);
    return rules;
  }

  private static RuleWriter multicast(Ruleset rules, String chain) {
    return rules.rule(chain).has(Field.DESTINATION_MAC_FIRST_BYTE, 1, 1);
  }

  /**
   * Updates the table. The cost is proportional to the endpoints that changed, and those of peers
   * that gained or lost keys.
   */
  void apply(List<DesiredNetwork> desired, Set<InetAddress> nowKeyed) {
    Map<Integer, DesiredNetwork> next =
        desired.stream().collect(Collectors.toMap(DesiredNetwork::vni, network -> network));
    networks.forEach((vni, before) -> {
      floods(before, keyed).forEach(contents::remove);
      if (!next.containsKey(vni)) {
        before.fdb().forEach((mac, peer) -> move(before, mac, peer, null));
      }
    });
    for (DesiredNetwork network : desired) {
      floods(network, nowKeyed).forEach(contents::add);
      DesiredNetwork before = networks.get(network.vni());
      network
          .fdb()
          .diff(
              before == null ? PersistentMap.<MacAddress, InetAddress>empty() : before.fdb(),
              (mac, was, is) -> move(network, mac, was, is));
    }
    endpointsOf(keyed, nowKeyed).forEach(contents::add);
    endpointsOf(nowKeyed, keyed).forEach(contents::remove);
    networks = next;
    keyed = nowKeyed;
    table.apply(rules, contents, contents.takeChanges());
  }

  private static Stream<SetElement> floods(DesiredNetwork network, Set<InetAddress> keyed) {
    return Stream.concat(
            Stream.of(FLOODS).filter(_ -> !keyed.containsAll(network.floodTo())),
            Stream.of(PROXIED).filter(_ -> !network.floodAndLearn()))
        .map(set -> SetElement.of(set.name(), SetElement.device(network.vxlanName())));
  }

  private Stream<SetElement> endpointsOf(Set<InetAddress> peers, Set<InetAddress> except) {
    return peers.stream()
        .filter(peer -> !except.contains(peer))
        .flatMap(peer -> byPeer.getOrDefault(peer, Set.of()).stream());
  }

  private void move(
      DesiredNetwork network,
      MacAddress mac,
      @Nullable InetAddress from,
      @Nullable InetAddress to) {
    SetElement element =
        SetElement.of(ENDPOINTS.name(), SetElement.device(network.vxlanName()), mac.octets());
    if (from != null) {
      Objects.requireNonNull(byPeer.get(from)).remove(element);
      byPeer.remove(from, Set.of());
      if (!keyed.contains(from)) {
        contents.remove(element);
      }
    }
    if (to != null) {
      byPeer.computeIfAbsent(to, _ -> new LinkedHashSet<>()).add(element);
      if (!keyed.contains(to)) {
        contents.add(element);
      }
    }
  }
}
