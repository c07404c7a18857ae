package io.weft.overlay.policy;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes the verdict that the kernel's rules reach for a new connection. */
public final class PolicyEvaluator {
  private static final String UNLISTED_NAME = "no rule lists this name";
  private static final List<PortRange> DNS =
      List.of(PortRange.parse("udp/53"), PortRange.parse("tcp/53"));

  private PolicyEvaluator() {}

  /**
   * Evaluates one network's policies.
   *
   * @param port the destination port; null for a protocol that rules cannot name
   */
  public static Verdict evaluate(
      NetworkPolicies policies, Party from, Party to, @Nullable PortRange port) {
    return evaluateAll(List.of(policies), from, to, port);
  }

  /** The verdict if the policies in audit mode were enforced too. */
  public static Verdict audit(
      NetworkPolicies policies, Party from, Party to, @Nullable PortRange port) {
    return evaluateAll(List.of(policies, policies.audited()), from, to, port);
  }

  private static Verdict evaluateAll(
      List<NetworkPolicies> policies, Party from, Party to, @Nullable PortRange port) {
    if (from.equals(to)) {
      Verdict.Decision own = open("an endpoint can always reach itself");
      return new Verdict(own, own);
    }
    Map<String, PortRange> named =
        to.endpoint() == null ? Map.of() : PolicyLabels.namedPorts(to.endpoint().labels());
    Predicate<Policy.Rule> onPort = rule -> covers(rule, named, port);
    return new Verdict(
        refusedLookup(policies, from, to).orElseGet(() -> egress(policies, from, to, port, onPort)),
        decide(policies, PolicyDirection.INGRESS, to, from, onPort));
  }

  /**
   * Under domain rules, Weft's resolver answers the queries for an outside server that no rule
   * allows. That replaces a public server, but a private one may have names of its own.
   */
  private static Verdict.Decision egress(
      List<NetworkPolicies> policies,
      Party from,
      Party to,
      @Nullable PortRange port,
      Predicate<Policy.Rule> onPort) {
    Verdict.Decision byRules = decide(policies, PolicyDirection.EGRESS, from, to, onPort);
    if (byRules.allowed() || to.endpoint() != null || port == null || !DNS.contains(port)) {
      return byRules;
    }
    List<String> names =
        isolating(policies, PolicyDirection.EGRESS, from).stream()
            .filter(Policy::limitsNames)
            .map(Policy::name)
            .toList();
    if (names.isEmpty()) {
      return byRules;
    }
    return to.unresolved() || DomainPeer.isPublic(to.address().toInetAddress())
        ? new Verdict.Decision(
            true,
            names,
            0,
            "answered by Weft's resolver, under the domain rules of " + describe(names))
        : new Verdict.Decision(
            false,
            byRules.policies(),
            0,
            byRules.reason(),
            "Weft's resolver answers in place of outside servers, using the host's DNS");
  }

  /** Whether the resolver refuses the source's lookup of an {@link Party#unresolved} name. */
  public static boolean refusesLookup(NetworkPolicies policies, Party from, Party to) {
    return refusedLookup(List.of(policies), from, to).isPresent();
  }

  /** Whether an enforced policy limits the outside names that the source resolves. */
  public static boolean limitsNames(NetworkPolicies policies, Party from) {
    return isolating(List.of(policies), PolicyDirection.EGRESS, from).stream()
        .anyMatch(Policy::limitsNames);
  }

  /** Whether an enforced policy gives the source a domain rule. */
  public static boolean hasDomainRules(NetworkPolicies policies, Party from) {
    return isolating(List.of(policies), PolicyDirection.EGRESS, from).stream()
        .anyMatch(Policy::hasDomains);
  }

  /** The resolver's refusal of an unresolved name, if all of these policies were enforced. */
  public static Optional<Verdict.Decision> refusedLookup(
      List<NetworkPolicies> policies, Party from, Party to) {
    if (!to.unresolved()) {
      return Optional.empty();
    }
    List<Policy> isolating = isolating(policies, PolicyDirection.EGRESS, from);
    List<String> names = isolating.stream().filter(Policy::limitsNames).map(Policy::name).toList();
    if (names.isEmpty()
        || isolating.stream()
            .flatMap(policy -> policy.rules(PolicyDirection.EGRESS).stream())
            .anyMatch(rule -> matchesDomain(rule, to))) {
      return Optional.empty();
    }
    return Optional.of(
        new Verdict.Decision(
            false,
            names,
            0,
            "the lookup is refused: no domain rule of %s matches %s"
                .formatted(describe(names), to.name()),
            UNLISTED_NAME));
  }

  static List<Policy> isolating(
      List<NetworkPolicies> policies, PolicyDirection direction, Party subject) {
    EndpointRecord endpoint = subject.selectable();
    return endpoint == null
        ? List.of()
        : policies.stream()
            .flatMap(mode -> mode.selecting(endpoint.labels()).stream())
            .filter(policy -> policy.directions().containsKey(direction))
            .toList();
  }

  static String describe(List<String> policies) {
    return (policies.size() == 1 ? "policy " : "policies ") + String.join(", ", policies);
  }

  static boolean covers(Policy.Rule rule, Map<String, PortRange> named, @Nullable PortRange port) {
    return rule.portCount() == 0
        || Stream.concat(
                rule.ports().stream(),
                rule.namedPorts().stream().flatMap(name -> name.resolve(named).stream()))
            .anyMatch(range -> port != null && range.contains(port));
  }

  private static Verdict.Decision decide(
      List<NetworkPolicies> policies,
      PolicyDirection direction,
      Party subject,
      Party peer,
      Predicate<Policy.Rule> onPort) {
    List<String> isolating = new ArrayList<>();
    List<Policy> selecting = isolating(policies, direction, subject);
    for (Policy policy : selecting) {
      isolating.add(policy.name());
      List<Policy.Rule> rules = policy.rules(direction);
      for (int i = 0; i < rules.size(); i++) {
        Policy.Rule rule = rules.get(i);
        if (onPort.test(rule) && listsPeer(policy, direction, rule, peer)) {
          return allowedBy(policy, direction, i);
        }
      }
    }
    return isolating.isEmpty()
        ? open("no policy selects " + subject.name() + " for " + direction)
        : new Verdict.Decision(
            false,
            isolating,
            0,
            "%s is isolated by %s, and no %s rule matches"
                .formatted(subject.name(), describe(isolating), direction),
            cause(selecting, direction, peer, onPort));
  }

  static Verdict.Decision allowedBy(Policy policy, PolicyDirection direction, int index) {
    Policy.Rule rule = policy.rules(direction).get(index);
    return new Verdict.Decision(
        true,
        List.of(policy.name()),
        index + 1,
        "allowed by policy %s, %s rule %d (peers: %s; ports: %s)"
            .formatted(policy.name(), direction, index + 1, rule.peersText(), rule.portsText()));
  }

  /** Describes the rule that comes closest to allowing a denied connection. */
  private static String cause(
      List<Policy> selecting,
      PolicyDirection direction,
      Party peer,
      Predicate<Policy.Rule> onPort) {
    List<Policy.Rule> rules =
        selecting.stream().flatMap(policy -> policy.rules(direction).stream()).toList();
    String name = peer.domain();
    List<Policy.Rule> naming =
        rules.stream()
            .filter(rule -> name != null && matchesDomain(rule, Party.named(name)))
            .toList();
    boolean otherPort =
        selecting.stream()
            .anyMatch(
                policy ->
                    policy.rules(direction).stream()
                        .anyMatch(rule -> listsPeer(policy, direction, rule, peer)));
    if (otherPort && naming.stream().noneMatch(onPort)) {
      return "no rule lists this port";
    }
    if (!naming.isEmpty()) {
      return peer.address() + " is a private address; list it under 'private'";
    }
    if (direction == PolicyDirection.INGRESS) {
      return "no rule allows this source";
    }
    if (peer.endpoint() != null || selecting.stream().noneMatch(Policy::hasDomains)) {
      return "no rule allows this destination";
    }
    return name != null ? UNLISTED_NAME : "no known lookup returned this address";
  }

  private static boolean listsPeer(
      Policy policy, PolicyDirection direction, Policy.Rule rule, Party peer) {
    return matches(rule, policy.network(), peer)
        || (direction == PolicyDirection.INGRESS && NodeAddresses.admits(rule, peer));
  }

  private static boolean matches(Policy.Rule rule, String network, Party peer) {
    EndpointRecord endpoint = peer.selectable();
    return rule.peers().isEmpty()
        || rule.blocks()
            .anyMatch(
                block ->
                    peer.unresolved() ? block.cidr().length() == 0 : block.contains(peer.address()))
        || matchesDomain(rule, peer)
        || (endpoint != null
            && rule.selectors()
                .anyMatch(
                    selector ->
                        selector.matches(PolicyLabels.inNetwork(network, endpoint.labels()))));
  }

  private static boolean matchesDomain(Policy.Rule rule, Party peer) {
    String name = peer.domain();
    return name != null
        && peer.endpoint() == null
        && rule.domains()
            .anyMatch(
                domain ->
                    domain.matches(name)
                        && (peer.unresolved() || domain.permits(peer.address().toInetAddress())));
  }

  private static Verdict.Decision open(String reason) {
    return new Verdict.Decision(true, List.of(), 0, reason);
  }
}
