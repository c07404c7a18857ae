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
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Renders connection limits. Each backend has a set of its open connections, whose size is the
 * limit. The kernel adds to a set atomically, and a rule that finds it full does not match.
 *
 * <pre>
 * chain svc-F      { numgen inc mod N vmap &#64;picks-F; jump svc-F-to-A; jump svc-F-to-B }
 * chain svc-F-to-A { update &#64;open-A { connection } dnat to A }
 * chain limits     { translated address vmap &#64;limited }
 * chain limit-A    { connection &#64;open-A: prolong it, or expire it on FIN or RST }
 * </pre>
 */
final class LimitRules {
  private static final int TCP = PortRange.Protocol.TCP.number();
  private static final int FIN_RST = 1 | 4;
  private static final int OPEN = KernelIds.CONNMARK_OPEN;
  private static final int IPV6_BYTES = 16;

  /** Outlasts the pauses before a SYN's first three retransmissions. */
  private static final int HANDSHAKE_MILLIS = 5_000;

  /** Conntrack's default for an idle connection. */
  private static final int ESTABLISHED_MILLIS = 432_000_000;

  /**
   * One tick of the slowest kernel clock; a timeout of no ticks would mean the set's default. The
   * rules expire an element instead of deleting it, because older kernels keep counting a deleted
   * one.
   */
  private static final int CLOSED_MILLIS = 10;

  private static final int MIN_GC_MILLIS = 20;

  /** Garbage collection walks the whole set, so a large one is collected less often. */
  private static final int GC_ELEMENTS_PER_MILLI = 50;

  /** The rules that follow open connections, which all frontends share. */
  record Tracking(Ruleset rules, List<SetElement> elements) {}

  private LimitRules() {}

  /** The set of a backend's open connections, which the service's ports and IP versions share. */
  static NamedSet openSet(Frontend frontend, IpPort backend) {
    int size = frontend.limit().connections();
    String name = "open-" + frontend.service() + "-" + endpointId(frontend, backend) + "-" + size;
    return NamedSet.dynamic(name, ESTABLISHED_MILLIS, key(true).toArray(Field[]::new))
        .bounded(size, Math.max(MIN_GC_MILLIS, size / GC_ELEMENTS_PER_MILLI));
  }

  /** An IPv4 address is repeated to fill the place of an IPv6 address. */
  private static List<Field> key(boolean ipv6) {
    int copies = IPV6_BYTES / Field.source(ipv6).bytes();
    List<Field> key = new ArrayList<>(Collections.nCopies(copies, Field.originalSource(ipv6)));
    key.add(Field.ORIGINAL_SOURCE_PORT);
    key.addAll(Collections.nCopies(copies, Field.originalDestination(ipv6)));
    key.add(Field.ORIGINAL_DESTINATION_PORT);
    return key;
  }

  /** The element that the rules add for a connection. */
  static SetElement element(NamedSet set, ConntrackEntry connection) {
    List<byte[]> key = new ArrayList<>();
    for (IpPort end : List.of(connection.source(), connection.destination())) {
      byte[] address = end.ip().getAddress();
      key.addAll(Collections.nCopies(IPV6_BYTES / address.length, address));
      key.add(ServiceRuleset.port(end.port()));
    }
    return SetElement.of(set.name(), key.toArray(byte[][]::new));
  }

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
    rules
        .rule(chain)
        .family(frontend.isIpv6())
        .protocol(TCP)
        .update(openSet(frontend, backend), key(frontend.isIpv6()), HANDSHAKE_MILLIS)
        .nat()
        .markConnection(OPEN, OPEN)
        .nat()
        .to(backend.ip(), backend.port());
    return chain;
  }

  /** The sets of each backend address, which several services may select. */
  static Map<InetAddress, Set<NamedSet>> openSets(List<ServiceNetwork> networks) {
    Map<InetAddress, Set<NamedSet>> sets = new LinkedHashMap<>();
    for (Frontend frontend : Connections.frontends(networks).filter(Frontend::isLimited).toList()) {
      for (IpPort backend : frontend.limit().backends().keySet()) {
        sets.computeIfAbsent(backend.ip(), _ -> new LinkedHashSet<>())
            .add(openSet(frontend, backend));
      }
    }
    return sets;
  }

  /** Renders nothing if there are no sets. */
  static Tracking tracking(Map<InetAddress, Set<NamedSet>> openSets) {
    Ruleset rules = new Ruleset(ServiceRuleset.INET);
    List<SetElement> elements = new ArrayList<>();
    Set<Boolean> families = new LinkedHashSet<>();
    openSets.forEach(
        (backend, sets) -> {
          boolean ipv6 = backend instanceof Inet6Address;
          String chain = "limit-" + IpAddress.of(backend).toString().replace(':', '_');
          track(rules, chain, ipv6, sets);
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
  private static void track(Ruleset rules, String chain, boolean ipv6, Set<NamedSet> sets) {
    Supplier<RuleWriter> ordinary =
        () -> rules.rule(chain).protocol(TCP).has(TCP_FLAGS, FIN_RST, 0);
    int assured = ConntrackEntry.ASSURED;
    for (NamedSet set : sets) {
      for (boolean established : List.of(true, false)) {
        ordinary
            .get()
            .has(CONNECTION_MARK, OPEN, OPEN)
            .has(CONNECTION_STATUS, assured, established ? assured : 0)
            .refresh(set, key(ipv6), established ? ESTABLISHED_MILLIS : HANDSHAKE_MILLIS)
            .accept();
      }
    }
    ordinary.get().accept();
    rules.rule(chain).nat().markConnection(OPEN, 0).end();
    sets.forEach(set -> rules.rule(chain).refresh(set, key(ipv6), CLOSED_MILLIS).end());
  }

  private static NamedSet limited(boolean ipv6) {
    return NamedSet.of(ipv6 ? "limited.v6" : "limited.v4", Field.translatedDestination(ipv6))
        .mappedToChains();
  }

  private static String endpointId(Frontend frontend, IpPort backend) {
    return Objects.requireNonNull(frontend.limit().backends().get(backend));
  }
}
