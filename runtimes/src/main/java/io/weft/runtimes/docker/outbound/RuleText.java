package io.weft.runtimes.docker.outbound;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.Network;
import io.weft.runtimes.docker.engine.Pool;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * What the text of one firewall or routing rule says about containers' two ways out.
 *
 * @param rest the rule's chain and its other words. Two rules are twins if these are equal
 * @param weft the directions in which it names a Weft network, as {@code from}, {@code to} or their
 *     negations
 * @param docker the same for docker_gwbridge
 */
record RuleText(List<String> rest, Set<String> weft, Set<String> docker) {
  /** Docker's address pools, which stand for the bridge's subnets until it exists. */
  static final List<IpPrefix> POOLS =
      List.of(IpPrefix.parse("172.16.0.0/12"), IpPrefix.parse("fd00::/8"));

  private static final String NOT = "!";
  private static final Pattern FROM = Pattern.compile("-[si]|iif(name)?|saddr|from");
  private static final Pattern TO = Pattern.compile("-[do]|oif(name)?|daddr");
  private static final Pattern ADDRESS =
      Pattern.compile("([0-9]+(\\.[0-9]+){3}|[0-9a-f]*:[0-9a-f]*:[0-9a-f:]*)(/[0-9]+)?");

  /** Words that twins need not share. */
  private static final Pattern NEUTRAL = Pattern.compile("|ip6?|wfg[+*]|br-[0-9a-f]{12}");

  /** Parses a rule, given the subnets of docker_gwbridge. */
  static RuleText parse(String chain, String rule, Network network, List<IpPrefix> bridge) {
    RuleText text = new RuleText(new ArrayList<>(List.of(chain)), new TreeSet<>(), new TreeSet<>());
    String direction = "";
    String negation = "";
    for (String word : rule.split("[\\s,{}\"]+", -1)) {
      if (word.matches("!=?|not")) {
        negation = NOT;
      } else if (FROM.matcher(word).matches() || TO.matcher(word).matches()) {
        direction = FROM.matcher(word).matches() ? "from" : "to";
      } else if (!NEUTRAL.matcher(word).matches()) {
        direction =
            word.startsWith("-") || word.equals("to")
                ? ""
                : direction; // the address of a NAT statement is no condition
        if (!direction.isEmpty() && namesDocker(word, bridge, direction.equals("from"))) {
          text.docker.add(negation + direction);
        } else if (!direction.isEmpty() && namesWeft(word, network, direction.equals("from"))) {
          text.weft.add(negation + direction);
        } else {
          text.rest.add(negation + word);
        }
        negation = "";
      }
    }
    return text;
  }

  /** As a destination, a wider range or one of Docker's pools usually stands for a LAN. */
  private static boolean namesDocker(String word, List<IpPrefix> bridge, boolean source) {
    return word.matches("docker(_gwbridge|[+*])")
        || prefix(word).stream()
            .anyMatch(named ->
                source
                    ? bridge.stream().anyMatch(named::contains)
                    : bridge.contains(named) && !POOLS.contains(named));
  }

  /** A wider range counts only as a source. As a destination, it usually stands for a LAN. */
  private static boolean namesWeft(String word, Network network, boolean source) {
    return word.matches("wfb?[+*]|wfb" + network.vni())
        || prefix(word).stream()
            .anyMatch(named ->
                network.subnets().stream()
                    .anyMatch(
                        subnet -> subnet.contains(named) || (source && named.contains(subnet))));
  }

  private static Optional<IpPrefix> prefix(String word) {
    try {
      return Optional.of(word)
          .filter(ADDRESS.asMatchPredicate())
          .map(text ->
              text.contains("/")
                  ? Pool.cidr(text)
                  : IpPrefix.host(Pool.address(text).toInetAddress()));
    } catch (IllegalArgumentException _) {
      return Optional.empty(); // such as a MAC address
    }
  }

  /** Whether it names one side, and not only for the traffic within that side. */
  static boolean isOneSided(Set<String> side, Set<String> other) {
    return !side.isEmpty() && other.isEmpty() && !side.containsAll(List.of("from", "to"));
  }
}
