package io.weft.overlay.registry;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.NamedPort;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A network policy, with the semantics of Kubernetes. It isolates the endpoints that it selects in
 * each of its directions: they then pass only replies and what a rule of some policy allows.
 *
 * @param network its name
 * @param kubernetes whether it was written as a NetworkPolicy, rather than in Weft's own format
 * @param audit whether it only reports what it would deny, and neither isolates nor allows
 * @param reject whether its endpoints' denied outbound connections fail at once, instead of timing
 *     out
 * @param filterPublished has no effect, and no input sets it. A policy that an earlier release
 *     stored keeps it, because every replica must compute the same state hash
 * @param restrictDns likewise
 * @param tests what the network's policies must allow and deny. A policy may have nothing else
 */
public record Policy(
    String name,
    String network,
    LabelSelector select,
    Map<PolicyDirection, List<Rule>> directions,
    boolean kubernetes,
    boolean audit,
    boolean reject,
    boolean filterPublished,
    boolean restrictDns,
    List<Assertion> tests) {

  /** Begins the names of policies copied from Kubernetes, whose own names have no underscore. */
  public static final String KUBERNETES_PREFIX = "k8s_";

  public static final String REJECT_NEEDS_EGRESS =
      "'reject' applies only to outbound connections; add 'egress', or remove it";

  public static final String ONE_DESTINATION =
      "a rule has only one of 'to', 'cidr' and 'domain': split it into several rules";

  public Policy {
    tests = List.copyOf(tests);
    if ((restrictDns && !directions.containsKey(PolicyDirection.EGRESS))
        || (filterPublished && (kubernetes || !directions.containsKey(PolicyDirection.INGRESS)))) {
      throw new IllegalArgumentException("a stored flag does not fit the policy's directions");
    }
    if (reject && (kubernetes || !directions.containsKey(PolicyDirection.EGRESS))) {
      throw new IllegalArgumentException(REJECT_NEEDS_EGRESS);
    }
    SortedMap<PolicyDirection, List<Rule>> copy = new TreeMap<>();
    directions.forEach((direction, rules) -> copy.put(direction, List.copyOf(rules)));
    copy.forEach((direction, rules) ->
        rules.forEach(rule -> requireExpressible(rule, direction, kubernetes)));
    directions = Collections.unmodifiableMap(copy);
  }

  /** The encoding of a domain rule has no room for other peers, or for ranges per name. */
  private static void requireExpressible(Rule rule, PolicyDirection direction, boolean kubernetes) {
    if (rule.hasDomains()
        && (kubernetes
            || direction != PolicyDirection.EGRESS
            || rule.domains().count() != rule.peers().size()
            || rule.domains().map(DomainPeer::privateRanges).distinct().count() > 1)) {
      throw new IllegalArgumentException(
          "domains need an egress rule of their own in Weft's format, with one 'private' list");
    }
  }

  /** A policy that silently drops what it denies. */
  public Policy(
      String name,
      String network,
      LabelSelector select,
      Map<PolicyDirection, List<Rule>> directions,
      boolean kubernetes,
      boolean audit) {
    this(name, network, select, directions, kubernetes, audit, false, false, false, List.of());
  }

  /** An enforced policy. */
  public Policy(
      String name,
      String network,
      LabelSelector select,
      Map<PolicyDirection, List<Rule>> directions,
      boolean kubernetes) {
    this(name, network, select, directions, kubernetes, false);
  }

  /** A policy in Weft's own format. */
  public Policy(String name, String network, LabelSelector select, List<Rule> allow) {
    this(name, network, select, Map.of(PolicyDirection.INGRESS, allow), false);
  }

  public Policy withAudit(boolean wanted) {
    return wanted == audit
        ? this
        : new Policy(
            name,
            network,
            select,
            directions,
            kubernetes,
            wanted,
            reject,
            filterPublished,
            restrictDns,
            tests);
  }

  public Policy withReject(boolean wanted) {
    return new Policy(
        name,
        network,
        select,
        directions,
        kubernetes,
        audit,
        wanted,
        filterPublished,
        restrictDns,
        tests);
  }

  /** The policy as its author would write it today. */
  public Policy migrated() {
    return filterPublished || restrictDns
        ? new Policy(
            name, network, select, directions, kubernetes, audit, reject, false, false, tests)
        : this;
  }

  public Policy withTests(List<Assertion> wanted) {
    return new Policy(
        name,
        network,
        select,
        directions,
        kubernetes,
        audit,
        reject,
        filterPublished,
        restrictDns,
        wanted);
  }

  /** A policy that isolates the same endpoints, and allows nothing. */
  public Policy withoutRules() {
    Map<PolicyDirection, List<Rule>> closed = new TreeMap<>(directions);
    closed.replaceAll((_, _) -> List.of());
    return new Policy(name, network, select, closed, kubernetes, audit);
  }

  /** Unique in the cluster. A NetworkPolicy's name is unique only in its network. */
  public String id() {
    return kubernetes ? network + "/" + name : name;
  }

  /** Whether this policy isolates an endpoint with these labels. */
  public boolean selects(Map<String, String> labels) {
    return select.matchesIn(network, labels);
  }

  /** The rules of one direction. */
  public List<Rule> rules(PolicyDirection direction) {
    return directions.getOrDefault(direction, List.of());
  }

  /** The rules of both directions. */
  public Stream<Rule> rules() {
    return directions.values().stream().flatMap(List::stream);
  }

  public boolean hasDomains() {
    for (Rule rule : rules(PolicyDirection.EGRESS)) {
      if (rule.hasDomains()) {
        return true;
      }
    }
    return false;
  }

  /** The policy's selector and those of its peers. */
  public Stream<LabelSelector> selectors() {
    return Stream.concat(Stream.of(select), rules().flatMap(Rule::selectors));
  }

  /**
   * Allows connections with any of the peers, on any of the ports.
   *
   * @param peers if empty, any peer
   * @param ports if these and {@code namedPorts} are empty, every port and protocol
   */
  public record Rule(List<PolicyPeer> peers, List<PortRange> ports, List<NamedPort> namedPorts) {
    private static final int DOMAINS_SHOWN = 5;

    public Rule {
      peers = List.copyOf(peers);
      ports = List.copyOf(ports);
      namedPorts = List.copyOf(namedPorts);
    }

    /** A rule in Weft's own format, which has one peer at most. */
    public static Rule of(
        @Nullable LabelSelector from, @Nullable IpPrefix cidr, List<PortRange> ports) {
      if (from != null && cidr != null) {
        throw new IllegalArgumentException(
            "a rule has 'from' or 'cidr', not both: split it in two");
      }
      IpBlock block = cidr == null ? null : new IpBlock(cidr, List.of());
      return new Rule(
          from == null && block == null ? List.of() : List.of(PolicyPeer.of(from, null, block)),
          ports,
          List.of());
    }

    /** A rule for the selected endpoint's own host. */
    public static Rule ofHost(List<PortRange> ports) {
      return new Rule(List.of(new PolicyPeer.OwnHost()), ports, List.of());
    }

    public boolean namesHost() {
      return peers.contains(new PolicyPeer.OwnHost());
    }

    /** An egress rule in Weft's own format. Null means that a key is absent. */
    public static Rule egress(
        @Nullable LabelSelector to,
        @Nullable IpPrefix cidr,
        @Nullable List<String> domains,
        @Nullable List<IpPrefix> privateRanges,
        List<PortRange> ports) {
      if ((to != null && cidr != null) || (domains != null && (to != null || cidr != null))) {
        throw new IllegalArgumentException(ONE_DESTINATION);
      }
      if (domains != null) {
        return ofDomains(domains, privateRanges == null ? List.of() : privateRanges, ports);
      }
      if (privateRanges != null) {
        throw new IllegalArgumentException(
            "'private' needs 'domain'; to allow a whole range, use 'cidr'");
      }
      return of(to, cidr, ports);
    }

    /** An egress rule for outside destinations by name. */
    public static Rule ofDomains(
        List<String> patterns, List<IpPrefix> privateRanges, List<PortRange> ports) {
      if (patterns.isEmpty()) { // no peers would mean any peer
        throw new IllegalArgumentException("'domain' is empty: list a name, or remove the rule");
      }
      if (privateRanges.size() > RegistryLimits.MAX_PRIVATE_RANGES) {
        throw new IllegalArgumentException(
            "'private' has at most "
                + RegistryLimits.MAX_PRIVATE_RANGES
                + " ranges; use wider ones");
      }
      List<IpPrefix> shared = List.copyOf(privateRanges);
      return new Rule(
          patterns.stream()
              .<PolicyPeer>map(pattern -> new PolicyPeer.Domain(new DomainPeer(pattern, shared)))
              .toList(),
          ports,
          List.of());
    }

    /** A rule with ports such as {@code tcp/80}, {@code udp/1-9} or the named {@code tcp/http}. */
    public static Rule parse(List<PolicyPeer> peers, List<String> ports) {
      List<PortRange> ranges = new ArrayList<>();
      List<NamedPort> names = new ArrayList<>();
      for (String port : ports) {
        NamedPort.parse(port).ifPresentOrElse(names::add, () -> ranges.add(PortRange.parse(port)));
      }
      return new Rule(peers, ranges, names);
    }

    /** Its ports, as {@link #parse} takes them. */
    public List<String> portTexts() {
      return Stream.concat(ports.stream(), namedPorts.stream()).map(Object::toString).toList();
    }

    /** The peers that are endpoints. */
    public Stream<LabelSelector> selectors() {
      return peers.stream()
          .flatMap(peer ->
              peer instanceof PolicyPeer.Endpoints e ? Stream.of(e.selector()) : Stream.of());
    }

    /** The peers that are addresses. */
    public Stream<IpBlock> blocks() {
      return peers.stream()
          .flatMap(peer ->
              peer instanceof PolicyPeer.Addresses a
                  ? Stream.of(a.block().closingLinkLocal())
                  : Stream.of());
    }

    /** The peers that are names. */
    public Stream<DomainPeer> domains() {
      return peers.stream()
          .flatMap(
              peer -> peer instanceof PolicyPeer.Domain d ? Stream.of(d.domain()) : Stream.of());
    }

    public boolean hasDomains() {
      for (PolicyPeer peer : peers) {
        if (peer instanceof PolicyPeer.Domain) {
          return true;
        }
      }
      return false;
    }

    /** The non-public addresses that its domains may open. */
    public List<IpPrefix> privateRanges() {
      for (PolicyPeer peer : peers) {
        if (peer instanceof PolicyPeer.Domain(DomainPeer domain)) {
          return domain.privateRanges();
        }
      }
      return List.of();
    }

    /** How many ports, ranges and names it lists. */
    public int portCount() {
      return ports.size() + namedPorts.size();
    }

    /** Its peers, for display. */
    public String peersText() {
      if (hasDomains()) {
        return domains()
                .limit(DOMAINS_SHOWN)
                .map(DomainPeer::pattern)
                .collect(Collectors.joining(" or "))
            + (peers.size() > DOMAINS_SHOWN
                ? " or " + (peers.size() - DOMAINS_SHOWN) + " more"
                : "")
            + (privateRanges().isEmpty() ? "" : ", private " + privateRanges());
      }
      return peers.isEmpty()
          ? "anybody"
          : peers.stream().map(Object::toString).collect(Collectors.joining(" or "));
    }

    /** Its ports, for display. */
    public String portsText() {
      return portCount() == 0 ? "all" : String.join(",", portTexts());
    }
  }
}
