package io.weft.runtimes.docker.outbound;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.driver.FirewallProgram;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The operator's firewall rules, as far as they may be written for {@code docker_gwbridge}. A rule
 * that names that bridge or its subnet does not match the traffic of Weft's gateway.
 *
 * @param chains the rules' text, by chain
 * @param bridge the subnets of {@code docker_gwbridge}
 */
record BridgeRules(Map<String, List<String>> chains, List<IpPrefix> bridge) {
  static final BridgeRules NONE = new BridgeRules(Map.of(), List.of());

  /**
   * Docker's address pool. Until the bridge exists, only a rule for the whole pool is known to
   * cover it.
   */
  private static final IpPrefix DOCKER_POOL = IpPrefix.parse("172.16.0.0/12");

  private static final Pattern NAME = Pattern.compile("\\bdocker(_gwbridge\\b|\\w*[+*])");
  private static final Pattern CIDR =
      Pattern.compile("(?<![\\w.:])(\\d+(\\.\\d+){3}(/\\d+)?|[0-9a-f]*:[0-9a-f:]+/\\d+)");
  private static final Pattern IPTABLES_RULE =
      Pattern.compile("-A (?!OUTPUT |DOCKER(?!-USER )|KUBE-|CNI-|NETAVARK)(\\S+) .*");

  /** Weft's own rules, and those that Docker before version 28 puts into FORWARD. */
  private static final Pattern GENERATED =
      Pattern.compile(
          ".*--comment \"?weft-.*|-A FORWARD (.* -j (ACCEPT|DOCKER)|-i (\\S+) -o \\3 -j DROP)");

  /** Reads the rules of the calling thread's network namespace. */
  static BridgeRules read() {
    List<String> iptables = new ArrayList<>();
    for (String family : List.of("iptables", "ip6tables")) {
      // Either backend can drop a packet.
      List<String> backends =
          Stream.of(family + "-nft-save", family + "-legacy-save")
              .filter(name -> FirewallProgram.find(name).isPresent())
              .toList();
      (backends.isEmpty() ? List.of(family + "-save") : backends)
          .forEach(name -> iptables.addAll(output(name)));
    }
    try (Kernel kernel = LinuxKernel.open()) {
      return parse(
          iptables,
          output("nft", "--terse", "--stateless", "list", "ruleset"),
          kernel.addresses().stream()
              .filter(own -> own.device().equals(BridgeSettings.NAME))
              .map(InterfaceAddress::prefix)
              .filter(own -> !own.address().isLinkLocalAddress())
              .map(own -> IpPrefix.around(own.ip(), own.length()))
              .toList());
    }
  }

  static BridgeRules parse(List<String> iptables, List<String> nft, List<IpPrefix> bridge) {
    Map<String, List<String>> chains = new TreeMap<>();
    String table = "";
    int dump = 0; // each family and backend has chains of the same names
    for (String line : iptables) {
      Matcher rule = IPTABLES_RULE.matcher(line);
      if (line.startsWith("*")) {
        dump++;
        table = line;
      } else if (table.equals("*filter") && rule.matches() && !GENERATED.matcher(line).matches()) {
        chains.computeIfAbsent(dump + rule.group(1), _ -> new ArrayList<>()).add(line);
      }
    }
    Set<String> saved =
        iptables.stream()
            .filter(line -> line.startsWith(":"))
            .map(line -> "chain " + line.substring(1).split(" ", 2)[0] + " {")
            .collect(Collectors.toSet());
    String chain = "";
    for (String line : nft.stream().map(String::strip).toList()) {
      if (line.startsWith("table ")) {
        table = line;
      } else if (line.startsWith("chain ")) {
        boolean skipped =
            table.matches("table \\w+ (weft|docker-bridges|firewalld|netavark|kube-proxy).*")
                || (table.matches("table ip6? .*") && saved.contains(line));
        chain = skipped ? "" : table + line;
      } else if (line.equals("}")) {
        chain = "";
      } else if (!chain.isEmpty() && !line.contains("masquerade")) {
        chains.computeIfAbsent(chain, _ -> new ArrayList<>()).add(line);
      }
    }
    return new BridgeRules(chains, bridge);
  }

  /** A rule for the bridge whose chain lacks the same rule for this Weft network. */
  Optional<String> bypassedBy(int vni, List<IpPrefix> subnets) {
    Predicate<String> device =
        Pattern.compile("\\b(wfb?[+*]|" + DeviceNames.bridge(vni) + "\\b)").asPredicate();
    Predicate<String> weft =
        device.or(
            word -> prefixes(word).anyMatch(range -> subnets.stream().anyMatch(range::contains)));
    return chains.values().stream()
        .flatMap(
            rules ->
                rules.stream()
                    // In a rule for Weft's device, the bridge is only the other side.
                    .filter(rule -> NAME.matcher(rule).find() || !device.test(rule))
                    .filter(rule -> words(rule).stream().anyMatch(this::meansBridge))
                    .filter(
                        rule ->
                            rules.stream()
                                .noneMatch(other -> isTwin(words(rule), words(other), weft))))
        .findFirst();
  }

  /**
   * Whether {@code other} repeats a rule for the bridge, with the Weft network in its place. A rule
   * is its own twin if one of its sets has both the bridge and the network.
   */
  private boolean isTwin(List<String> rule, List<String> other, Predicate<String> weft) {
    IntPredicate swapped = i -> meansBridge(rule.get(i)) && weft.test(other.get(i));
    return rule.size() == other.size()
        && IntStream.range(0, rule.size())
            .allMatch(swapped.or(i -> rule.get(i).equals(other.get(i))))
        && IntStream.range(0, rule.size()).anyMatch(swapped);
  }

  /** Drops comments, and takes an nftables set as one word. */
  private static List<String> words(String rule) {
    return List.of(
        rule.replaceAll(" (-m comment --)?comment (\"[^\"]*\"|\\S+)", "")
            .split("(?<![{,]) (?!})", -1));
  }

  private boolean meansBridge(String word) {
    return NAME.matcher(word).find() || prefixes(word).anyMatch(this::coversBridge);
  }

  private boolean coversBridge(IpPrefix range) {
    return bridge.isEmpty()
        ? range.contains(DOCKER_POOL)
        : bridge.stream().anyMatch(range::overlaps);
  }

  private static Stream<IpPrefix> prefixes(String rule) {
    List<IpPrefix> found = new ArrayList<>();
    for (Matcher cidr = CIDR.matcher(rule); cidr.find(); ) {
      try {
        found.add(IpPrefix.parse(cidr.group().contains("/") ? cidr.group() : cidr.group() + "/32"));
      } catch (IllegalArgumentException _) {
        // Part of a log prefix or a name.
      }
    }
    return found.stream().filter(range -> range.length() > 0);
  }

  /**
   * Runs a firewall program and returns its output. A program that is missing, or that the kernel
   * does not support, has loaded no rules.
   */
  private static List<String> output(String name, String... arguments) {
    try {
      FirewallProgram program = FirewallProgram.find(name).orElse(null);
      return program == null ? List.of() : program.run(List.of(arguments));
    } catch (IOException _) {
      return List.of();
    }
  }
}
