package io.weft.simulator.fleet.checks;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.RegistryView;
import io.weft.simulator.scenario.FeatureWork;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the traffic that a scenario's policies allow at each committed revision. It evaluates
 * the scenario's own steps, and shares no selector or rule logic with the product.
 */
public final class PolicyOracle {
  /** The policies of one revision, by VNI. */
  private record Revision(
      Map<Integer, List<FeatureWork.ApplyPolicy>> policies, Map<Question, Long> answers) {}

  private record Question(Map<String, String> labels, PolicyDirection direction, Container peer) {}

  private final Map<Policy, FeatureWork.ApplyPolicy> submitted = new LinkedHashMap<>();
  private final NavigableMap<Long, Revision> revisions =
      new TreeMap<>(Map.of(0L, new Revision(Map.of(), new LinkedHashMap<>())));
  private final Map<FeatureWork.Rule, Long> portsByRule = new LinkedHashMap<>();
  private final List<PortRange> ports;

  PolicyOracle(List<FeatureWork.ApplyPolicy> steps) {
    steps.forEach(step -> submitted.put(toPolicy(step), step));
    ports =
        Stream.concat(
                Stream.of("icmp", "udp/9").map(PortRange::parse),
                submitted.keySet().stream()
                    .flatMap(Policy::rules)
                    .flatMap(rule -> rule.ports().stream())
                    .flatMap(PolicyOracle::edges))
            .distinct()
            .limit(Long.SIZE)
            .toList();
  }

  private static Stream<PortRange> edges(PortRange range) {
    return Stream.of(range.first(), range.last(), range.last() + 1)
        .filter(port -> range.protocol() != PortRange.Protocol.ICMP && port <= 65_535)
        .map(port -> new PortRange(range.protocol(), port, port));
  }

  /** The step as a client submits it. Egress without domains is a NetworkPolicy. */
  public static Policy toPolicy(FeatureWork.ApplyPolicy step) {
    Map<PolicyDirection, List<Policy.Rule>> directions = new TreeMap<>();
    for (PolicyDirection direction : PolicyDirection.values()) {
      List<FeatureWork.Rule> rules = rules(step, direction);
      if (rules != null) {
        directions.put(direction, rules.stream().map(PolicyOracle::toRule).toList());
      }
    }
    return new Policy(
        step.name(),
        step.network(),
        new LabelSelector(step.select()),
        directions,
        step.egress() != null && step.egress().stream().allMatch(rule -> rule.domains().isEmpty()));
  }

  private static Policy.Rule toRule(FeatureWork.Rule rule) {
    List<PortRange> ports = rule.ports().stream().map(PortRange::parse).toList();
    if (!rule.domains().isEmpty()) {
      return Policy.Rule.ofDomains(
          rule.domains(), rule.privateRanges().stream().map(IpPrefix::parseSubnet).toList(), ports);
    }
    return Policy.Rule.of(
        rule.peers() == null ? null : new LabelSelector(rule.peers()),
        rule.cidr() == null ? null : IpPrefix.parseSubnet(rule.cidr()),
        ports);
  }

  private static @Nullable List<FeatureWork.Rule> rules(
      FeatureWork.ApplyPolicy step, PolicyDirection direction) {
    return direction == PolicyDirection.INGRESS ? step.ingress() : step.egress();
  }

  /** The ports that are tried. Results have one bit for each. */
  List<PortRange> ports() {
    return ports;
  }

  long latest() {
    return revisions.lastKey();
  }

  /** Returns false if the registry holds a policy that no client submitted. */
  boolean committed(RegistryView registry) {
    if (registry.policyRevision() != latest()) {
      Map<Integer, List<FeatureWork.ApplyPolicy>> byVni = new TreeMap<>();
      for (Policy policy : registry.policies()) {
        FeatureWork.ApplyPolicy step = submitted.get(policy);
        if (step == null) {
          return false;
        }
        byVni
            .computeIfAbsent(
                registry.network(step.network()).orElseThrow().vni(), _ -> new ArrayList<>())
            .add(step);
      }
      revisions.put(registry.policyRevision(), new Revision(byVni, new LinkedHashMap<>()));
    }
    return true;
  }

  /** The ports that any revision from {@code since} on allows between an endpoint and a peer. */
  long allowed(long since, Container local, PolicyDirection direction, Container peer) {
    Question question = new Question(local.order.labels(), direction, peer);
    long allowed = 0;
    for (Revision revision : revisions.tailMap(since).values()) {
      allowed |=
          revision
              .answers()
              .computeIfAbsent(question, _ -> evaluate(revision, local, direction, peer));
    }
    return allowed;
  }

  private long evaluate(
      Revision revision, Container local, PolicyDirection direction, Container peer) {
    long allowed = 0;
    for (FeatureWork.Rule rule : applicable(revision, local, direction)) {
      if (rule.domains().isEmpty()
          && (rule.peers() == null || peer.has(rule.peers()))
          && (rule.cidr() == null || IpPrefix.parseSubnet(rule.cidr()).contains(peer.ip))) {
        allowed |= portsOf(rule);
      }
    }
    return allowed;
  }

  /** An endpoint's egress rules in each revision from {@code since} on. */
  List<List<FeatureWork.Rule>> egress(long since, Container local) {
    return revisions.tailMap(since).values().stream()
        .map(revision -> applicable(revision, local, PolicyDirection.EGRESS))
        .toList();
  }

  /**
   * The rules for an endpoint in one direction. If no policy isolates it, this is one rule that
   * allows everything.
   */
  private static List<FeatureWork.Rule> applicable(
      Revision revision, Container local, PolicyDirection direction) {
    boolean isolated = false;
    List<FeatureWork.Rule> all = new ArrayList<>();
    for (FeatureWork.ApplyPolicy policy : revision.policies().getOrDefault(local.vni, List.of())) {
      List<FeatureWork.Rule> rules = rules(policy, direction);
      if (rules != null && local.has(policy.select())) {
        isolated = true;
        all.addAll(rules);
      }
    }
    return isolated ? all : List.of(new FeatureWork.Rule(null, null, List.of()));
  }

  long portsOf(FeatureWork.Rule rule) {
    return portsByRule.computeIfAbsent(rule, r -> bits(r.ports()));
  }

  private long bits(List<String> listed) {
    long bits = listed.isEmpty() ? -1L >>> (Long.SIZE - ports.size()) : 0;
    for (String text : listed) {
      PortRange range = PortRange.parse(text);
      for (int i = 0; i < ports.size(); i++) {
        PortRange port = ports.get(i);
        if (port.protocol() == range.protocol()
            && range.first() <= port.first()
            && port.first() <= range.last()) {
          bits |= 1L << i;
        }
      }
    }
    return bits;
  }
}
