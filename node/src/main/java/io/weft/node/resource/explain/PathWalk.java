package io.weft.node.resource.explain;

import io.weft.gossip.Member;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.StepView;
import io.weft.node.resource.explain.CheckRequest.Kind;
import io.weft.node.resource.policies.PolicyContext;
import io.weft.overlay.input.Nearest;
import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.PolicyPath;
import io.weft.overlay.policy.Verdict;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.PublishedPort;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.NetworkKind;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.PortRange;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the checks between two parties in path order. Each method returns whether to continue. */
final class PathWalk {
  private static final int MAX_LISTED = 3;

  /** The most replicas of each end to probe. Policy is checked for all. */
  private static final int MAX_PROBED = 4;

  private final Topology topology;
  private final PolicyContext policies;
  private final CheckDispatcher checks;
  private final PortRange port;
  private final List<StepView> steps;

  PathWalk(
      Topology topology,
      PolicyContext policies,
      CheckDispatcher checks,
      PortRange port,
      List<StepView> steps) {
    this.policies = policies;
    this.steps = steps;
    this.topology = topology;
    this.checks = checks;
    this.port = port;
  }

  boolean run(String from, String to) {
    List<Target> named = topology.resolve(to);
    List<Target> sources = inNetworkOf(named, topology.resolve(from));
    List<Target> destinations = inNetworkOf(sources, named);
    if (sources.isEmpty() != destinations.isEmpty()
        && (sources.isEmpty() ? from : to).equals("host")) {
      boolean inbound = sources.isEmpty();
      List<Target> ends = inbound ? destinations : sources;
      if (ends.stream().allMatch(end -> end.endpoint() != null)) {
        return resolved(inbound ? to : from, ends)
            && ends.stream().allMatch(end -> add(withHost(end, inbound, isIpv6(from, to))));
      }
    }
    IpAddress client = Topology.address(from).filter(ip -> !topology.isVacant(ip)).orElse(null);
    if (client != null && sources.isEmpty() && !destinations.isEmpty()) {
      List<StepView> verdicts =
          destinations.stream()
              .flatMap(target ->
                  published(client, target).or(() -> fromOutside(client, target)).stream())
              .toList();
      if (!verdicts.isEmpty()) { // no agent runs at the client, so nothing can be probed
        return resolved(to, destinations) && verdicts.stream().allMatch(this::add);
      }
    }
    if (!resolved(from, sources)) {
      return false;
    }
    // An outside destination can be probed only from this host.
    List<Target> local =
        sources.stream().filter(source -> source.host().id().equals(topology.self())).toList();
    List<Target> probed = destinations.isEmpty() && !local.isEmpty() ? local : sources;
    return probed.stream().limit(MAX_PROBED).allMatch(source -> run(from, source, to, destinations))
        && sources.stream()
            .filter(a -> a.endpoint() != null)
            .flatMap(a ->
                destinations.stream()
                    .filter(b -> b.endpoint() != null)
                    .map(b -> policy(a, new Party(b.address(isIpv6(from, to)), b.endpoint()))))
            .filter(step -> !step.ok())
            .allMatch(this::add);
  }

  private static boolean isIpv6(String from, String to) {
    return Topology.address(to)
        .or(() -> Topology.address(from))
        .filter(IpAddress::isIpv6)
        .isPresent();
  }

  private boolean run(String from, Target a, String to, List<Target> destinations) {
    IpAddress literal = Topology.address(to).orElse(null);
    if (literal != null
        && (destinations.isEmpty()
            ? !topology.isVacant(literal)
            : a.endpoint() != null && destinations.getFirst().endpoint() == null)) {
      return outside(a, new Party(literal, null));
    }
    Party domain = Party.parseDomain(to).orElse(null);
    if (domain != null && destinations.isEmpty() && a.endpoint() != null) {
      return domain(a, domain);
    }
    return resolved(to, destinations)
        && destinations.stream().limit(MAX_PROBED).allMatch(b -> run(a, b, isIpv6(from, to)));
  }

  private boolean run(Target a, Target b, boolean ipv6) {
    if (!alive(a.host()) || (!sameHost(a, b) && !alive(b.host()))) {
      return false;
    }
    if (a.endpoint() == null && b.endpoint() == null) {
      return hosts(a, b);
    }
    Target source = onNetwork(a, b.networkId());
    Target destination = onNetwork(b, a.networkId());

    return source != null && destination != null && endpoints(source, destination, ipv6);
  }

  /**
   * Prefers the candidates that share a network with the other side, since a container has an
   * endpoint on each of its networks.
   */
  private static List<Target> inNetworkOf(List<Target> others, List<Target> candidates) {
    Set<String> networks = others.stream().map(Target::networkId).collect(Collectors.toSet());
    List<Target> shared =
        candidates.stream().filter(t -> networks.contains(t.networkId())).toList();
    List<Target> pool = shared.isEmpty() ? candidates : shared;
    return pool.stream()
        .filter(
            t -> t.networkId().equals(pool.getFirst().networkId()) || !sameHost(t, pool.getFirst()))
        .toList();
  }

  boolean resolved(String name, List<Target> found) {
    var step = new Expectation("resolve", "'" + name + "' is one host, endpoint or container");
    String listed =
        found.stream().limit(MAX_LISTED).map(Target::describe).collect(Collectors.joining(", "));
    return add(
        switch (found.size()) {
          case 0 ->
              step.failed(
                  "unknown name or address '" + name + "'",
                  "see 'weft endpoints', 'weft service ls' and 'weft members'; a container must be running on a Weft network"
                      + Nearest.hint(name, topology.names()));
          case 1 -> step.met(listed + details(found.getFirst()));
          default ->
              found.stream()
                      .allMatch(t ->
                          t.endpoint() != null
                              && t.networkId().equals(found.getFirst().networkId()))
                  ? step.met(found.size() + " replicas, including " + listed)
                  : step.failed(
                      found.size() + " matches, including " + listed, "use an address or ID");
        });
  }

  private String details(Target target) {

    return target.endpoint() == null
        ? ""
        : Stream.concat(
                WeftLabels.describeLimits(target.endpoint(), topology.network(target)).stream(),
                topology.describeIdentities(target).stream())
            .map(detail -> ", " + detail)
            .collect(Collectors.joining());
  }

  boolean alive(Member host) {
    var step = new Expectation("member", host.name() + " is alive");
    String state = host.name() + " is " + host.state().name().toLowerCase(Locale.ROOT);
    return add(
        (host.present()
                ? step.met(state)
                : step.failed(state, CheckDispatcher.unreachableHint(host)))
            .on(host.name()));
  }

  private boolean hosts(Target a, Target b) {
    if (!tunnels(a, b)) {
      return false;
    }
    if (port.protocol() != PortRange.Protocol.ICMP) {
      // The source of a host's own connection depends on the address that it calls.
      return (sameHost(a, b) || published(a.address(false), b).map(this::add).orElse(true))
          && connects(a, b, b.address(false));
    }
    return true;
  }

  /**
   * The verdict for a client, if Docker publishes the port: a host's own, or else a container's.
   */
  private Optional<StepView> published(IpAddress client, Target to) {
    List<EndpointRecord> ofHost =
        topology.targets().stream()
            .filter(t -> sameHost(t, to))
            .flatMap(t -> Stream.ofNullable(t.endpoint()))
            .toList();
    for (EndpointRecord container : to.endpoint() == null ? ofHost : List.of(to.endpoint())) {
      for (PublishedPort published : PublishedPort.of(container.labels())) {
        PortRange target = published.target();
        if (target.protocol() == port.protocol()
            && port.first()
                == (to.endpoint() == null ? published.mapping().host().port() : target.first())) {
          Verdict.Decision decision =
              policies
                  .path(new Party(client, null), Party.of(container), target)
                  .verdict(target)
                  .ingress();
          var step =
              new Expectation(
                  "policy",
                  "policy allows %s to port %s of %s"
                      .formatted(client, published, container.name()));
          return Optional.of(
              decision.allowed()
                  ? step.met(decision.detail())
                  : step.failed(
                      decision.detail(),
                      "add a rule for %s with 'weft policy apply'".formatted(target)));
        }
      }
    }
    return Optional.empty();
  }

  /**
   * The verdict for a client of a port that another of the container's networks publishes, or none.
   */
  private Optional<StepView> fromOutside(IpAddress client, Target to) {
    return Optional.ofNullable(to.endpoint())
        .map(endpoint -> policy(new Party(client, null), Party.of(endpoint)));
  }

  private boolean connects(Target a, Target b, IpAddress to) {
    List<StepView> listener = request(b, Kind.LISTENER, to).steps();
    // A port that NAT redirects, such as one that Docker publishes, works without a socket.
    if (port.protocol() == PortRange.Protocol.TCP && failed(listener, "listener")) {
      List<StepView> probe = request(a, Kind.PROBE, to).steps();
      if (probe.stream().allMatch(StepView::ok)) {
        return addAll(a, probe);
      }
    }
    return addAll(b, listener) && probe(List.of(a, b), to);
  }

  private static boolean failed(List<StepView> results, String name) {
    return results.stream().anyMatch(step -> step.name().equals(name) && !step.ok());
  }

  /** Resolves a host to its own endpoint on the other side's network. */
  @Nullable Target onNetwork(Target target, String networkId) {
    if (target.endpoint() != null) {
      return target;
    }
    CheckResponse exposed = request(target, Kind.EXPOSED, networkId);
    if (!addAll(target, exposed.steps())) {
      return null;
    }
    Target own =
        topology.targets().stream()
            .filter(t -> t.endpoint() != null && t.endpointId().equals(exposed.endpoint()))
            .findFirst()
            .orElse(null);
    if (own == null) {
      String network = topology.networkName(networkId);
      add(
          new Expectation("network", target.name() + " has an address on " + network)
              .failed(
                  "%s is not exposed on %s".formatted(network, target.name()),
                  "run 'weft expose %s' on %s".formatted(network, target.name())));
    }
    return own;
  }

  boolean endpoints(Target a, Target b, boolean ipv6) {
    IpAddress from = a.address(ipv6);
    IpAddress to = b.address(ipv6);
    return add(network(a, b))
        && add(lease(a))
        && add(lease(b))
        && check(a, Kind.INTERFACE, from)
        && check(b, Kind.INTERFACE, to)
        && tunnels(a, b)
        && (sameHost(a, b) || (check(a, Kind.ENTRIES, to) && check(b, Kind.ENTRIES, from)))
        && check(a, Kind.ROUTE, to)
        && check(b, Kind.ROUTE, from)
        && add(policy(a, new Party(to, b.endpoint())))
        && connects(a, b, to);
  }

  /** Looks the name up as the source would, which also opens its addresses under a domain rule. */
  private boolean domain(Target a, Party to) {
    if (!policies.names(party(a, to)).resolves(to.name())) {
      return add(policy(a, to));
    }
    if (!a.host().id().equals(topology.self())) {
      return add(
          DnsProbe.failure(
              to.name(),
              "only the source's host may look it up",
              "run this on " + a.host().name(),
              topology));
    }
    CheckResponse lookup = request(a, Kind.LOOKUP, to.name());
    return addAll(a, lookup.steps())
        && outside(a, new Party(IpAddress.parse(lookup.endpoint()), null, to.name()));
  }

  private boolean outside(Target a, Party destination) {
    IpAddress to = destination.address();
    if (!a.host().id().equals(topology.self())) {
      throw new ApiException(
          ErrorKind.USAGE,
          "%s is not an endpoint, so only the source's host may probe it: run this on %s"
              .formatted(to, a.host().name()));
    }
    if (a.endpoint() == null) {
      return check(a, Kind.ROUTE, to) && probe(List.of(a), to);
    }
    return check(a, Kind.INTERFACE, a.address(to.isIpv6()))
        && check(a, Kind.ROUTE, to)
        && check(a, Kind.FORWARDING, to)
        && add(policy(a, destination))
        && probe(List.of(a), to);
  }

  private StepView network(Target a, Target b) {
    var step = new Expectation("network", "both are on one overlay network");
    String network = topology.networkName(b);
    if (!a.networkId().equals(b.networkId())) {
      return step.failed(
          "different networks: %s is on %s, %s on %s"
              .formatted(a.name(), topology.networkName(a), b.name(), network),
          "networks are isolated: add %s to %s with 'docker network connect' or 'weft attach'"
              .formatted(a.name(), network));
    }
    return topology.network(b).filter(n -> n.kind() == NetworkKind.POOL).isPresent()
        ? step.failed(
            network + " is an address pool",
            "Weft does not carry its traffic; check the Docker network that uses it")
        : step.met("both are on " + network);
  }

  private StepView lease(Target target) {
    IpAddress ip = target.address(false);
    String host = target.host().name();
    var step = new Expectation("lease", "no other host has a claim to " + ip);
    Lease lease =
        topology.leases().stream()
            .filter(l -> l.networkId().equals(target.networkId()) && l.block().contains(ip))
            .max(Comparator.comparingInt(l -> l.block().length()))
            .orElse(null);
    if (lease == null) {
      return step.met("no lease in this host's replica covers " + ip).on(host);
    }
    boolean held = lease.holder().equals(target.host().id()) && lease.state() != LeaseState.FENCED;
    return (held
            ? step.met("holds " + lease.block())
            : step.failed(
                lease.block() + " is fenced or leased to another host",
                "run 'weft ipam check', and attach " + target.name() + " again"))
        .on(host);
  }

  private static Party party(Target source, Party to) {
    return new Party(source.address(to.address().isIpv6()), source.endpoint());
  }

  private StepView withHost(Target end, boolean inbound, boolean ipv6) {
    Party own = new Party(end.address(ipv6), end.endpoint());
    Party host = policies.placement().hostOf(Objects.requireNonNull(end.endpoint()), ipv6);
    return inbound ? policy(host, own) : policy(own, host);
  }

  StepView policy(Target source, Party destination) {
    return policy(party(source, destination), destination);
  }

  private StepView policy(Party from, Party destination) {
    PolicyPath path = policies.path(from, destination, port);
    Party to = path.to();
    Verdict verdict = path.verdict(port);
    var step =
        new Expectation(
            "policy", "policy allows %s from %s to %s".formatted(port, from.name(), to.name()));
    if (verdict.allowed()) {
      return step.met(verdict.text());
    }
    String hint = "add a rule for it with 'weft policy apply'";
    if (to.endpoint() == null && !to.unresolved() && policies.names(from).hasDomains()) {
      if (to.domain() == null) {
        hint += "; to test domain rules, give a name";
      } else if (!DomainPeer.isPublic(to.address().toInetAddress())) {
        hint += "; " + to.address() + " is not public, so the rule must list it under 'private'";
      }
    }
    return step.failed(
        verdict.text(),
        port.protocol() == PortRange.Protocol.ICMP
            ? "specify the port to test, such as tcp/80; to allow ICMP, " + hint
            : hint);
  }

  private boolean tunnels(Target a, Target b) {
    return sameHost(a, b)
        || (check(a, Kind.TUNNEL, b.host().id().hex())
            && check(b, Kind.TUNNEL, a.host().id().hex()));
  }

  /** Sends a real packet from the first side. If it is lost, the firewalls' counters say where. */
  boolean probe(List<Target> sides, IpAddress to) {
    Target source = sides.getFirst();
    // Silence says nothing about UDP, so its counters are always compared.
    if (port.protocol() != PortRange.Protocol.UDP) {
      List<StepView> first = request(source, Kind.PROBE, to).steps();
      if (!failed(first, "probe")) {
        return addAll(source, first);
      }
    }
    List<DropRule> earlier = dropRules(sides, to);
    Set<DropRule> before = new HashSet<>(dropRules(sides, to));
    List<StepView> result = request(source, Kind.PROBE, to).steps();
    List<DropRule> after = dropRules(sides, to);
    boolean lost = failed(result, "probe");
    boolean silent = result.stream().anyMatch(s -> s.actual().equals(SocketChecks.UNCONFIRMED));
    // A counter that rose before the probe counts other traffic, so it only makes a suspect.
    Set<String> quiet =
        earlier.stream().filter(before::contains).map(DropRule::text).collect(Collectors.toSet());
    String culprits = list(after, rule -> !before.contains(rule) && quiet.contains(rule.text()));
    // Without proof of a loss, only a rule about this very port is worth reporting.
    String aboutPort = ".*\\budp\\b.*dports? (\\{[^}]*|\\S*)\\b" + port.first() + "\\b.*";
    String suspects =
        list(
            after,
            rule ->
                (rule.packets() < 0 || !before.contains(rule))
                    && (lost || (silent && rule.text().matches(aboutPort))));
    var step = new Expectation("firewall", "no firewall drops " + port + " to " + to);
    String hint =
        "remove that rule, or accept this traffic before it; Weft's bridges are named wfb*";
    if (!culprits.isEmpty() && (lost || silent)) {
      return add(step.failed("dropped by " + culprits, hint));
    }
    return !suspects.isEmpty()
        ? add(step.failed("no response, possibly dropped by " + suspects, hint))
        : addAll(source, result);
  }

  private List<DropRule> dropRules(List<Target> sides, IpAddress to) {
    return sides.reversed().stream()
        .flatMap(side -> request(side, Kind.FIREWALL, to).rules().stream())
        .toList();
  }

  private static String list(List<DropRule> rules, Predicate<DropRule> which) {
    return rules.stream()
        .filter(which)
        .map(DropRule::text)
        .distinct()
        .limit(MAX_LISTED)
        .collect(Collectors.joining(" or "));
  }

  private static boolean sameHost(Target a, Target b) {
    return a.host().id().equals(b.host().id());
  }

  boolean check(Target on, Kind kind, Object target) {
    return addAll(on, request(on, kind, target).steps());
  }

  private CheckResponse request(Target on, Kind kind, Object target) {
    return checks.run(
        on.host(), new CheckRequest(kind, on.endpointId(), target.toString(), port.toString()));
  }

  private boolean addAll(Target on, List<StepView> results) {
    for (StepView step : results) {
      if (!add(step.on(on.host().name()))) {
        return false;
      }
    }
    return true;
  }

  boolean add(StepView step) {
    if (!steps.contains(step)) {
      steps.add(step);
    }
    return step.ok();
  }
}
