package io.weft.runtimes.docker.firewall;

import io.weft.node.firewall.DumpedTable;
import io.weft.runtimes.docker.firewall.HostRule.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A chain that a hook calls, with the chains that it can jump to.
 *
 * @param table identifies the table among all backends and families
 * @param chains the rules of the whole table, by chain
 */
record HostChain(
    String table,
    Kind kind,
    String family,
    String hook,
    String name,
    boolean dropsByPolicy,
    Map<String, List<Entry>> chains) {

  enum Kind {
    /** The filter table of iptables, or a filter chain in the operator's own nftables table. */
    FILTER,
    /** The tables raw, mangle and security of iptables. */
    MANGLE,
    FIREWALLD,
    IPTABLES_NAT,
    NFT_NAT,
    ROUTING
  }

  /** A rule in its chain. Entries are compared by identity, since two rules can be equal. */
  static final class Entry {
    final String chain;
    final HostRule rule;
    final Author author;

    Entry(String chain, HostRule rule, Author author) {
      this.chain = chain;
      this.rule = rule;
      this.author = author;
    }
  }

  static HostChain routing(List<HostRule> rules) {
    List<Entry> entries = rules.stream().map(rule -> new Entry("", rule, Author.OPERATOR)).toList();
    return new HostChain(
        "ip rule", Kind.ROUTING, "inet", "prerouting", "", false, Map.of("", entries));
  }

  /** The base chains of a table. */
  static List<HostChain> of(DumpedTable table) {
    List<DumpedTable.Chain> dumped = table.chains();
    if (dumped.stream().allMatch(chain -> chain.hook().isEmpty())) {
      return List.of();
    }
    Set<String> names = dumped.stream().map(DumpedTable.Chain::name).collect(Collectors.toSet());
    NftSyntax nft = new NftSyntax(table.sets());
    boolean firewalld = table.name().equals("firewalld");
    // Docker will put docker_gwbridge into the zone of its default bridge.
    boolean standIn = firewalld && table.lines().stream().noneMatch(l -> l.contains(WayOut.BRIDGE));
    Map<String, List<Entry>> chains = new HashMap<>();
    for (DumpedTable.Chain chain : dumped) {
      if (Author.generatesChain(chain.name())) {
        continue;
      }
      List<Entry> entries = chains.computeIfAbsent(chain.name(), _ -> new ArrayList<>());
      for (DumpedTable.Line line : chain.rules()) {
        String rule = standIn ? line.text().replace("docker0", WayOut.BRIDGE) : line.text();
        String text = table.describe(chain.name(), line.text());
        Author author = Author.of(table.name(), chain.name(), rule);
        if (author != Author.OTHER) {
          (table.isNft() ? nft.parse(text, rule) : List.of(IptablesSyntax.parse(text, rule, names)))
              .forEach(parsed -> entries.add(new Entry(chain.name(), parsed, author)));
        }
        if (rule.equals("-A FORWARD -j DOCKER-USER")) {
          entries.add(dockersAccept(text));
        }
      }
    }
    return dumped.stream()
        .filter(chain -> !chain.hook().isEmpty())
        .map(
            chain ->
                new HostChain(
                    String.join(" ", table.program(), table.family(), table.name()),
                    kind(table, chain),
                    table.family(),
                    chain.hook(),
                    chain.name(),
                    chain.dropPolicy() != null,
                    chains))
        .toList();
  }

  /**
   * Stands for the rules with which Docker accepts its bridges' traffic right after DOCKER-USER.
   * Those for {@code docker_gwbridge} appear only with its first container.
   */
  private static Entry dockersAccept(String text) {
    return new Entry("FORWARD", new HostRule(text, List.of(), Verdict.ACCEPT, ""), Author.DOCKER);
  }

  private static Kind kind(DumpedTable table, DumpedTable.Chain chain) {
    if (chain.nat()) {
      return table.isNft() ? Kind.NFT_NAT : Kind.IPTABLES_NAT;
    }
    if (table.name().equals("firewalld")) {
      return Kind.FIREWALLD;
    }
    return table.isNft() || table.name().equals("filter") ? Kind.FILTER : Kind.MANGLE;
  }

  List<Entry> rules(String chain) {
    return chains.getOrDefault(chain, List.of());
  }

  boolean isNat() {
    return kind == Kind.IPTABLES_NAT || kind == Kind.NFT_NAT;
  }

  /** Whether this is the chain of iptables in which Docker and Weft accept their own traffic. */
  boolean isForward() {
    return kind == Kind.FILTER && name.equals("FORWARD") && !family.equals("inet");
  }
}
