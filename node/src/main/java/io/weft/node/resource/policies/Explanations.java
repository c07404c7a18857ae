package io.weft.node.resource.policies;

import com.google.common.collect.Maps;
import io.weft.linux.ip.InvalidAddressException;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.PolicyVerdictView;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.PolicyPath;
import io.weft.overlay.policy.Ports;
import io.weft.overlay.policy.Verdict;
import io.weft.overlay.records.EndpointNames;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.ComposeSelector;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.overlay.registry.Service;
import io.weft.vxlan.desired.NamedPort;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Resolves the arguments of {@code weft policy explain} and evaluates them. */
record Explanations(
    List<EndpointRecord> endpoints,
    List<EndpointRecord> live,
    List<EndpointRecord> own,
    Map<String, Network> networksById,
    List<Service> services,
    @Nullable String podNetwork) {
  private static final int MIN_ID_PREFIX = 8;

  /** The word for the host of the other end, unless an endpoint has that name. */
  private static final String HOST = "host";

  static Explanations of(PolicyQueries core) {
    var byHost = List.copyOf(core.lastKnownEndpoints().values());
    return new Explanations(
        byHost.stream().flatMap(List::stream).toList(),
        core.liveEndpoints().values().stream().flatMap(List::stream).toList(),
        core.ownRecords(),
        Maps.uniqueIndex(core.registry().networks(), Network::id),
        core.registry().services(),
        core.policyAdmission().podNetwork());
  }

  /** Explains a connection's policy verdict. {@code network} is empty unless the user set it. */
  PolicyVerdictView explain(
      String from, String to, String port, String network, PolicyContext context) {
    List<EndpointRecord> sources = find(from, network);
    Party domain = outside(to, sources, network).orElse(null);
    List<EndpointRecord> targets = domain == null ? find(to, network) : List.of();
    if (sources.isEmpty() && targets.isEmpty()) {
      throw new IllegalArgumentException(
          "neither address belongs to an endpoint; see 'weft endpoints'");
    }
    boolean ipv6 = from.contains(":") || to.contains(":");
    List<Attempt> attempts = new ArrayList<>();
    for (Optional<EndpointRecord> source : replicas(from, sources, targets)) {
      for (Optional<EndpointRecord> target : replicas(to, targets, sources)) {
        PortRange number = port(port, target.orElse(null));
        Party a = party(from, source, target, ipv6, context);
        Party b = domain != null ? domain : party(to, target, source, ipv6, context);
        attempts.add(new Attempt(a, b, number, context.path(a, b, number)));
      }
    }
    List<Attempt> denied =
        attempts.stream().filter(each -> !each.path().ports().contains(each.port())).toList();
    // A replica always reaches itself, which says nothing about the others.
    Attempt shown =
        Stream.concat(
                denied.stream(), attempts.stream().filter(each -> !each.from().equals(each.to())))
            .findFirst()
            .orElse(attempts.getFirst());
    long distinct = attempts.stream().filter(each -> !each.from().equals(each.to())).count();
    return view(
        shown,
        context,
        denied.isEmpty() || denied.size() == distinct
            ? ""
            : "; the replicas differ: %d of %d pairs are denied, such as %s -> %s"
                .formatted(denied.size(), distinct, shown.from().address(), shown.to().address()));
  }

  private record Attempt(Party from, Party to, PortRange port, PolicyPath path) {}

  private static PolicyVerdictView view(Attempt attempt, PolicyContext context, String replicas) {
    Verdict verdict = attempt.path().verdict(attempt.port());
    Verdict audited = context.audit(attempt.from(), attempt.to(), attempt.port());
    Verdict.Decision deciding = verdict.deciding();
    boolean sent = verdict.egress().allowed();
    return new PolicyVerdictView(
        attempt.from().name(),
        attempt.to().name(),
        attempt.port().toString(),
        verdict.allowed(),
        deciding.policies().stream().findFirst().orElse(null),
        deciding.rule() == 0 ? null : deciding.rule(),
        reason(verdict.egress(), audited.egress())
            + (sent
                ? ""
                : caveat(context.names(attempt.from()), attempt.path().to(), attempt.port())
                    + replicas),
        reason(verdict.ingress(), audited.ingress()) + (sent ? replicas : ""));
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
  private static String caveat(EgressRules names, Party to, PortRange port) {
    if (to.endpoint() != null || to.role() != Party.Role.PEER) {
      return "";
    }
    if (Ports.DNS.contains(port) && names.limitsNames()) {
      return "; Weft's resolver answers such queries in the server's place";
    }
    if (to.unresolved()) {
      return names.resolves(to.name()) ? "; to test CIDR rules, give an address" : "";
    }
    return to.domain() == null && names.hasDomains() ? "; to test domain rules, give a name" : "";
  }

  private static String reason(Verdict.Decision enforced, Verdict.Decision audited) {
    return enforced.detail()
        + (enforced.allowed() == audited.allowed() ? "" : "; in audit mode: " + audited.detail());
  }

  /** The endpoints that a text names; none for an address outside them, and for the host. */
  List<EndpointRecord> find(String text, String network) {
    IpAddress address = address(text).orElse(null);
    List<Predicate<EndpointRecord>> tests =
        address != null
            ? List.of(
                e -> e.ips().contains(address.toInetAddress()),
                e -> e.allowedAddresses().stream().anyMatch(prefix -> prefix.contains(address)))
            : List.of(
                e -> e.name().equals(text) && !EndpointNames.isShadowed(e, own),
                e -> text.length() >= MIN_ID_PREFIX && e.id().startsWith(text),
                e -> e.aliases().contains(text),
                e ->
                    services.stream()
                        .anyMatch(s ->
                            s.isBalanced()
                                && s.name().equals(text)
                                && s.network().equals(networkOf(e))
                                && s.balancing().selector().matches(e.labels())),
                e ->
                    ComposeSelector.parse(text)
                        .filter(selector -> selector.matches(e.labels()))
                        .isPresent());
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
    if (address == null && !text.equals(HOST)) {
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE,
          "no endpoint '%s'%s; see 'weft endpoints'"
              .formatted(text, network.isEmpty() ? "" : " in network " + network));
    }
    return List.of();
  }

  /**
   * The endpoints to test for one end, or else nothing. They are those in a network that both ends
   * share, if there are any. Any holder of a floating address stands for all.
   */
  private List<Optional<EndpointRecord>> replicas(
      String text, List<EndpointRecord> found, List<EndpointRecord> other) {
    List<EndpointRecord> shared =
        found.stream()
            .filter(e -> other.stream().anyMatch(o -> o.networkId().equals(e.networkId())))
            .toList();
    List<EndpointRecord> candidates = shared.isEmpty() ? found : shared;
    Set<String> inNetworks =
        candidates.stream().map(this::networkOf).collect(Collectors.toCollection(TreeSet::new));
    boolean oneContainer =
        other.isEmpty()
            && candidates.stream().allMatch(e -> WeftLabels.kind(e.labels()).isContainer());
    if (inNetworks.size() > 1 && address(text).isEmpty() && !oneContainer) {
      throw new IllegalArgumentException(
          "'%s' matches several endpoints; use --network or an address: %s"
              .formatted(
                  text,
                  candidates.stream()
                      .limit(5)
                      .map(e -> Party.of(e).address() + " in " + networkOf(e))
                      .collect(Collectors.joining(", "))));
    }
    return candidates.isEmpty()
        ? List.of(Optional.empty())
        : candidates.stream()
            .limit(address(text).isPresent() ? 1 : Long.MAX_VALUE)
            .map(Optional::of)
            .toList();
  }

  String networkOf(EndpointRecord endpoint) {
    Network network = networksById.get(endpoint.networkId());
    return network == null ? "" : network.name();
  }

  private static Party party(
      String text,
      Optional<EndpointRecord> own,
      Optional<EndpointRecord> other,
      boolean ipv6,
      PolicyContext context) {
    Optional<IpAddress> literal = address(text);
    if (own.isEmpty() && literal.isEmpty()) {
      return context.placement().hostOf(other.orElseThrow(), ipv6);
    }
    // A container without IPv6 in its network can still have it towards the outside.
    return literal
        .filter(ip -> ip.isIpv6() == ipv6)
        .map(ip -> new Party(ip, own.orElse(null)))
        .or(() ->
            own.filter(_ -> literal.isEmpty())
                .flatMap(e ->
                    Party.of(e, ipv6)
                        .or(() -> Optional.of(Party.of(e)).filter(_ -> other.isEmpty()))))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'" + text + "' has no address of the other end's family"));
  }

  private static PortRange port(String text, @Nullable EndpointRecord target) {
    PortRange port =
        NamedPort.parse(text)
            .map(named ->
                named
                    .resolve(target == null ? Map.of() : PolicyLabels.namedPorts(target.labels()))
                    .orElseThrow(() ->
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
