package io.weft.runtimes.docker.outbound;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.firewall.DumpedTable;
import io.weft.node.firewall.FirewallDump;
import io.weft.node.firewall.FirewallWatch;
import io.weft.node.firewall.Generated;
import io.weft.node.firewall.RoutingRules;
import io.weft.overlay.registry.Network;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the operator's rules that name a Weft network, and so would miss its traffic on
 * docker_gwbridge. It goes by their text alone, and reads them again only after a change.
 * Thread-safe.
 */
final class OperatorRules implements AutoCloseable {

  /** An operator's firewalld policy counts as a drop, whatever it contains. */
  private static final Pattern DROP =
      Pattern.compile("(?i)\\b(drop|reject)\\b|filter_\\w+_policy_(?!docker-|allow-host)");

  /**
   * firewalld's dispatch rules name every zone's devices, also Weft's. Only a jump to the
   * operator's policy counts.
   */
  private static final Pattern DISPATCH = Pattern.compile("\\w+_(POLICIES|ZONES)\\w*");

  private static final Pattern OPERATORS_POLICY =
      Pattern.compile(".*(jump|goto|-[jg]) (?!\\S*(weft|REJECT|LOG|RETURN|ACCEPT))\\S+");

  /**
   * The rules that cover only one of a network's two ways out.
   *
   * @param weft the gravest one that the router would bypass
   * @param docker a drop rule that Weft's gateway would bypass, unless {@code weft} drops too
   */
  record Match(Optional<String> weft, Optional<String> docker) {}

  /**
   * A rule, which is {@code late} if it follows those with which Docker accepts its bridges'
   * traffic.
   */
  private record Rule(String chain, String text, String description, boolean late) {}

  private @Nullable FirewallWatch watch;
  private List<Rule> rules = List.of();
  private List<IpPrefix> bridge = RuleText.POOLS;
  private List<String> unreadable = List.of();
  private final Map<List<Object>, Match> matches = new HashMap<>();

  synchronized Match naming(Network network, boolean engineMasquerades) {
    // A repair of the firewall's programs sends no notification.
    if (watch == null || watch.takeChanged() || !unreadable.isEmpty()) {
      read();
    }
    return matches.computeIfAbsent(
        List.of(network.vni(), network.subnets(), engineMasquerades),
        _ -> match(network, engineMasquerades));
  }

  /** A table that the last read missed, with the cause. */
  synchronized Optional<String> unreadable() {
    return unreadable.stream().findFirst();
  }

  private Match match(Network network, boolean engineMasquerades) {
    Map<Rule, RuleText> parsed = new LinkedHashMap<>();
    rules.stream()
        .filter(rule -> !engineMasquerades || !rule.text.matches("(?i).*\\bmasquerade"))
        .filter(rule -> network.subnet6() != null || !rule.chain.matches("(\\S+ )?ip6.*"))
        .filter(rule -> !rule.late || !rule.text.endsWith("ACCEPT"))
        .forEach(rule -> parsed.put(rule, RuleText.parse(rule.chain, rule.text, network, bridge)));
    Set<List<Object>> forWeft = new HashSet<>();
    Set<List<Object>> forDocker = new HashSet<>();
    parsed.forEach((rule, text) -> {
      forWeft.add(List.of(text.rest(), text.weft()));
      if (!rule.late) {
        forDocker.add(List.of(text.rest(), text.docker()));
      }
    });
    List<Rule> named = new ArrayList<>();
    List<Rule> dockersDrops = new ArrayList<>();
    parsed.forEach((rule, text) -> {
      if (isInWeftZone(rule)
          || (RuleText.isOneSided(text.weft(), text.docker())
              && !forDocker.contains(List.of(text.rest(), text.weft())))) {
        named.add(rule);
      } else if (drops(rule)
          && !rule.late
          && !rule.text.contains("! -i")
          && RuleText.isOneSided(text.docker(), text.weft())
          && !forWeft.contains(List.of(text.rest(), text.docker()))) {
        dockersDrops.add(rule);
      }
    });
    Optional<Rule> gravest = named.stream().min(Comparator.comparing(rule -> !drops(rule)));
    return new Match(
        gravest.map(Rule::description),
        dockersDrops.stream()
            .findFirst()
            .filter(_ -> gravest.filter(OperatorRules::drops).isEmpty())
            .map(Rule::description));
  }

  private static boolean drops(Rule rule) {
    return DROP.matcher(rule.text).find();
  }

  /** A rich rule that the operator has added to firewalld's zone for Weft's bridges. */
  private static boolean isInWeftZone(Rule rule) {
    return rule.chain.endsWith("_weft_deny");
  }

  private void read() {
    if (watch == null) {
      watch = new FirewallWatch();
    }
    FirewallDump dump =
        FirewallDump.read(
            FirewallDump.Format.TEXT,
            (family, name) -> !family.equals("bridge") && !Generated.isTable(name));
    List<Rule> found = new ArrayList<>();
    dump.tables().forEach(table -> collect(table, found));
    RoutingRules.read().forEach(rule -> found.add(new Rule("", rule, rule, false)));
    unreadable = dump.unreadable();
    if (!unreadable.isEmpty()) { // its rules likely still apply
      rules.stream()
          .filter(old ->
              !old.chain.isEmpty() && found.stream().noneMatch(now -> now.chain.equals(old.chain)))
          .toList()
          .forEach(found::add);
    }
    try (Kernel host = LinuxKernel.open()) {
      List<IpPrefix> own =
          host.addresses().stream()
              .filter(address -> address.device().equals(DeviceNames.DOCKER_BRIDGE))
              .map(address -> IpPrefix.around(address.prefix().ip(), address.prefix().length()))
              .toList();
      bridge = own.isEmpty() ? RuleText.POOLS : own;
    }
    rules = found;
    matches.clear();
  }

  private static void collect(DumpedTable table, List<Rule> found) {
    Map<String, String> sets = table.isNft() ? table.sets() : Map.of();
    boolean docker =
        table.lines().stream().anyMatch(line -> line.endsWith("-A FORWARD -j DOCKER-USER"));
    for (DumpedTable.Chain chain : table.chains()) {
      boolean dispatch = DISPATCH.matcher(chain.name()).matches();
      // nft lists the chains of iptables a second time, without their extensions.
      // The zone 'docker' accepts whatever the zone 'weft' does.
      if (Generated.isChain(chain.name())
          || chain.name().endsWith("_weft_allow")
          || (table.savedByIptables() && chain.hook().isEmpty())) {
        continue;
      }
      for (DumpedTable.Line line : chain.rules()) {
        String text =
            Pattern.compile("@(\\S+)")
                .matcher(line.text())
                .replaceAll(
                    set -> Matcher.quoteReplacement(sets.getOrDefault(set.group(1), set.group())));
        if (!Generated.WEFT_COMMENT.matcher(text).find()
            && (!dispatch || OPERATORS_POLICY.matcher(text).matches())) {
          found.add(
              new Rule(
                  String.join(" ", table.program(), table.family(), table.name(), chain.name()),
                  // Docker will put docker_gwbridge into the zone of its default bridge.
                  dispatch ? text.replace("docker0", DeviceNames.DOCKER_BRIDGE) : text,
                  table.describe(chain.name(), line.text()),
                  docker && chain.name().matches("FORWARD|ufw6?-.*forward")));
        }
      }
    }
  }

  @Override
  public synchronized void close() {
    if (watch != null) {
      watch.close();
    }
  }
}
