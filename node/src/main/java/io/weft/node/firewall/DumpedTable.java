package io.weft.node.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One table of a {@link FirewallDump}.
 *
 * @param program {@code nft}, or the iptables command that changes the table
 * @param savedByIptables whether the dump also has this nft table in the syntax of iptables
 */
public record DumpedTable(
    String program, String family, String name, List<String> lines, boolean savedByIptables) {
  static final Set<String> IPTABLES_CHAINS =
      Set.of("PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING");
  private static final Pattern IPTABLES_CHAIN = Pattern.compile(":(\\S+) (\\S+) \\[(\\d+):\\d+]");
  private static final Pattern IPTABLES_RULE = Pattern.compile("\\[(\\d+):\\d+] (-A (\\S+).*)");
  private static final Pattern NFT_HOOK = Pattern.compile("type (\\w+) hook (\\w+) .*");
  private static final Pattern NFT_COUNTER = Pattern.compile("counter packets (\\d+) bytes \\d+ ?");

  /**
   * A rule, or a chain's policy.
   *
   * @param text as its program prints it, without the counter
   * @param packets its counter; -1 if it has none
   */
  public record Line(String text, long packets) {}

  /**
   * A chain and its rules.
   *
   * @param hook in lower case; empty if only other chains call it
   * @param dropPolicy its policy, if that is to drop
   */
  public record Chain(
      String name, String hook, boolean nat, @Nullable Line dropPolicy, List<Line> rules) {}

  public boolean isNft() {
    return program.equals("nft");
  }

  /** A rule's text, with all that the user needs to find it. */
  public String describe(String chain, String rule) {
    return isNft()
        ? "nft table %s %s chain %s: %s".formatted(family, name, chain, rule)
        : program + (name.equals("filter") ? " " : " -t " + name + " ") + rule;
  }

  /** Parses a table in text format. Each base chain is in only one table of a dump. */
  public List<Chain> chains() {
    return isNft() ? nftChains() : iptablesChains();
  }

  private List<Chain> iptablesChains() {
    List<Chain> chains = new ArrayList<>();
    Map<String, List<Line>> rules = new HashMap<>();
    for (String line : lines) {
      Matcher chain = IPTABLES_CHAIN.matcher(line);
      Matcher rule = IPTABLES_RULE.matcher(line);
      if (chain.matches()) {
        String chainName = chain.group(1);
        chains.add(
            new Chain(
                chainName,
                chain.group(2).equals("-") ? "" : chainName.toLowerCase(Locale.ROOT),
                name.equals("nat"),
                chain.group(2).equals("DROP")
                    ? new Line("-P " + chainName + " DROP", Long.parseLong(chain.group(3)))
                    : null,
                rules.computeIfAbsent(chainName, _ -> new ArrayList<>())));
      } else if (rule.matches()) {
        rules
            .computeIfAbsent(rule.group(3), _ -> new ArrayList<>())
            .add(new Line(rule.group(2), Long.parseLong(rule.group(1))));
      }
    }
    return chains;
  }

  private List<Chain> nftChains() {
    List<Chain> chains = new ArrayList<>();
    blocks("chain")
        .forEach((chain, body) -> {
          String hook = "";
          boolean nat = false;
          Line policy = null;
          List<Line> rules = new ArrayList<>();
          for (String line : body) {
            Matcher base = NFT_HOOK.matcher(line);
            Matcher counter = NFT_COUNTER.matcher(line);
            if (base.matches()) {
              hook = savedByIptables && IPTABLES_CHAINS.contains(chain) ? "" : base.group(2);
              nat = base.group(1).equals("nat");
              policy = line.contains("policy drop") ? new Line(line, -1) : null;
            } else if (!line.startsWith("comment ")) {
              long packets = counter.find() ? Long.parseLong(counter.group(1)) : -1;
              rules.add(new Line(counter.replaceAll("").strip(), packets));
            }
          }
          chains.add(new Chain(chain, hook, nat, policy, rules));
        });
    return chains;
  }

  /** The elements of nft's named sets and maps, in the syntax of an anonymous set. */
  public Map<String, String> sets() {
    Map<String, String> sets = new HashMap<>();
    blocks("(set|map)")
        .forEach((set, body) -> {
          String text = String.join(" ", body);
          int start = text.indexOf("elements = {");
          sets.put(set, start < 0 ? "{ }" : text.substring(text.indexOf('{', start)));
        });
    return sets;
  }

  /** The lines of each object of a kind, by name. */
  private Map<String, List<String>> blocks(String kind) {
    Pattern head = Pattern.compile("\t" + kind + " (?<name>\\S+) \\{");
    Map<String, List<String>> blocks = new LinkedHashMap<>();
    List<String> body = null;
    for (String line : lines) {
      Matcher start = head.matcher(line);
      if (start.matches()) {
        body = blocks.computeIfAbsent(start.group("name"), _ -> new ArrayList<>());
      } else if (line.equals("\t}")) {
        body = null;
      } else if (body != null && !line.isBlank()) {
        body.add(line.strip());
      }
    }
    return blocks;
  }
}
