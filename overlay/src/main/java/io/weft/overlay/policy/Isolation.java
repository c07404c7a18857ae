package io.weft.overlay.policy;

import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.PublishedPort;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.overlay.registry.StoredPolicy;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The policies that isolate an endpoint in one direction. It matches their rules as the kernel
 * does, for every verdict that Weft reports.
 */
public final class Isolation {
  private static final String UNLISTED_NAME = "no rule lists this name";

  /** The position of the rule that a port on loopback implies. */
  private static final int IMPLIED = -1;

  /** A rule, with its position in its policy. */
  record Grant(Policy policy, int index, Policy.Rule rule, Ports numbered) {
    Ports ports(Map<String, PortRange> named) {
      return rule.namedPorts().isEmpty()
          ? numbered
          : numbered.union(
              Ports.of(
                  rule.namedPorts().stream()
                      .flatMap(name -> name.resolve(named).stream())
                      .toList()));
    }
  }

  private final PolicyDirection direction;
  private final String subject;
  private final List<Policy> policies;
  private final List<Grant> grants = new ArrayList<>();

  /** Why some rules of the policies do not apply; null if all do. */
  private final @Nullable String caveat;

  private Isolation(
      PolicyDirection direction, String subject, List<Policy> policies, @Nullable String caveat) {
    this.direction = direction;
    this.subject = subject;
    this.policies = policies;
    this.caveat = caveat;
    for (Policy policy : policies) {
      List<Policy.Rule> rules = policy.rules(direction);
      for (int i = 0; i < rules.size(); i++) {
        Policy.Rule rule = rules.get(i);
        grants.add(
            new Grant(policy, i, rule, rule.portCount() == 0 ? Ports.ALL : Ports.of(rule.ports())));
      }
    }
  }

  /** {@code modes} are a network's enforced policies, and perhaps its audited ones. */
  public static Isolation of(
      List<NetworkPolicies> modes, PolicyDirection direction, Party subject) {
    return of(modes, direction, subject, StoredPolicy::policy);
  }

  static Isolation of(
      List<NetworkPolicies> modes,
      PolicyDirection direction,
      Party subject,
      Function<StoredPolicy, Policy> decode) {
    EndpointRecord endpoint = subject.selectable();
    if (endpoint == null) {
      return new Isolation(direction, subject.name(), List.of(), null);
    }
    List<String> missing =
        List.of(endpoint.labels().getOrDefault(WeftLabels.OVER_LIMIT, "").split(",", -1));
    List<Policy> policies = new ArrayList<>();
    String caveat = null;
    for (NetworkPolicies mode : modes) {
      for (Policy policy : mode.selecting(endpoint.labels(), decode)) {
        if (!policy.directions().containsKey(direction)) {
          continue;
        }
        boolean overLimit = missing.contains("*") || missing.contains(policy.id());
        policies.add(overLimit ? policy.withoutRules() : policy);
        if (overLimit) {
          caveat = "its host could not install the rules; see 'weft status' there";
        } else if (!policy.selects(endpoint.labels())) {
          caveat =
              "only its image has the labels of policy "
                  + policy.name()
                  + ", so it gets none of those rules";
        }
      }
    }
    Isolation isolation = new Isolation(direction, subject.name(), policies, caveat);
    List<PortRange> forHost =
        direction == PolicyDirection.INGRESS && !policies.isEmpty()
            ? PublishedPort.forHost(endpoint.labels())
            : List.of();
    if (!forHost.isEmpty()) {
      var rule = new Policy.Rule(List.of(new PolicyPeer.OwnHost()), forHost, List.of());
      isolation.grants.add(new Grant(policies.getFirst(), IMPLIED, rule, Ports.of(forHost)));
    }
    return isolation;
  }

  /** Adds the policies of another network of the same container. A rule of either then suffices. */
  public Isolation and(Isolation other) {
    Isolation both =
        new Isolation(
            direction,
            subject,
            Stream.concat(policies.stream(), other.policies.stream()).toList(),
            caveat != null ? caveat : other.caveat);
    Stream.concat(grants.stream(), other.grants.stream())
        .filter(grant -> grant.index() == IMPLIED)
        .forEach(both.grants::add);
    return both;
  }

  PolicyDirection direction() {
    return direction;
  }

  List<Grant> grants() {
    return grants;
  }

  public boolean isolates() {
    return !policies.isEmpty();
  }

  /** The names that the endpoint may resolve, if this is its egress. */
  public EgressRules names() {
    return new EgressRules(grants.stream().map(Grant::rule).toList(), isolates());
  }

  /** The ports that are open to or from a peer. {@code named} are those of the destination. */
  Ports ports(Party peer, Map<String, PortRange> named) {
    if (!isolates()) {
      return Ports.ALL;
    }
    Ports open = Ports.NONE;
    for (Grant grant : refusesLookup(peer) ? List.<Grant>of() : grants) {
      if (lists(grant, peer)) {
        open = open.union(grant.ports(named));
      }
    }
    return open;
  }

  /**
   * Whether {@link #ports} has a port, and why. It is null for a protocol that rules cannot name.
   */
  public Verdict.Decision decide(
      Party peer, Map<String, PortRange> named, @Nullable PortRange port) {
    if (!isolates()) {
      return Verdict.Decision.open("no policy selects " + subject + " for " + direction);
    }
    if (refusesLookup(peer)) {
      return lookup(peer.name());
    }
    Predicate<Grant> onPort = grant -> grant.ports(named).contains(port);
    return grants.stream()
        .filter(grant -> onPort.test(grant) && lists(grant, peer))
        .findFirst()
        .map(this::allowedBy)
        .orElseGet(() ->
            new Verdict.Decision(
                false,
                policyNames(),
                0,
                "%s is isolated by %s, and no %s rule matches"
                    .formatted(subject, describe(), direction),
                caveat != null ? caveat : cause(peer, onPort)));
  }

  /** Whether the resolver refuses the lookup of an {@link Party#unresolved} name. */
  public boolean refusesLookup(Party peer) {
    return peer.unresolved() && !names().resolves(peer.name());
  }

  /** The resolver's verdict for an outside name. */
  public Verdict.Decision lookup(String name) {
    if (!names().resolves(name)) {
      return new Verdict.Decision(
          false,
          policyNames(),
          0,
          "the lookup is refused: no domain rule of %s matches %s".formatted(describe(), name),
          UNLISTED_NAME);
    }
    List<String> allowing =
        grants.stream()
            .filter(grant -> listsDomain(grant.rule(), Party.named(name)))
            .map(grant -> grant.policy().name())
            .limit(1)
            .toList();
    return new Verdict.Decision(true, allowing, 0, "the lookup is answered");
  }

  public List<String> policyNames() {
    return policies.stream().map(Policy::name).toList();
  }

  String describe() {
    return (policies.size() == 1 ? "policy " : "policies ") + String.join(", ", policyNames());
  }

  private Verdict.Decision allowedBy(Grant grant) {
    if (grant.index() == IMPLIED) {
      return Verdict.Decision.open(
          subject + " publishes this port on loopback, which admits its host");
    }
    return new Verdict.Decision(
        true,
        List.of(grant.policy().name()),
        grant.index() + 1,
        "allowed by policy %s, %s rule %d (peers: %s; ports: %s)"
            .formatted(
                grant.policy().name(),
                direction,
                grant.index() + 1,
                grant.rule().peersText(),
                grant.rule().portsText()));
  }

  /** Describes the rule that comes closest to allowing a denied connection. */
  private String cause(Party peer, Predicate<Grant> onPort) {
    String name = peer.domain();
    List<Grant> naming =
        grants.stream()
            .filter(grant -> name != null && listsDomain(grant.rule(), Party.named(name)))
            .toList();
    if (grants.stream().anyMatch(grant -> lists(grant, peer))
        && naming.stream().noneMatch(onPort)) {
      return "no rule lists this port";
    }
    if (!naming.isEmpty()) {
      return peer.address() + " is a private address; list it under 'private'";
    }
    if (peer.role() != Party.Role.PEER) {
      return "no rule has '%s: host'"
          .formatted(direction == PolicyDirection.INGRESS ? "from" : "to");
    }
    if (direction == PolicyDirection.INGRESS) {
      return "no rule allows this source";
    }
    if (peer.endpoint() != null || !names().hasDomains()) {
      return "no rule allows this destination";
    }
    return name != null ? UNLISTED_NAME : "no known lookup returned this address";
  }

  private boolean lists(Grant grant, Party peer) {
    for (PolicyPeer listed : grant.rule().peers()) {
      if (matches(listed, grant.policy().network(), peer)) {
        return true;
      }
    }
    return grant.rule().peers().isEmpty()
        || (direction == PolicyDirection.INGRESS && NodeAddresses.admits(grant.rule(), peer));
  }

  static boolean matches(PolicyPeer listed, String network, Party peer) {
    return switch (listed) {
      case PolicyPeer.OwnHost _ -> peer.role() != Party.Role.PEER;
      case PolicyPeer.Domain(DomainPeer domain) -> permits(domain, peer);
      case PolicyPeer.Addresses(IpBlock block) ->
          peer.unresolved()
              ? block.cidr().length() == 0
              : block.closingLinkLocal().contains(peer.address())
                  && (peer.role() != Party.Role.HIDDEN_HOST || block.admitsHidden());
      case PolicyPeer.Endpoints endpoints -> {
        EndpointRecord endpoint = peer.selectable();
        yield endpoint != null && endpoints.selector().matchesIn(network, endpoint.labels());
      }
    };
  }

  private static boolean listsDomain(Policy.Rule rule, Party peer) {
    return rule.domains().anyMatch(domain -> permits(domain, peer));
  }

  private static boolean permits(DomainPeer domain, Party peer) {
    String name = peer.domain();
    return name != null
        && peer.endpoint() == null
        && domain.matches(name)
        && (peer.unresolved() || domain.permits(peer.address().toInetAddress()));
  }
}
