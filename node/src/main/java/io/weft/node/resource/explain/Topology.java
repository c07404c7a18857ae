package io.weft.node.resource.explain;

import com.google.common.collect.Maps;
import io.weft.gossip.Member;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.records.EndpointNames;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A snapshot of the cluster. It includes the endpoints of failed hosts, to explain their absence.
 */
record Topology(
    NodeId self,
    List<Target> targets,
    Map<String, Network> networksById,
    List<Lease> leases,
    List<Service> services,
    String cluster,
    List<Host> hosts,
    Collection<WorkloadIdentity> identities) {
  private static final int MIN_ID_PREFIX = 4;

  static Topology of(PolicyQueries core) {
    Map<NodeId, List<EndpointRecord>> endpoints = core.lastKnownEndpoints();
    List<Target> targets = new ArrayList<>();
    for (Member host : core.members()) {
      targets.add(new Target(host, null));
      endpoints.getOrDefault(host.id(), List.of()).stream()
          .filter(e -> e.gateway() == null)
          .forEach(e -> targets.add(new Target(host, e)));
    }
    RegistryView registry = core.registry();
    return new Topology(
        core.self().id(),
        targets,
        Maps.uniqueIndex(registry.networks(), Network::id),
        List.copyOf(registry.leases()),
        registry.services(),
        registry.cluster(),
        registry.hosts(),
        registry.identities().values());
  }

  /**
   * The targets that a name, address, alias or ID may mean. Hosts win over endpoints, this host's
   * endpoints over their namesakes, and live ones over failed.
   */
  List<Target> resolve(String text) {
    Optional<IpAddress> address = address(text);
    Optional<Service> service = service(text);
    List<Predicate<Target>> rules =
        List.of(
            t -> t.endpoint() == null && t.name().equals(text),
            t -> address.isPresent() && t.addresses().contains(address.get()),
            t -> isNamed(t, t.name(), text) && !isShadowed(t),
            t ->
                t.endpoint() != null
                    && t.endpoint().aliases().stream().anyMatch(alias -> isNamed(t, alias, text)),
            t -> service.filter(s -> serves(t, s)).isPresent(),
            t -> text.length() >= MIN_ID_PREFIX && hasId(t, text));
    for (Predicate<Target> rule : rules) {
      List<Target> found = targets.stream().filter(rule).toList();
      List<Target> live = found.stream().filter(t -> t.host().present()).toList();
      if (!found.isEmpty()) {
        return live.isEmpty() ? found : live;
      }
    }
    return List.of();
  }

  /** The service of this name or address, unless a host has the name. */
  Optional<Service> service(String text) {
    Optional<IpAddress> address = address(text);
    return services.stream()
        .filter(s ->
            isNamed(s.network(), s.name(), text)
                || address.filter(s.addresses()::contains).isPresent())
        .findFirst()
        .filter(
            _ -> targets.stream().noneMatch(t -> t.endpoint() == null && t.name().equals(text)));
  }

  /** Whether the target is a backend of the service, or holds its movable address. */
  private boolean serves(Target target, Service service) {
    EndpointRecord endpoint = target.endpoint();
    return endpoint != null
        && (service.isBalanced()
            ? service.balancing().selector().matches(endpoint.labels())
            : target.addresses().contains(service.address()))
        && isOn(target, service);
  }

  /** Whether the name leads to endpoints only because they serve this service. */
  boolean meansOnly(String text, Service service) {
    return resolve(text).stream().allMatch(target -> serves(target, service));
  }

  boolean isOn(Target target, Service service) {
    return networkName(target).equals(service.network());
  }

  /** Whether a service of the client's network has this address. */
  boolean isServiceOf(Target client, IpAddress address) {
    return services.stream().anyMatch(s -> s.addresses().contains(address) && isOn(client, s));
  }

  private boolean isShadowed(Target target) {
    List<EndpointRecord> own =
        targets.stream()
            .filter(t -> t.host().id().equals(self))
            .flatMap(t -> Stream.ofNullable(t.endpoint()))
            .toList();
    return target.endpoint() != null && EndpointNames.isShadowed(target.endpoint(), own);
  }

  private boolean isNamed(Target target, String name, String text) {
    return text.contains(name) && isNamed(networkName(target), name, text);
  }

  private static boolean isNamed(String network, String name, String text) {
    return List.of(name, network + "/" + name, name + "." + network, name + "." + network + ".weft")
        .contains(text);
  }

  private static boolean hasId(Target target, String text) {
    EndpointRecord endpoint = target.endpoint();
    return endpoint == null
        ? target.host().id().hex().startsWith(text)
        : EndpointNames.hasId(endpoint, text);
  }

  static Optional<IpAddress> address(String text) {
    try {
      return Optional.of(IpAddress.parse(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  Optional<Network> network(Target target) {
    return Optional.ofNullable(networksById.get(target.networkId()));
  }

  String networkName(Target target) {
    return networkName(target.networkId());
  }

  String networkName(String id) {
    return Optional.ofNullable(networksById.get(id)).map(Network::name).orElse(id);
  }

  String networkId(Service service) {
    return networksById.values().stream()
        .filter(n -> n.name().equals(service.network()))
        .findFirst()
        .orElseThrow()
        .id();
  }

  /** Describes each workload identity that selects the target. */
  List<String> describeIdentities(Target target) {
    EndpointRecord endpoint = target.endpoint();
    String network = networkName(target);
    Host host =
        hosts.stream().filter(h -> h.id().equals(target.host().id())).findFirst().orElse(null);
    List<String> texts = new ArrayList<>();
    for (WorkloadIdentity identity : identities) {
      if (endpoint != null && identity.selects(network, endpoint.labels())) {
        texts.add(
            host != null && identity.permits(host)
                ? "identity " + identity.spiffeId(cluster)
                : "not identity %s, which does not name host %s"
                    .formatted(identity.name(), target.host().name()));
      }
    }
    return texts;
  }

  List<String> names() {
    return Stream.concat(targets.stream().map(Target::name), services.stream().map(Service::name))
        .toList();
  }

  /** The holder of an address in a network; the empty network ID stands for the underlay. */
  Optional<Target> holder(String networkId, IpAddress address) {
    return targets.stream()
        .filter(t ->
            t.host().present()
                && t.networkId().equals(networkId)
                && t.addresses().contains(address))
        .findFirst();
  }

  /**
   * Whether an address lies in a Weft network, but is neither assigned nor granted to an endpoint.
   */
  boolean isVacant(IpAddress address) {
    return networksById.values().stream()
            .anyMatch(n -> n.kind() != NetworkKind.POOL && contains(n, address))
        && targets.stream()
            .noneMatch(t ->
                t.endpoint() != null
                    && t.endpoint().allowedAddresses().stream().anyMatch(p -> p.contains(address)));
  }

  static boolean contains(Network network, IpAddress address) {
    IpPrefix subnet = address.isIpv6() ? network.subnet6() : network.subnet();
    return subnet != null && subnet.contains(address);
  }
}
