package io.weft.node.resource.flows;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.view.WorkloadFlowView;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.vxlan.desired.PortRange;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Gatherers;

/** One workload's lookups and connections to names, as egress rules. It never writes a wildcard. */
final class DomainRules {
  /** A rule with this many of the longest names, and as many ranges, still fits a policy. */
  private static final int MAX_PER_RULE = 24;

  static final Comparator<PortRange> PORT_ORDER =
      Comparator.comparing(PortRange::protocol).thenComparingInt(PortRange::first);

  /** A rule without ports opens all, so a name that is only looked up gets the discard port. */
  static final PortRange LOOKUP_ONLY = PortRange.parse("tcp/9");

  private record Access(Set<PortRange> ports, Set<IpPrefix> privateRanges) {
    Access() {
      this(new TreeSet<>(PORT_ORDER), new TreeSet<>(Comparator.comparing(IpPrefix::toString)));
    }
  }

  private final Map<String, Access> byName = new TreeMap<>();

  /** Allows the lookup of a name, and the flow's port if it has one. */
  void allow(String name, WorkloadFlowView flow, Consumer<String> notes, Consumer<String> gaps) {
    // Checked here too, because another host may have reported it.
    if (!ResolvedNames.isLiteral(name)) {
      gaps.accept(name + " gets no rule, because it is not a host name");
      return;
    }
    String address = flow.to().address();
    InetAddress ip = address == null ? null : IpAddress.parse(address).toInetAddress();
    if (ip != null && ip.isLinkLocalAddress()) {
      gaps.accept(
          "%s resolved to the link-local address %s, which gets no rule; if you trust it, list it under 'private'"
              .formatted(name, address));
      return;
    }
    Access access = byName.computeIfAbsent(name, _ -> new Access());
    if (flow.lookup() || flow.port().startsWith("ip/")) {
      return;
    }
    access.ports().add(PortRange.parse(flow.port()));
    if (ip != null) {
      access.privateRanges().add(IpPrefix.host(ip));
      notes.accept(name + " resolved to a private address; check its 'private' list");
    }
  }

  void allowLookup(String name) {
    if (ResolvedNames.isLiteral(name)) {
      byName.putIfAbsent(name, new Access());
    }
  }

  boolean hasLookupOnlyNames() {
    return byName.values().stream().anyMatch(access -> access.ports().isEmpty());
  }

  /** Names with the same ports and private addresses share a rule. */
  List<Policy.Rule> rules() {
    Map<Access, List<String>> groups = new LinkedHashMap<>();
    byName.forEach(
        (name, access) -> groups.computeIfAbsent(access, _ -> new ArrayList<>()).add(name));
    List<Policy.Rule> rules = new ArrayList<>();
    groups.forEach((access, all) -> {
      for (List<String> names : split(all, MAX_PER_RULE)) {
        for (List<IpPrefix> ranges : split(access.privateRanges(), MAX_PER_RULE)) {
          split(
                  access.ports().isEmpty() ? Set.of(LOOKUP_ONLY) : access.ports(),
                  RegistryLimits.MAX_RULE_PORTS)
              .forEach(ports -> rules.add(Policy.Rule.ofDomains(names, ranges, ports)));
        }
      }
    });
    return rules;
  }

  /** Splits items into parts of at most this size, and returns at least one part. */
  static <T> List<List<T>> split(Collection<T> items, int size) {
    return items.isEmpty()
        ? List.of(List.of())
        : items.stream().gather(Gatherers.windowFixed(size)).toList();
  }
}
