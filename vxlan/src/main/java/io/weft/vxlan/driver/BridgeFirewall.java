package io.weft.vxlan.driver;

import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.driver.IptablesWatch.Backend;
import io.weft.vxlan.manager.ApplyReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes the host's firewall accept frames within Weft's networks. Where br_netfilter is loaded, as
 * under Docker and Kubernetes, bridged frames also pass through iptables, and Docker drops all
 * forwarded traffic but its own.
 *
 * <p>There is one rule per family. It matches frames between two ports of a bridge, and never
 * routed traffic. It exists only where iptables has rules, and outlives the agent, as the networks
 * do.
 *
 * <p>{@link #forGateway} maintains the rules for endpoints' default routes in the same way.
 */
public final class BridgeFirewall implements AutoCloseable {
  private static final String MARK = "weft-bridged";
  private static final List<String> RULE =
      List.of(
          "FORWARD",
          "-i",
          DeviceNames.ALL_BRIDGES,
          "-o",
          DeviceNames.ALL_BRIDGES,
          "-m",
          "physdev",
          "--physdev-is-bridged",
          "-m",
          "comment",
          "--comment",
          MARK,
          "-j",
          "ACCEPT");

  /** The iptables listing of an unmodified FORWARD chain. */
  private static final List<String> NO_RULES = List.of("-P FORWARD ACCEPT");

  /** How Oracle Cloud's images and iptables-services end the chain, in place of a drop policy. */
  private static final List<String> STOCK_REJECTS =
      List.of(
          "-A FORWARD -j REJECT --reject-with icmp-host-prohibited",
          "-A FORWARD -j REJECT --reject-with icmp6-adm-prohibited");

  /** The chains in which ufw logs and applies its default policy. */
  private static final Pattern UFW_POLICY =
      Pattern.compile("-A FORWARD -j ufw6?-(after-logging|reject|track)-forward");

  /** A policy of "reject" is a rule in this chain. Unlike "deny", it applies to endpoints. */
  private static final Pattern UFW_REJECT = Pattern.compile("-A FORWARD -j (ufw6?-reject-forward)");

  /** An unconditional last rule, which stands for a drop policy. */
  private static final Pattern CATCH_ALL =
      Pattern.compile("-A FORWARD (-m comment --comment .* )?-j (DROP|REJECT --reject-with \\S+)");

  /** Rules whose order does not matter: they accept too, or name two foreign interfaces. */
  private static final Pattern UNRELATED =
      Pattern.compile(".* -j ACCEPT|-A FORWARD -i (?!w)[^ +]+ -o (?!w)[^ +]+ .*");

  private static final String FILTER = "filter";
  private static final Path SWITCHES = Path.of("/proc/sys/net/bridge");

  /** A rule, and the comment by which it is found. */
  private record Rule(String mark, boolean bridged, List<String> words) {
    static Rule routed(String mark, String match) {
      String text = "FORWARD %s -m comment --comment %s -j ACCEPT".formatted(match, mark);
      return new Rule(mark, false, List.of(text.split(" ", -1)));
    }
  }

  private final IptablesWatch watch =
      new IptablesWatch(FILTER, _ -> true, "this host's firewall may drop endpoint traffic");
  private final List<Rule> usual;

  /** The rules to use while some packets carry {@link KernelIds#MARK_NOT_EXEMPT}. */
  private final List<Rule> selective;

  private boolean moduleLoaded;

  /**
   * Whether bridged frames pass through a filter table, and iptables is missing to accept Weft's.
   */
  public static boolean isOutOfReach() {
    for (LegacyOutline family : LegacyOutline.values()) {
      try {
        if (isAsked(family)
            && (IptablesWatch.hasNftTable(FILTER, family == LegacyOutline.IPV6)
                || family.exists(FILTER))
            && FirewallProgram.find(family.program()).isEmpty()) {
          return true;
        }
      } catch (IOException e) {
        return true;
      }
    }
    return false;
  }

  /** For the calling thread's network namespace. */
  BridgeFirewall() {
    this(List.of(new Rule(MARK, true, RULE)));
  }

  private BridgeFirewall(List<Rule> rules) {
    this(rules, rules);
  }

  private BridgeFirewall(List<Rule> usual, List<Rule> selective) {
    this.usual = usual;
    this.selective = selective;
  }

  /** Adds the rule at once, before br_netfilter is enabled on a bridge that carries traffic. */
  public static void acceptBridged() {
    try (BridgeFirewall firewall = new BridgeFirewall()) {
      var _ = firewall.apply(true); // the data plane retries, and reports failures
    }
  }

  /** Accepts what the host routes for its networks; the table weft-access filters that. */
  public static BridgeFirewall forRoutedBridges() {
    String out = "-i " + DeviceNames.ALL_BRIDGES;
    String unmarked = " -m mark ! --mark 0x%1$x/0x%1$x".formatted(KernelIds.MARK_NOT_EXEMPT);
    Rule in = Rule.routed("weft-routed-in", "-o " + DeviceNames.ALL_BRIDGES);
    return new BridgeFirewall(
        List.of(Rule.routed("weft-routed-out", out), in),
        List.of(Rule.routed("weft-routed-unmarked", out + unmarked), in));
  }

  /** Accepts traffic from gateway links and its replies, in the calling thread's namespace. */
  public static BridgeFirewall forGateway() {
    String links = DeviceNames.GATEWAY + "+";
    return new BridgeFirewall(
        List.of(
            Rule.routed("weft-outbound", "-i " + links),
            Rule.routed(
                "weft-replies", "-o " + links + " -m conntrack --ctstate RELATED,ESTABLISHED")));
  }

  /**
   * Installs the rules while there are networks, and removes them otherwise.
   *
   * @return the differences found, and any failures
   */
  public ApplyReport apply(boolean networks) {
    return apply(networks, false);
  }

  /** With {@code marks}, leaves packets with {@link KernelIds#MARK_NOT_EXEMPT} to the policy. */
  public ApplyReport apply(boolean networks, boolean marks) {
    if (moduleLoaded != Files.exists(SWITCHES)) {
      moduleLoaded = !moduleLoaded;
      watch.invalidate();
    }
    List<Rule> wanted = !networks ? List.of() : marks ? selective : usual;
    return watch.apply(wanted, (backend, found) -> repair(backend, wanted, found));
  }

  private void repair(Backend backend, List<Rule> wanted, List<String> found) throws IOException {
    // Whatever the sysctl says, since policy may enable br_netfilter on single bridges.
    if (usual.stream().allMatch(Rule::bridged) && !moduleLoaded) {
      return;
    }
    List<String> present = backend.list("FORWARD");
    if (present.equals(NO_RULES)) {
      return;
    }
    boolean ufwRejects = !wanted.stream().allMatch(Rule::bridged) && ufwRejects(backend, present);
    for (Rule rule : wanted) {
      int number = numberOf(rule, present);
      int place = rule.bridged() ? Math.max(1, number) : placeOfRouted(present, number, ufwRejects);
      if (place == number) {
        continue;
      }
      // A deletion takes the first match, so it can follow the insertion only if that is lower.
      if (number > place) {
        backend.run("-D", rule.words());
      }
      if (place < present.size()) {
        backend.run("-I", Backend.numbered(rule.words(), place));
      } else {
        backend.run("-A", rule.words());
      }
      if (number < 0) {
        found.add(backend.name() + " lacked the FORWARD rule " + rule.mark());
      } else if (number < place) {
        backend.run("-D", rule.words());
      }
      present = backend.list("FORWARD");
    }
    for (Rule rule : Stream.concat(usual.stream(), selective.stream()).distinct().toList()) {
      if (!wanted.contains(rule) && numberOf(rule, present) >= 0) {
        backend.run("-D", rule.words());
      }
    }
  }

  private static boolean ufwRejects(Backend backend, List<String> present) throws IOException {
    for (String line : present) {
      Matcher jump = UFW_REJECT.matcher(line);
      if (jump.matches()) {
        return backend.list(jump.group(1)).size() > 1;
      }
    }
    return false;
  }

  /**
   * The rule number for routed traffic: after the operator's rules, such as DOCKER-USER and {@code
   * ufw route}, and before those that stand for the chain's policy.
   *
   * @param number the rule's current number, which is returned if it will do; -1 if it is missing
   */
  private static int placeOfRouted(List<String> present, int number, boolean ufwRejects) {
    int reject = first(present, 1, present.size(), STOCK_REJECTS::contains);
    // A saved ruleset may have Weft's rules before a final drop, which would cut endpoints off.
    int own = first(present, 1, reject, line -> line.contains(" --comment weft-routed-"));
    int end = first(present, number < 0 ? own : number, reject, CATCH_ALL.asMatchPredicate());
    int lastOfOperator =
        IntStream.range(1, end)
            .filter(i -> !UNRELATED.matcher(present.get(i)).matches())
            .filter(i -> ufwRejects || !UFW_POLICY.matcher(present.get(i)).matches())
            .max()
            .orElse(0);
    int limit = first(present, lastOfOperator + 1, end, UFW_POLICY.asMatchPredicate());
    return number > lastOfOperator && number < limit ? number : limit;
  }

  private static int numberOf(Rule rule, List<String> present) {
    int number = first(present, 1, present.size(), line -> line.contains(rule.mark()));
    return number < present.size() ? number : -1;
  }

  /** The index of the first match in a range, or the range's end. */
  private static int first(List<String> lines, int from, int to, Predicate<String> test) {
    return IntStream.range(from, to).filter(i -> test.test(lines.get(i))).findFirst().orElse(to);
  }

  /** Whether bridged frames go through iptables in this namespace. */
  private static boolean isAsked(LegacyOutline family) throws IOException {
    Path file = SWITCHES.resolve("bridge-nf-call-" + family.program());
    return Files.exists(file) && Files.readString(file).strip().equals("1");
  }

  @Override
  public void close() {
    watch.close();
  }
}
