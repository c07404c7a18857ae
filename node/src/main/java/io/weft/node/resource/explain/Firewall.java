package io.weft.node.resource.explain;

import io.weft.node.firewall.DumpedTable;
import io.weft.node.firewall.DumpedTable.Chain;
import io.weft.node.firewall.DumpedTable.Line;
import io.weft.node.firewall.FirewallDump;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the iptables and nftables rules, other than Weft's, that drop packets at given hooks. */
final class Firewall {
  private static final Pattern IPTABLES_JUMP = Pattern.compile(" -[jg] (\\S+)");
  private static final Pattern IPTABLES_DROP = Pattern.compile(" -j (DROP|REJECT)( --\\S+ \\S+)?$");
  private static final Pattern NFT_JUMP = Pattern.compile("\\b(?:jump|goto) ([\\w.-]+)");
  private static final Pattern NFT_DROP = Pattern.compile("(^| )(drop|reject)\\b");
  private static final int MAX_RULES = 500;

  private Firewall() {}

  /**
   * Reads the rules of the calling thread's namespace, which the user knows as {@code place}. An
   * unreadable table counts as a rule without a counter.
   */
  static List<DropRule> dropRules(String place, boolean ipv6, Set<String> hooks) {
    FirewallDump dump =
        FirewallDump.read(
            FirewallDump.Format.TERSE,
            (family, name) ->
                !family.equals(ipv6 ? "ip" : "ip6") && !FirewallDump.isNat(family, name));
    return Stream.concat(
            dump.tables().stream().flatMap(table -> reachableDrops(table, place, hooks).stream()),
            dump.unreadable().stream()
                .map(cause ->
                    new DropRule("unreadable rules in %s (%s)".formatted(place, cause), -1)))
        .limit(MAX_RULES)
        .toList();
  }

  private static List<DropRule> reachableDrops(DumpedTable table, String place, Set<String> hooks) {
    Map<String, Chain> unvisited = new HashMap<>();
    Deque<String> reachable = new ArrayDeque<>();
    for (Chain chain : table.chains()) {
      unvisited.put(chain.name(), chain);
      // Local and forwarded packets both pass prerouting and postrouting.
      if (hooks.contains(chain.hook()) || chain.hook().endsWith("routing")) {
        reachable.add(chain.name());
      }
    }
    List<DropRule> drops = new ArrayList<>();
    while (!reachable.isEmpty()) {
      Chain chain = unvisited.remove(reachable.pop());
      if (chain == null) {
        continue;
      }
      Pattern drop = table.isNft() ? NFT_DROP : IPTABLES_DROP;
      Stream.concat(
              Stream.ofNullable(chain.dropPolicy()),
              chain.rules().stream().filter(rule -> drop.matcher(rule.text()).find()))
          .map(rule ->
              new DropRule(
                  "'%s' in %s".formatted(table.describe(chain.name(), rule.text()), place),
                  rule.packets()))
          .forEach(drops::add);
      for (Line rule : chain.rules()) {
        (table.isNft() ? NFT_JUMP : IPTABLES_JUMP)
            .matcher(rule.text())
            .results()
            .forEach(jump -> reachable.add(jump.group(1)));
      }
    }
    return drops;
  }
}
