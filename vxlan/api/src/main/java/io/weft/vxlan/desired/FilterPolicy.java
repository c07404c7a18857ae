package io.weft.vxlan.desired;

import java.util.List;

/**
 * One direction of a policy: it isolates the endpoints of a group, and allows what a rule matches.
 *
 * @param reject whether the sender of a denied connection is told at once; only for egress
 */
public record FilterPolicy(
    String name, String group, PolicyDirection direction, List<Rule> rules, boolean reject) {
  /** A policy that silently drops what it denies. */
  public FilterPolicy(String name, String group, PolicyDirection direction, List<Rule> rules) {
    this(name, group, direction, rules, false);
  }

  /**
   * The number of the policy's peers and ports, plus one. This is proportional to its nftables
   * rules.
   */
  public int size() {
    return 1
        + rules.stream()
            .mapToInt(r ->
                r.groups().size()
                    + r.blocks().size()
                    + Math.min(1, r.domains().size())
                    + r.ports().size()
                    + r.namedPorts().size())
            .sum();
  }

  /** Isolates the same endpoints, and silently drops everything. */
  public FilterPolicy withoutRules() {
    return new FilterPolicy(name, group, direction, List.of());
  }

  /**
   * Matches a peer that is in one of the groups, blocks or domains, on one of the ports. Without
   * ports of either kind, it matches every port and protocol.
   */
  public record Rule(
      List<String> groups,
      List<IpBlock> blocks,
      List<PortRange> ports,
      List<NamedPort> namedPorts,
      List<DomainPeer> domains) {
    /** A rule without domains. */
    public Rule(
        List<String> groups,
        List<IpBlock> blocks,
        List<PortRange> ports,
        List<NamedPort> namedPorts) {
      this(groups, blocks, ports, namedPorts, List.of());
    }

    /** Whether the rule matches every port and protocol. */
    public boolean allPorts() {
      return ports.isEmpty() && namedPorts.isEmpty();
    }
  }
}
