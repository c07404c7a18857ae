package io.weft.node.resource.explain;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the iptables and nftables rules, other than Weft's, that drop packets at given hooks. */
final class Firewall {
  private static final Pattern IPTABLES_POLICY = Pattern.compile(":(\\S+) DROP \\[(\\d+):\\d+]");
  private static final Pattern IPTABLES_RULE =
      Pattern.compile("\\[(\\d+):\\d+] (-A (\\S+) .*-[jg] (\\S+).*)");
  private static final Pattern NFT_HOOK = Pattern.compile("type \\w+ hook (\\w+) .*");
  private static final Pattern NFT_JUMP = Pattern.compile("\\b(?:jump|goto) ([\\w.-]+)");
  private static final Pattern NFT_DROP = Pattern.compile("(^| )(drop|reject)\\b");
  private static final Pattern NFT_COUNTER = Pattern.compile("counter packets (\\d+) bytes \\d+ ");
  private static final int MAX_RULES = 500;

  private record Chain(List<DropRule> drops, List<String> jumps) {}

  private final String place;
  private final Set<String> hooks;
  private final Map<String, Chain> chains = new HashMap<>();
  private final Deque<String> reachable = new ArrayDeque<>();

  private Firewall(String place, Set<String> hooks) {
    this.place = place;
    this.hooks = new TreeSet<>(hooks);
    // Local and forwarded packets both pass these.
    this.hooks.addAll(List.of("prerouting", "postrouting"));
  }

  /** Reads the rules of the calling thread's namespace, which the user knows as {@code place}. */
  static List<DropRule> dropRules(String place, boolean ipv6, Set<String> hooks) {
    Firewall firewall = new Firewall(place, hooks);
    String iptables = ipv6 ? "ip6tables" : "iptables";
    boolean compat = firewall.readIptables(iptables, output(iptables + "-nft-save", "-c"));
    firewall.readIptables(iptables + "-legacy", output(iptables + "-legacy-save", "-c"));
    firewall.readNftables(output("nft", "--terse", "list", "ruleset"), ipv6 ? "ip6" : "ip", compat);
    return firewall.reachableDrops();
  }

  /** Returns whether the program printed a table. */
  private boolean readIptables(String program, List<String> lines) {
    String table = "";
    for (String line : lines) {
      Matcher policy = IPTABLES_POLICY.matcher(line);
      Matcher rule = IPTABLES_RULE.matcher(line);
      if (line.startsWith("*")) {
        table = program + (line.equals("*filter") ? "" : " -t " + line.substring(1)) + " ";
        for (String hook : hooks) {
          reachable.add(table + hook.toUpperCase(Locale.ROOT));
        }
      } else if (policy.matches()) {
        drop(
            table + policy.group(1),
            table + "-P " + policy.group(1) + " DROP",
            Long.parseLong(policy.group(2)));
      } else if (rule.matches() && rule.group(4).matches("DROP|REJECT")) {
        drop(table + rule.group(3), table + rule.group(2), Long.parseLong(rule.group(1)));
      } else if (rule.matches()) {
        chain(table + rule.group(3)).jumps().add(table + rule.group(4));
      }
    }
    return !table.isEmpty();
  }

  private void readNftables(List<String> lines, String family, boolean skipIptablesChains) {
    String table = "";
    String chain = "";
    for (String raw : lines) {
      String line = raw.strip();
      if (line.startsWith("table ")) {
        table = "nft " + line.split("\\{", 2)[0];
      } else if (line.startsWith("chain ")) {
        chain = table + line.split(" \\{", 2)[0];
      } else if (line.equals("}")) {
        chain = "";
      } else if (chain.matches("nft table (inet|bridge|" + family + ") (?!weft).*")
          && !(skipIptablesChains
              && chain.matches("nft table ip6? (filter|mangle|raw) chain [A-Z]+"))) {
        readNftRule(table, chain, line);
      }
    }
  }

  private void readNftRule(String table, String chain, String line) {
    Matcher hook = NFT_HOOK.matcher(line);
    if (hook.matches() && hooks.contains(hook.group(1))) {
      reachable.add(chain);
    }
    NFT_JUMP
        .matcher(line)
        .results()
        .forEach(jump -> chain(chain).jumps().add(table + "chain " + jump.group(1)));
    if (NFT_DROP.matcher(line).find()) {
      Matcher counter = NFT_COUNTER.matcher(line);
      long packets = counter.find() ? Long.parseLong(counter.group(1)) : -1;
      drop(chain, chain + ": " + counter.replaceAll(""), packets);
    }
  }

  private void drop(String chain, String rule, long packets) {
    chain(chain).drops().add(new DropRule("'" + rule + "' in " + place, packets));
  }

  private Chain chain(String name) {
    return chains.computeIfAbsent(name, _ -> new Chain(new ArrayList<>(), new ArrayList<>()));
  }

  private List<DropRule> reachableDrops() {
    List<DropRule> drops = new ArrayList<>();
    while (!reachable.isEmpty()) {
      Chain chain = chains.remove(reachable.pop());
      if (chain != null) {
        drops.addAll(chain.drops());
        reachable.addAll(chain.jumps());
      }
    }
    return drops.stream().limit(MAX_RULES).toList();
  }

  /** A program's output; empty if it is not installed. An ordinary user's PATH may lack sbin. */
  private static List<String> output(String... command) {
    Path sbin = Path.of("/usr/sbin", command[0]);
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    if (Files.isExecutable(sbin)) {
      builder.command().set(0, sbin.toString());
    }
    try (BufferedReader reader = builder.start().inputReader(StandardCharsets.UTF_8)) {
      return reader.lines().toList();
    } catch (IOException _) {
      return List.of();
    }
  }
}
