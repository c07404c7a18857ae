package io.weft.overlay.policy;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.NamedPort;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Policy for published ports. A backend's host may see only the gateway that masquerades the
 * client. So the gateway's host checks the client's address, and the backend's host admits
 * gateways.
 */
public final class PublishedAccess {
  /** The group of the gateways that publish ports. */
  static final String GATEWAYS = "publishers";

  /** A published port, and the backends that it leads to. */
  public record Target(LabelSelector backends, ServicePort port, boolean preserveClient) {
    public boolean leadsTo(EndpointRecord backend, @Nullable PortRange number) {
      return target(port).equals(number) && backends.matches(backend.labels());
    }

    PortRange number() {
      return target(port);
    }

    /**
     * The named port for this target. Only backends define it, so a rule for it opens no other
     * endpoint.
     */
    NamedPort name() {
      return new NamedPort(
          port.protocol(), "weft-" + port.protocol().number() + "-" + port.target());
    }
  }

  private PublishedAccess() {}

  /** The outside addresses that may connect to a backend's port. */
  public static List<IpBlock> sources(
      NetworkPolicies policies, EndpointRecord backend, ServicePort port) {
    Party party = Party.of(backend);
    Isolation ingress = Isolation.of(List.of(policies), PolicyDirection.INGRESS, party);
    Map<String, PortRange> named = party.namedPorts();
    return !ingress.isolates()
        ? IpBlock.ANY
        : ingress.grants().stream()
            .filter(grant -> grant.ports(named).contains(target(port)))
            .map(Isolation.Grant::rule)
            .flatMap(rule -> rule.peers().isEmpty() ? IpBlock.ANY.stream() : rule.blocks())
            .distinct()
            .toList();
  }

  /**
   * The ports that a backend opens to an address block, and so to the gateways that publish them.
   */
  public static Ports admitting(Isolation ingress, Party backend) {
    return ingress.grants().stream()
        .filter(grant -> grant.rule().blocks().findAny().isPresent())
        .map(grant -> grant.ports(backend.namedPorts()))
        .reduce(Ports.NONE, Ports::union);
  }

  /** The name of a policy that opens one of the {@link #admitting} ports. */
  public static List<String> policiesAdmitting(
      Isolation ingress, Party backend, @Nullable PortRange port) {
    return ingress.grants().stream()
        .filter(grant ->
            grant.rule().blocks().findAny().isPresent()
                && grant.ports(backend.namedPorts()).contains(port))
        .map(grant -> grant.policy().name())
        .limit(1)
        .toList();
  }

  /** The backend ports that a network's published ports lead to. */
  public static List<Target> targets(RegistryView registry, Network network) {
    return targets(registry.services(), network.name());
  }

  static List<Target> targets(List<Service> services, String network) {
    return services.stream()
        .filter(service -> service.isBalanced() && service.network().equals(network))
        .map(Service::balancing)
        .flatMap(spec ->
            spec.ports().stream()
                .filter(port -> !port.published().isEmpty())
                .map(port -> new Target(spec.selector(), port, spec.preserveClient())))
        .distinct()
        .toList();
  }

  /** The rule that admits gateways to the targets, if an ingress rule has an address block. */
  static Stream<FilterPolicy.Rule> gatewayRules(List<Policy.Rule> rules, List<Target> targets) {
    if (targets.isEmpty() || rules.stream().flatMap(Policy.Rule::blocks).findAny().isEmpty()) {
      return Stream.of();
    }
    return Stream.of(
        new FilterPolicy.Rule(
            List.of(GATEWAYS),
            List.of(),
            List.of(),
            targets.stream().map(Target::name).distinct().toList()));
  }

  /** An endpoint's named ports, with the targets on which it accepts outside clients. */
  static SortedMap<String, PortRange> namedPorts(
      NetworkPolicies policies, EndpointRecord endpoint, List<Target> targets) {
    SortedMap<String, PortRange> named = new TreeMap<>(PolicyLabels.namedPorts(endpoint.labels()));
    for (Target target : targets) {
      if (target.backends().matches(endpoint.labels())
          && !sources(policies, endpoint, target.port()).isEmpty()) {
        named.put(target.name().name(), target(target.port()));
      }
    }
    return named;
  }

  /** The ports on which an endpoint sees the addresses of outside clients. */
  public static List<PortRange> preservedPorts(EndpointRecord endpoint, List<Target> targets) {
    return targets.stream()
        .filter(t -> t.preserveClient() && t.backends().matches(endpoint.labels()))
        .map(t -> target(t.port()))
        .distinct()
        .toList();
  }

  private static PortRange target(ServicePort port) {
    return new PortRange(port.protocol(), port.target(), port.target());
  }
}
