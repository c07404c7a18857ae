package io.weft.overlay.policy;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.Assertion;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.overlay.registry.StoredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs the tests of policies. An end with labels stands for an imagined container that has exactly
 * those, for one of each narrower selector in the policies, and for each running endpoint that has
 * them, so a test needs no cluster.
 */
public final class Assertions {
  /** The ID of the imagined source, and with another last digit that of the destination. */
  private static final String IMAGINED = "0".repeat(DeviceNames.ENDPOINT_DIGITS);

  /** A test that does not hold, by its position in its policy, from 1. */
  public record Failure(Policy policy, int position, String cause) {
    @Override
    public String toString() {
      Assertion test = policy.tests().get(position - 1);
      return "test %d of policy '%s' (%s -> %s) fails: %s"
          .formatted(position, policy.name(), test.from(), test.to(), cause);
    }
  }

  private final PolicyEvaluator evaluator;
  private final String network;
  private final List<EndpointRecord> running;

  /** The selectors of the policies, each of which suggests a kind of container. */
  private final List<LabelSelector> named;

  /** The addresses of imagined containers: one in each subnet, and in each block within one. */
  private final List<InetAddress> addresses;

  private Assertions(PolicyEvaluator evaluator, String network, NetworkPolicies policies) {
    List<NetworkPolicies.Group> groups =
        Stream.of(policies, policies.audited())
            .flatMap(mode -> mode.groups().values().stream())
            .toList();
    named =
        groups.stream()
            .map(group -> new LabelSelector(group.selector().labels()))
            .filter(selector -> Assertion.endOf(selector.labels()).isPresent())
            .distinct()
            .toList();
    List<IpPrefix> subnets = evaluator.placement().subnets(evaluator.placement().idOf(network));
    addresses =
        Stream.concat(
                subnets.isEmpty()
                    ? Stream.of(Placement.UNSPECIFIED.plus(1))
                    : subnets.stream().map(subnet -> subnet.base().plus(1)),
                groups.stream()
                    .flatMap(group -> group.policies().values().stream())
                    .flatMap(stored -> stored.policy().rules())
                    .flatMap(Policy.Rule::blocks)
                    .map(block -> block.cidr().last())
                    .filter(ip -> subnets.stream().anyMatch(subnet -> subnet.contains(ip))))
            .map(IpAddress::toInetAddress)
            .distinct()
            .toList();
    this.evaluator = evaluator;
    this.network = network;
    running = evaluator.placement().endpointsOf(network);
  }

  /**
   * The failures among all tests. Those of a policy in audit mode take every audited policy as
   * enforced.
   */
  public static List<Failure> failures(Placement placement, PolicyIndex policies) {
    return failures(placement, policies, _ -> true);
  }

  /** {@code counts} sees each wrong verdict of each test, until it accepts one. */
  private static List<Failure> failures(
      Placement placement, PolicyIndex policies, Predicate<List<Object>> counts) {
    Map<List<Object>, Assertions> runners = new HashMap<>();
    List<Failure> failures = new ArrayList<>();
    for (StoredPolicy stored : policies.tested()) {
      Policy policy = stored.policy();
      Assertions runner =
          runners.computeIfAbsent(
              List.of(policy.network(), policy.audit()),
              _ ->
                  new Assertions(
                      new PolicyEvaluator(placement, policies, policy.audit()),
                      policy.network(),
                      policies.in(policy.network())));
      for (int i = 0; i < policy.tests().size(); i++) {
        int position = i + 1;
        runner
            .run(policy.tests().get(i), counts)
            .ifPresent(cause -> failures.add(new Failure(policy, position, cause)));
      }
    }
    return failures;
  }

  /**
   * The failures that a change brings. A test that a container already breaks must not block other
   * changes.
   */
  public static List<Failure> brokenBy(Placement placement, PolicyIndex before, PolicyIndex after) {
    if (failures(placement, after).isEmpty()) {
      return List.of();
    }
    Set<List<Object>> earlier = new HashSet<>();
    var _ =
        failures(
            placement,
            before,
            wrong -> {
              earlier.add(wrong);
              return false;
            });
    return failures(placement, after, wrong -> !earlier.contains(wrong));
  }

  private Optional<String> run(Assertion test, Predicate<List<Object>> counts) {
    List<PolicyPeer> from = Assertion.end(test.from());
    List<PolicyPeer> to = Assertion.end(test.to());
    boolean outgoing = from.getFirst() instanceof PolicyPeer.Endpoints;
    Stream<PolicyPath> paths =
        outgoing
            ? endpoints(from.getFirst(), "0")
                .flatMap(source ->
                    peers(to, source, PolicyDirection.EGRESS)
                        .map(peer -> evaluator.path(source, peer)))
            : endpoints(to.getFirst(), "0")
                .flatMap(target ->
                    peers(from, target, PolicyDirection.INGRESS)
                        .map(peer -> evaluator.path(peer, target)));
    Ports allow = Ports.of(test.allow());
    Ports deny = Ports.of(test.deny());
    return paths
        .flatMap(path -> {
          // A test is about the rules, and holds whether or not a port is published today.
          PolicyPath rules = path.rulesOnly();
          Ports open = rules.ports();
          return Stream.concat(
                  allow.without(open).ranges().stream(), deny.intersection(open).ranges().stream())
              .filter(wrong -> counts.test(List.of(network, test, path.from(), path.to(), wrong)))
              .map(wrong -> describe(rules, wrong));
        })
        .findFirst();
  }

  private static String describe(PolicyPath path, PortRange wrong) {
    Verdict verdict = path.verdict(new PortRange(wrong.protocol(), wrong.first(), wrong.first()));
    return "%s from %s to %s would be %s: %s"
        .formatted(
            wrong,
            path.from().name(),
            path.to().name(),
            verdict.allowed() ? "allowed" : "denied",
            verdict.text());
  }

  private Stream<Party> peers(List<PolicyPeer> end, Party subject, PolicyDirection direction) {
    EndpointRecord endpoint = Objects.requireNonNull(subject.endpoint());
    return end.stream()
        .flatMap(peer ->
            switch (peer) {
              case PolicyPeer.Endpoints _ ->
                  endpoints(peer, "1")
                      .filter(other ->
                          other.address().isIpv6() == subject.address().isIpv6()
                              && !endpoint.equals(other.endpoint()));
              case PolicyPeer.OwnHost _ ->
                  Stream.of(evaluator.placement().hostOf(endpoint, subject.address().isIpv6()));
              case PolicyPeer.Domain(DomainPeer domain) -> Stream.of(Party.named(domain.pattern()));
              case PolicyPeer.Addresses(IpBlock block) -> {
                List<OutsideAddresses.Part> parts =
                    OutsideAddresses.of(evaluator, endpoint, direction, block.cidr());
                yield parts.isEmpty()
                    ? Stream.of(new Party(block.cidr().base(), null))
                    : parts.stream().map(OutsideAddresses.Part::sample);
              }
            });
  }

  private Stream<Party> endpoints(PolicyPeer end, String digit) {
    LabelSelector selector = ((PolicyPeer.Endpoints) end).selector();
    return Stream.concat(
            Stream.concat(
                    Stream.of(selector),
                    named.stream().filter(other -> selector.matches(other.labels())))
                .distinct()
                .flatMap(kind -> addresses.stream().map(address -> imagine(kind, address, digit))),
            running.stream().filter(e -> selector.matchesIn(network, e.labels())))
        .flatMap(
            endpoint -> endpoint.ips().stream().map(ip -> new Party(IpAddress.of(ip), endpoint)));
  }

  private EndpointRecord imagine(LabelSelector selector, InetAddress address, String digit) {
    String networkId = evaluator.placement().idOf(network);

    SortedMap<String, String> labels = new TreeMap<>(selector.labels());
    String name = Assertion.endOf(labels).orElseThrow();
    labels.put(WeftLabels.RUNTIME, "docker");
    return new EndpointRecord(
        IMAGINED + digit, name, networkId, 0, List.of(address), MacAddress.ZERO, labels, 0);
  }
}
