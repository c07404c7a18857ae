package io.weft.simulator.fleet.checks;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.simulator.scenario.FeatureWork.Rule;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Computes the names and addresses outside its network that an endpoint may resolve and reach, from
 * a given revision onward. It shares no name or address logic with the product.
 */
final class DomainOracle {
  private static final List<IpPrefix> PRIVATE =
      Stream.of(
              "10.0.0.0/8",
              "172.16.0.0/12",
              "192.168.0.0/16",
              "100.64.0.0/10",
              "169.254.0.0/16",
              "127.0.0.0/8",
              "0.0.0.0/8",
              "192.0.0.0/24",
              "224.0.0.0/4",
              "240.0.0.0/4",
              "168.63.129.16/32")
          .map(IpPrefix::parse)
          .toList();

  private final PolicyOracle policies;
  private final List<List<Rule>> revisions;

  DomainOracle(PolicyOracle policies, long since, Container client) {
    this.policies = policies;
    revisions = policies.egress(since, client);
  }

  boolean mayResolve(String name) {
    return revisions.stream()
        .anyMatch(rules ->
            rules.stream().allMatch(rule -> rule.domains().isEmpty())
                || rules.stream().anyMatch(rule -> lists(rule, name)));
  }

  /** The ports that some revision allows to an address that was received for these names. */
  long mayPass(Collection<String> names, IpAddress address) {
    return ports(
        revisions.stream()
            .flatMap(List::stream)
            .filter(rule ->
                rule.domains().isEmpty()
                    ? rule.peers() == null && (rule.cidr() == null || within(rule.cidr(), address))
                    : names.stream().anyMatch(name -> opens(rule, name, address))));
  }

  /** The ports that an answer opens under every revision. */
  long mustPass(String name, IpAddress address) {
    return revisions.stream()
        .mapToLong(rules -> ports(rules.stream().filter(rule -> opens(rule, name, address))))
        .reduce((a, b) -> a & b)
        .orElse(0);
  }

  private long ports(Stream<Rule> rules) {
    return rules.mapToLong(policies::portsOf).reduce(0, (a, b) -> a | b);
  }

  private static boolean opens(Rule rule, String name, IpAddress address) {
    return lists(rule, name)
        && (PRIVATE.stream().noneMatch(range -> range.contains(address))
            || rule.privateRanges().stream().anyMatch(range -> within(range, address)));
  }

  private static boolean lists(Rule rule, String name) {
    return rule.domains().stream()
        .anyMatch(d -> d.startsWith("*.") ? name.endsWith(d.substring(1)) : name.equals(d));
  }

  private static boolean within(String cidr, IpAddress address) {
    return IpPrefix.parseSubnet(cidr).contains(address);
  }
}
