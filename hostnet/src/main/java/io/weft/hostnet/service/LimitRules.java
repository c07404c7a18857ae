package io.weft.hostnet.service;

import static io.weft.linux.nftables.Field.CONNECTION_MARK;
import static io.weft.linux.nftables.Field.CONNECTION_STATUS;
import static io.weft.linux.nftables.Field.TCP_FLAGS;

import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.TableChange;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.ServiceNetwork;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Renders connection limits. A connection goes to the first backend that has one of its {@link
 * Places} for it. The kernel adds to a set atomically, and a rule that finds it full does not
 * match.
 *
 * <pre>
 * chain svc-F      { numgen inc mod N vmap &#64;picks-F; jump svc-F-to-A; jump svc-F-to-B }
 * chain svc-F-to-A { jump take-A; update &#64;places-A; add &#64;holders-A; dnat to A }
 * chain limits     { translated address vmap &#64;limited }
 * chain limit-A    { prolong the connection's place, or jump release-A on FIN or RST }
 * </pre>
 */
final class LimitRules {
  private static final int TCP = PortRange.Protocol.TCP.number();
  private static final int FIN_RST = 1 | 4;
  private static final int OPEN = KernelIds.CONNMARK_OPEN;

  /** The rules that follow open connections, which all frontends share. */
  record Tracking(Ruleset rules, List<SetElement> elements) {}

  private LimitRules() {}

  /**
   * Fills a chain that tries the algorithm's choice and then every other backend of the group, and
   * that returns if all are full. The result is the elements of its map.
   */
  static List<SetElement> balance(
      Ruleset rules, String chain, Frontend frontend, Frontend.Group group) {
    boolean ipv6 = frontend.isIpv6();
    NamedSet picks = NamedSet.of("picks-" + chain, Field.sequence(0, 1)).mappedToChains();
    Frontend.CatchUp catchUp = group.catchUp();
    Map<IpPort, String> chains = new LinkedHashMap<>();
    List<SetElement> elements = new ArrayList<>();
    for (IpPort backend :
        Stream.concat(group.slots().stream(), catchUp.slots().stream()).toList()) {
      String target = chains.computeIfAbsent(backend, _ -> admit(rules, chain, frontend, backend));
      elements.add(
          SetElement.of(picks.name(), RuleWriter.hostOrder(elements.size())).jumpingTo(target));
    }
    int count = group.slots().size();
    Supplier<RuleWriter> rule = () -> rules.rule(chain).family(ipv6);
    if (!catchUp.slots().isEmpty()) {
      rule.get()
          .limit(catchUp.perSecond(), catchUp.burst())
          .nat()
          .toNextChain(picks, count, catchUp.slots().size());
    }
    if (frontend.algorithm() == Frontend.Algorithm.SOURCE_HASH) {
      rule.get().nat().toChainOfHashedSlot(ipv6, picks, 0, count);
    } else {
      rule.get().nat().toNextChain(picks, 0, count);
      // A second counter spreads the overflow, which would otherwise all go to the first backend.
      rule.get().nat().toNextChain(picks, 0, count);
    }
    chains.values().forEach(target -> rules.rule(chain).jump(target));
    return elements;
  }

  /** Adds a chain that sends a connection to the backend if it has room, and returns its name. */
  private static String admit(Ruleset rules, String parent, Frontend frontend, IpPort backend) {
    String chain = parent + "-to-" + endpointId(frontend, backend);
    Places places = Places.of(frontend, backend);
    rules.rule(chain).jump(places.take());
    rules
        .rule(chain)
        .family(frontend.isIpv6())
        .protocol(TCP)
        .sets()
        .value(Places.ARGUMENT)
        .update(places.all(), Places.HANDSHAKE_MILLIS)
        .add(places.holders(), Places.HANDSHAKE_MILLIS)
        .zero()
        .store(Places.ARGUMENT)
        .then()
        .nat()
        .markConnection(OPEN, OPEN)
        .nat()
        .to(backend.ip(), backend.port());
    rules.rule(chain).sets().zero().store(Places.ARGUMENT).then().end();
    return chain;
  }

  /** The places of each backend address, which several services may select. */
  static Map<InetAddress, Set<Places>> places(List<ServiceNetwork> networks) {
    Map<InetAddress, Set<Places>> sets = new LinkedHashMap<>();
    for (Frontend frontend : Connections.frontends(networks).filter(Frontend::isLimited).toList()) {
      for (IpPort backend : frontend.limit().backends().keySet()) {
        sets.computeIfAbsent(backend.ip(), _ -> new LinkedHashSet<>())
            .add(Places.of(frontend, backend));
      }
    }
    return sets;
  }

  /** Renders nothing if there are no limits. */
  static Tracking tracking(Map<InetAddress, Set<Places>> places) {
    Ruleset rules = new Ruleset(ServiceRuleset.INET);
    List<SetElement> elements = new ArrayList<>();
    Set<Boolean> families = new LinkedHashSet<>();
    places.values().stream().flatMap(Set::stream).distinct().forEach(one -> one.render(rules));
    places.forEach((backend, sets) -> {
      boolean ipv6 = backend instanceof Inet6Address;
      String chain = "limit-" + IpAddress.of(backend).toString().replace(':', '_');
      track(rules, chain, sets);
      elements.add(SetElement.of(limited(ipv6).name(), backend.getAddress()).jumpingTo(chain));
      families.add(ipv6);
    });
    for (boolean ipv6 : families) {
      for (int hook : List.of(TableChange.PREROUTING, TableChange.OUTPUT)) {
        String base = "limits-" + hook;
        rules.chain(base, hook, KernelIds.CHAIN_SERVICE_LIMITS);
        rules.rule(base).family(ipv6).protocol(TCP).afterDnat().nat().dispatch(limited(ipv6));
      }
    }
    return new Tracking(rules, elements);
  }

  /** The first FIN or RST clears the mark, so that the ACKs that follow prolong nothing. */
  private static void track(Ruleset rules, String chain, Set<Places> limits) {
    Supplier<RuleWriter> ordinary =
        () -> rules.rule(chain).protocol(TCP).has(TCP_FLAGS, FIN_RST, 0);
    int assured = ConntrackEntry.ASSURED;
    for (Places places : limits) {
      for (boolean established : List.of(true, false)) {
        int millis = established ? Places.ESTABLISHED_MILLIS : Places.HANDSHAKE_MILLIS;
        ordinary
            .get()
            .has(CONNECTION_MARK, OPEN, OPEN)
            .has(CONNECTION_STATUS, assured, established ? assured : 0)
            .sets()
            .get(places.holders())
            .update(places.holders(), millis)
            .update(places.all(), millis)
            .then()
            .accept();
      }
    }
    ordinary.get().accept();
    rules.rule(chain).nat().markConnection(OPEN, 0).end();
    for (Places places : limits) {
      rules
          .rule(chain)
          .sets()
          .get(places.holders())
          .update(places.holders(), Places.TICK_MILLIS)
          .store(Places.ARGUMENT)
          .then()
          .limitEach(places.closed(), 1, 1)
          .jump(places.release());
    }
    rules.rule(chain).sets().zero().store(Places.ARGUMENT).then().end();
  }

  private static NamedSet limited(boolean ipv6) {
    return NamedSet.of(ipv6 ? "limited.v6" : "limited.v4", Field.translatedDestination(ipv6))
        .mappedToChains();
  }

  static String endpointId(Frontend frontend, IpPort backend) {
    return Objects.requireNonNull(frontend.limit().backends().get(backend));
  }
}
