package io.weft.overlay.policy;

import static io.weft.vxlan.desired.PolicyDirection.EGRESS;
import static io.weft.vxlan.desired.PolicyDirection.INGRESS;

import io.weft.collect.Cancellation;
import io.weft.overlay.policy.PolicyPath.Filter;
import io.weft.overlay.policy.PolicyPath.Limit;
import io.weft.overlay.policy.PolicyPath.Rules;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.PublishedPort;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.StoredPolicy;
import io.weft.vxlan.desired.LocalWorkload.Kind;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the path between two parties, and the filters on it. Both {@code explain} commands, the
 * reach report and policies' tests use it. It caches what it decodes, so make one for each request.
 */
public final class PolicyEvaluator {

  private final Placement placement;
  private final PolicyIndex policies;
  private final boolean audit;
  private final IdentityHashMap<StoredPolicy, Policy> decoded = new IdentityHashMap<>();
  private final IdentityHashMap<EndpointRecord, Isolation> ingress = new IdentityHashMap<>();
  private final IdentityHashMap<EndpointRecord, Isolation> egress = new IdentityHashMap<>();
  private final IdentityHashMap<EndpointRecord, Map<String, PortRange>> namedPorts =
      new IdentityHashMap<>();

  /** With {@code audit}, the policies in audit mode count as enforced. */
  public PolicyEvaluator(Placement placement, PolicyIndex policies, boolean audit) {
    this.placement = placement;
    this.policies = policies;
    this.audit = audit;
  }

  public Placement placement() {
    return placement;
  }

  /** The policies of an endpoint's own network. */
  Isolation inside(EndpointRecord endpoint, PolicyDirection direction) {
    return (direction == INGRESS ? ingress : egress)
        .computeIfAbsent(
            endpoint,
            _ -> {
              NetworkPolicies network = policies.in(placement.networkName(endpoint));
              return Isolation.of(
                  audit ? List.of(network, network.audited()) : List.of(network),
                  direction,
                  Party.of(endpoint),
                  stored -> decoded.computeIfAbsent(stored, StoredPolicy::policy));
            });
  }

  /**
   * The policies for traffic with the host and the outside: those of all the container's networks.
   */
  public Isolation outside(EndpointRecord endpoint, PolicyDirection direction) {
    return placement.siblings(endpoint).stream()
        .map(other -> inside(other, direction))
        .reduce(inside(endpoint, direction), Isolation::and);
  }

  /**
   * At least one party must be an endpoint. A party whose role is not {@code PEER} is the other's
   * host.
   */
  public PolicyPath path(Party from, Party to) {
    Cancellation.check();
    EndpointRecord source = from.selectable();
    EndpointRecord target = to.selectable();
    if (source != null && target != null) {
      return between(from, source, to, target);
    }
    if (target != null) {
      return inbound(placement.callers(target, from), to, target);
    }
    return source != null
        ? outbound(from, source, placement.calledBy(source, to))
        : new PolicyPath(from, to, List.of());
  }

  private PolicyPath between(Party from, EndpointRecord source, Party to, EndpointRecord target) {
    if (!source.networkId().equals(target.networkId())) {
      return both(
          from, to, Ports.NONE, "they are in different networks, which never exchange traffic");
    }
    if (source.id().equals(target.id())) {
      return both(from, to, Ports.ALL, "an endpoint can always reach itself");
    }
    Map<String, PortRange> named = namedPorts.computeIfAbsent(target, _ -> to.namedPorts());
    Isolation receiver = inside(target, INGRESS);
    Filter sending = new Rules(inside(source, EGRESS), placement.seenBy(source, to), named);
    Filter receiving =
        receiver.isolates() || placement.kind(target) != Kind.HOST
            ? new Rules(receiver, placement.seenBy(target, from), named)
            : exposed();
    return new PolicyPath(from, to, List.of(sending, receiving));
  }

  private static Limit exposed() {
    return new Limit(
        INGRESS, Ports.DNS, "an exposed host admits only DNS, until an ingress policy selects it");
  }

  private static PolicyPath both(Party from, Party to, Ports ports, String reason) {
    return new PolicyPath(
        from, to, List.of(new Limit(EGRESS, ports, reason), new Limit(INGRESS, ports, reason)));
  }

  private PolicyPath outbound(Party from, EndpointRecord source, List<Party> addresses) {
    Party to = addresses.getFirst();
    boolean host = to.role() != Party.Role.PEER;
    Optional<Party> exposed = placement.onlyWayToHost(source).filter(_ -> host);
    if (exposed.isPresent()) {
      return path(from, exposed.get());
    }
    boolean leaves = host || !placement.isInside(source, to.address());
    Isolation sender = leaves ? outside(source, EGRESS) : inside(source, EGRESS);
    List<Filter> filters =
        new ArrayList<>(List.of(new Rules(sender, addresses, Map.of(), Ports.NONE)));
    if (host
        ? !placement.hasWayToHost(source)
        : leaves && !placement.hasRoute(source, to.address())) {
      filters.add(new Limit(EGRESS, Ports.NONE, from.name() + " has no route to " + to.name()));
    }
    return new PolicyPath(from, to, filters);
  }

  private PolicyPath inbound(List<Party> addresses, Party to, EndpointRecord target) {
    Party from = addresses.getFirst();
    boolean host = from.role() != Party.Role.PEER;
    if (host && placement.kind(target) == Kind.POD) {
      return both(from, to, Ports.ALL, "a node can always reach its pods");
    }
    Optional<Party> exposed = placement.onlyWayToHost(target).filter(_ -> host);
    if (exposed.isPresent()) {
      return path(exposed.get(), to);
    }
    boolean enters = host || !placement.isInside(target, from.address());
    Isolation receiver = enters ? outside(target, INGRESS) : inside(target, INGRESS);
    List<Filter> filters = new ArrayList<>();
    filters.add(
        receiver.isolates() || placement.kind(target) != Kind.HOST
            ? new Rules(receiver, addresses, to.namedPorts(), servedBy(from, to, target))
            : exposed());
    if (host && !placement.hasWayToHost(target)) {
      filters.add(
          new Limit(
              INGRESS,
              Ports.NONE,
              "the host has no route to " + to.name() + "; see 'weft expose'"));
    } else if (enters && !host && !placement.isRouted(target, from.address())) {
      filters.addAll(published(from, to, target, receiver));
    }
    return new PolicyPath(from, to, filters);
  }

  /** The ports that a publishing gateway may call; see {@link PublishedAccess}. */
  private Ports servedBy(Party peer, Party to, EndpointRecord target) {
    EndpointRecord gateway = peer.endpoint();
    if (gateway == null || gateway.gateway() == null || !gateway.gateway().publishes()) {
      return Ports.NONE;
    }
    return PublishedAccess.admitting(inside(target, INGRESS), to)
        .intersection(placement.servicePorts(target));
  }

  /** Limits an outside client to the published ports. */
  private List<Filter> published(
      Party client, Party to, EndpointRecord target, Isolation receiver) {
    boolean ipv6 = client.address().isIpv6();
    Map<Boolean, List<PortRange>> byProxy =
        Stream.concat(Stream.of(target), placement.siblings(target).stream())
            .flatMap(endpoint -> PublishedPort.of(endpoint.labels()).stream())
            .filter(port -> port.mapping().host().hasFamily(ipv6))
            .collect(
                Collectors.partitioningBy(
                    PublishedPort::proxied,
                    Collectors.mapping(PublishedPort::target, Collectors.toList())));
    Ports direct =
        Ports.of(byProxy.getOrDefault(false, List.of())).union(placement.servicePorts(target));
    Ports proxied = Ports.of(byProxy.getOrDefault(true, List.of())).without(direct);
    Ports toHost = receiver.ports(placement.hostOf(target, false), to.namedPorts());
    return List.of(
        new Limit(
            INGRESS,
            direct.union(proxied),
            "%s does not publish the port for IPv%d, so no outside client reaches it"
                .formatted(to.name(), ipv6 ? 6 : 4)),
        new Limit(
            INGRESS,
            Ports.ALL.without(proxied).union(toHost),
            "docker-proxy serves this client from the host, which no rule admits; add one with 'from: host'"));
  }
}
