package io.weft.overlay.policy;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.PublishedPort;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.RouterAddresses;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Policy for the ports that Docker publishes. The ingress rules of all of a container's Weft
 * networks apply to them, unless Docker publishes through another driver's network.
 */
public final class ContainerPorts {
  private static final int PORTS_SHOWN = 5;

  /** Published ports that are open to everyone, although a policy isolates their container. */
  public record Exposure(String message, String remedy) {}

  /** One of a container's endpoints. */
  private record Attachment(EndpointRecord endpoint, Network network, NetworkPolicies policies) {}

  private final List<Attachment> attachments = new ArrayList<>();
  private final EndpointRecord endpoint;

  /** {@code ofHost} are the endpoints of its host, among which the container may have others. */
  public ContainerPorts(
      EndpointRecord endpoint,
      Collection<EndpointRecord> ofHost,
      List<Network> networks,
      PolicyIndex policies) {
    this.endpoint = endpoint;
    Stream.concat(Stream.of(endpoint), ofHost.stream().filter(this::isSibling))
        .forEach(
            own ->
                networks.stream()
                    .filter(network -> network.id().equals(own.networkId()))
                    .forEach(n -> attachments.add(new Attachment(own, n, policies.in(n.name())))));
  }

  private boolean isSibling(EndpointRecord other) {
    return other.name().equals(endpoint.name())
        && !other.id().equals(endpoint.id())
        && PublishedPort.anyIn(other.labels());
  }

  /** The ports that this endpoint's policies would close to some client, but do not. */
  public Optional<Exposure> exposure() {
    List<Attachment> own = attachments.stream().filter(a -> a.endpoint.equals(endpoint)).toList();
    if (own.isEmpty() || !PublishedPort.bypassWeft(endpoint.labels())) {
      return Optional.empty();
    }
    Network network = own.getFirst().network();
    List<Policy> isolating = isolating(List.of(own.getFirst().policies()), endpoint);
    Map<String, PortRange> named = PolicyLabels.namedPorts(endpoint.labels());
    List<PublishedPort> open =
        PublishedPort.of(endpoint.labels()).stream()
            .filter(
                port ->
                    isolating.stream()
                        .flatMap(policy -> policy.rules(PolicyDirection.INGRESS).stream())
                        .filter(rule -> PolicyEvaluator.covers(rule, named, port.target()))
                        .noneMatch(rule -> admitsOutside(rule, network)))
            .toList();
    if (isolating.isEmpty() || open.isEmpty()) {
      return Optional.empty();
    }

    String message =
        "container '%s' publishes %s%s, which anyone can reach despite policy '%s'"
            .formatted(
                endpoint.name(),
                open.stream()
                    .limit(PORTS_SHOWN)
                    .map(Object::toString)
                    .collect(Collectors.joining(", ")),
                open.size() > PORTS_SHOWN ? " and more" : "",
                isolating.getFirst().name());
    return Optional.of(
        new Exposure(
            message,
            "Docker publishes through another driver's network, where policy has no effect; disconnect the container from it"));
  }

  /** Whether a rule admits every IPv4 address outside the network. */
  private static boolean admitsOutside(Policy.Rule rule, Network network) {
    return rule.peers().isEmpty()
        || rule.blocks()
            .filter(block -> !block.cidr().isIpv6() && block.cidr().length() == 0)
            .anyMatch(block -> block.except().stream().allMatch(network.subnet()::contains));
  }

  /** The verdict for an outside client of a port of the container, in all its networks. */
  public Verdict.Decision decide(IpAddress client, PortRange port, boolean audit) {
    if (PublishedPort.bypassWeft(endpoint.labels())) {
      return new Verdict.Decision(
          true, List.of(), 0, "the port is published through another driver's network, unfiltered");
    }
    boolean hidden =
        attachments.stream()
            .anyMatch(
                each ->
                    RouterAddresses.all(each.network.subnets()).contains(client.toInetAddress()));
    Verdict.Decision result = unfiltered(endpoint);
    for (Attachment each : attachments) {
      Verdict.Decision decision = decide(each.policies, audit, each.endpoint, client, hidden, port);
      if (!decision.policies().isEmpty() && (result.policies().isEmpty() || !result.allowed())) {
        result = decision;
      }
    }
    return result;
  }

  /**
   * One network's verdict for a client of a published port.
   *
   * @param audit whether the policies in audit mode count too
   * @param hidden whether the client's address is the Docker router's
   */
  public static Verdict.Decision decide(
      NetworkPolicies policies,
      boolean audit,
      EndpointRecord container,
      IpAddress client,
      boolean hidden,
      @Nullable PortRange port) {
    List<Policy> isolating =
        isolating(audit ? List.of(policies, policies.audited()) : List.of(policies), container);
    if (isolating.isEmpty()) {
      return unfiltered(container);
    }
    Map<String, PortRange> named = PolicyLabels.namedPorts(container.labels());
    boolean otherPort = false;
    for (Policy policy : isolating) {
      List<Policy.Rule> rules = policy.rules(PolicyDirection.INGRESS);
      for (int i = 0; i < rules.size(); i++) {
        Policy.Rule rule = rules.get(i);
        if (lists(rule, client, hidden) && PolicyEvaluator.covers(rule, named, port)) {
          return PolicyEvaluator.allowedBy(policy, PolicyDirection.INGRESS, i);
        }
        otherPort |= lists(rule, client, hidden);
      }
    }
    List<String> names = isolating.stream().map(Policy::name).toList();
    String cause = otherPort ? "no rule lists this port" : "no rule allows this source";
    return new Verdict.Decision(
        false,
        names,
        0,
        "the published ports of %s are filtered by %s, and no ingress rule matches"
            .formatted(container.name(), PolicyEvaluator.describe(names)),
        hidden
            ? "the client is the host or behind docker-proxy; to admit all such clients, allow the cidr "
                + IpPrefix.host(client.toInetAddress())
            : cause);
  }

  private static boolean lists(Policy.Rule rule, IpAddress client, boolean hidden) {
    List<IpBlock> blocks = rule.blocks().toList();
    return rule.peers().isEmpty()
        || blocks.stream()
            .anyMatch(
                block ->
                    block.contains(client) && (!hidden || IpBlock.admitsHidden(blocks, block)));
  }

  private static Verdict.Decision unfiltered(EndpointRecord container) {
    return new Verdict.Decision(
        true,
        List.of(),
        0,
        "the port is published, and no ingress policy selects " + container.name());
  }

  private static List<Policy> isolating(List<NetworkPolicies> modes, EndpointRecord endpoint) {
    return PolicyEvaluator.isolating(modes, PolicyDirection.INGRESS, Party.of(endpoint));
  }
}
