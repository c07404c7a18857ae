package io.weft.node.resource.policies;

import io.weft.linux.ip.InvalidAddressException;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.PolicyVerdictView;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.policy.ContainerPorts;
import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.PolicyEvaluator;
import io.weft.overlay.policy.Verdict;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.PublishedPort;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.vxlan.desired.NamedPort;
import io.weft.vxlan.desired.PortRange;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Resolves the arguments of {@code weft policy explain} and evaluates them. */
record Explanations(
    List<EndpointRecord> endpoints,
    List<EndpointRecord> live,
    List<Network> networks,
    PolicyIndex policies,
    @Nullable String podNetwork,
    Collection<List<EndpointRecord>> byHost) {
  private static final int MIN_ID_PREFIX = 8;

  static Explanations of(PolicyQueries core) {
    var byHost = List.copyOf(core.lastKnownEndpoints().values());
    return new Explanations(
        byHost.stream().flatMap(List::stream).toList(),
        core.liveEndpoints().values().stream().flatMap(List::stream).toList(),
        core.registry().networks(),
        core.policies(),
        core.policyAdmission().podNetwork(),
        byHost);
  }

  /** Explains a connection's policy verdict. {@code network} is empty unless the user set it. */
  PolicyVerdictView explain(
      String from, String to, String port, String network, Destinations destinations) {
    List<EndpointRecord> sources = find(from, network);
    Party domain = outside(to, sources, network).orElse(null);
    List<EndpointRecord> targets = domain == null ? find(to, network) : List.of();
    EndpointRecord source = choose(from, sources, targets);
    EndpointRecord target = choose(to, targets, sources);
    EndpointRecord either = source != null ? source : target;
    if (either == null) {
      throw new IllegalArgumentException(
          "neither address belongs to an endpoint; see 'weft endpoints'");
    }
    PortRange number = port(port, target);
    if (target != null && !target.networkId().equals(either.networkId())) {
      String reason = "they are in different networks, which never exchange traffic";
      return new PolicyVerdictView(
          either.name(), target.name(), number.toString(), false, null, null, reason, reason);
    }
    boolean ipv6 = from.contains(":") || to.contains(":");
    Party a = party(from, source, ipv6);
    if (source == null
        && networks.stream().noneMatch(n -> n.overlaps(IpPrefix.host(a.address().toInetAddress())))
        && PublishedPort.leadsTo(either.labels(), number)) {
      return published(a, either, number);
    }
    Party b = domain != null ? domain : party(to, target, ipv6);
    String name = networkOf(either);
    var asked = new Destinations.Attempt(policies.in(name), a, b, number);
    Destinations.Attempt known = destinations.deciding(asked);
    Verdict verdict = known.verdict();
    Verdict audited = destinations.audit(asked);
    Verdict.Decision deciding = verdict.deciding();
    return new PolicyVerdictView(
        a.name(),
        b.name(),
        number.toString(),
        verdict.allowed(),
        deciding.policies().stream().findFirst().orElse(null),
        deciding.rule() == 0 ? null : deciding.rule(),
        reason(verdict.egress(), audited.egress())
            + (verdict.egress().allowed()
                ? ""
                : caveat(known.policies(), known.from(), known.to())),
        domain != null
            ? b.name() + " is not an endpoint, so it counts as an outside domain"
            : reason(verdict.ingress(), audited.ingress()));
  }

  /** The verdict for an outside client of a port that Docker publishes. */
  private PolicyVerdictView published(Party client, EndpointRecord container, PortRange port) {
    List<EndpointRecord> ofHost =
        byHost.stream().filter(own -> own.contains(container)).findFirst().orElse(List.of());
    ContainerPorts ports = new ContainerPorts(container, ofHost, networks, policies);
    Verdict.Decision decision = ports.decide(client.address(), port, false);
    return new PolicyVerdictView(
        client.name(),
        container.name(),
        port.toString(),
        decision.allowed(),
        decision.policies().stream().findFirst().orElse(null),
        decision.rule() == 0 ? null : decision.rule(),
        client.name() + " is an outside client",
        reason(decision, ports.decide(client.address(), port, true)));
  }

  /**
   * Parses the text as an outside domain, unless it may name an endpoint. Endpoints' names may have
   * dots too, and those of pods always do.
   */
  private Optional<Party> outside(String text, List<EndpointRecord> sources, String network) {
    return Party.parseDomain(text)
        .filter(_ -> sources.stream().noneMatch(e -> networkOf(e).equals(podNetwork)))
        .filter(_ -> endpoints.stream().noneMatch(e -> isNamed(e, text, network)));
  }

  private boolean isNamed(EndpointRecord endpoint, String text, String network) {
    return Stream.concat(Stream.of(endpoint.name()), endpoint.aliases().stream())
            .filter(text::startsWith)
            .anyMatch(name -> text.equals(name) || text.equals(name + "." + networkOf(endpoint)))
        && (network.isEmpty() || networkOf(endpoint).equals(network));
  }

  /**
   * A hint about the rules that the verdict did not test. Nothing is looked up, so a name and its
   * addresses may get different verdicts.
   */
  private static String caveat(NetworkPolicies policies, Party from, Party to) {
    if (to.unresolved()) {
      return PolicyEvaluator.refusesLookup(policies, from, to)
          ? ""
          : "; to test CIDR rules, give an address";
    }
    return to.endpoint() == null
            && to.domain() == null
            && PolicyEvaluator.hasDomainRules(policies, from)
        ? "; to test domain rules, give a name"
        : "";
  }

  private static String reason(Verdict.Decision enforced, Verdict.Decision audited) {
    return enforced.detail()
        + (enforced.allowed() == audited.allowed() ? "" : "; in audit mode: " + audited.detail());
  }

  private List<EndpointRecord> find(String text, String network) {
    IpAddress address = address(text).orElse(null);
    List<Predicate<EndpointRecord>> tests =
        address != null
            ? List.of(
                e -> e.ips().contains(address.toInetAddress()),
                e -> e.allowedAddresses().stream().anyMatch(prefix -> prefix.contains(address)))
            : List.of(
                e -> e.name().equals(text),
                e -> text.length() >= MIN_ID_PREFIX && e.id().startsWith(text),
                e -> e.aliases().contains(text));
    // A failed host's endpoints are still subject to policy, but may have been replaced.
    for (List<EndpointRecord> candidates : List.of(live, endpoints)) {
      for (Predicate<EndpointRecord> test : tests) {
        List<EndpointRecord> found =
            candidates.stream()
                .filter(test)
                .filter(e -> network.isEmpty() || networkOf(e).equals(network))
                .toList();
        if (!found.isEmpty()) {
          return found;
        }
      }
    }
    if (address == null) {
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE,
          "no endpoint '%s'%s; see 'weft endpoints'"
              .formatted(text, network.isEmpty() ? "" : " in network " + network));
    }
    return List.of();
  }

  /** Prefers the network that both ends share. Any holder of a floating address stands for all. */
  private @Nullable EndpointRecord choose(
      String text, List<EndpointRecord> found, List<EndpointRecord> other) {
    List<EndpointRecord> shared =
        found.stream()
            .filter(e -> other.stream().anyMatch(o -> o.networkId().equals(e.networkId())))
            .toList();
    List<EndpointRecord> candidates = shared.isEmpty() ? found : shared;
    if (candidates.size() > 1 && address(text).isEmpty()) {
      throw new IllegalArgumentException(
          "'%s' matches several endpoints; use --network or an address: %s"
              .formatted(
                  text,
                  candidates.stream()
                      .limit(5)
                      .map(e -> Party.of(e).address() + " in " + networkOf(e))
                      .collect(Collectors.joining(", "))));
    }
    return candidates.isEmpty() ? null : candidates.getFirst();
  }

  private String networkOf(EndpointRecord endpoint) {
    return networks.stream()
        .filter(n -> n.id().equals(endpoint.networkId()))
        .map(Network::name)
        .findFirst()
        .orElse("");
  }

  private static Party party(String text, @Nullable EndpointRecord endpoint, boolean ipv6) {
    Stream<IpAddress> own =
        endpoint == null ? Stream.of() : endpoint.ips().stream().map(IpAddress::of);
    return Stream.concat(address(text).stream(), own)
        .filter(ip -> ip.isIpv6() == ipv6)
        .findFirst()
        .map(ip -> new Party(ip, endpoint))
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "'" + text + "' has no address of the other end's family"));
  }

  private static PortRange port(String text, @Nullable EndpointRecord target) {
    PortRange port =
        NamedPort.parse(text)
            .map(
                named ->
                    named
                        .resolve(
                            target == null ? Map.of() : PolicyLabels.namedPorts(target.labels()))
                        .orElseThrow(
                            () ->
                                new IllegalArgumentException(
                                    "the destination has no port " + named + "; give its number")))
            .orElseGet(() -> PortRange.parse(text.matches("[0-9]+") ? "tcp/" + text : text));
    if (port.first() != port.last()) {
      throw new IllegalArgumentException(
          "'" + text + "' is a range: give one port, such as tcp/443");
    }
    return port;
  }

  private static Optional<IpAddress> address(String text) {
    try {
      return Optional.of(IpAddress.parse(text));
    } catch (InvalidAddressException _) {
      return Optional.empty();
    }
  }
}
