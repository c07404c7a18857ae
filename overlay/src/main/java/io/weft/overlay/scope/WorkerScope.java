package io.weft.overlay.scope;

import io.weft.gossip.Member;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.Approval;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Scope;
import io.weft.overlay.registry.Service;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.FrameScope;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of all that the registry allows one worker to claim (INV-SEC-7).
 *
 * @param name its registered name
 * @param networks those within its limits in which it holds leases, by ID
 */
public record WorkerScope(
    String name, Scope limits, List<Approval> approvals, SortedMap<String, NetworkScope> networks) {
  public static final String REGION_LABEL = "region";
  public static final String GATEWAY_LABEL = "region-gateway";

  /** Unless the registry lists the host as a worker, its scope is not known and has no networks. */
  public static WorkerScope of(RegistryView registry, NodeId id) {
    Host host = registry.host(id).orElse(null);
    SortedMap<String, NetworkScope> networks = new TreeMap<>();
    if (host == null || !host.grant().isWorker()) {
      return new WorkerScope(host == null ? "" : host.name(), Scope.UNLIMITED, List.of(), networks);
    }
    Scope limits = host.grant().scope();
    registry.leasesOf(id).stream()
        .map(Lease::networkId)
        .distinct()
        .flatMap(network -> registry.networkById(network).stream())
        .filter(network -> limits.allowsNetwork(network.name()))
        .forEach(network -> networks.put(network.id(), NetworkScope.of(registry, host, network)));
    return new WorkerScope(host.name(), limits, host.approvals(), networks);
  }

  /** The record without its claims outside the scope; null if its addresses are outside. */
  public @Nullable EndpointRecord admit(EndpointRecord e) {
    NetworkScope network = networks.get(e.networkId());
    if (network == null || !network.owns(e)) {
      return null;
    }
    SortedMap<String, String> labels = new TreeMap<>(e.labels());
    labels
        .entrySet()
        .removeIf(label ->
            !WeftLabels.DERIVED.contains(label.getKey())
                && !limits.allowsEndpointLabel(label.getKey(), label.getValue()));
    if (network.unapprovedNodeAddresses(e).findAny().isPresent()) {
      labels.remove(NetworkScope.NODE_ADDRESSES_LABEL);
    }
    // Ports make the ID a DNS name, and the worker could choose another endpoint's.
    boolean mayUseId = limits.allowsName(e.id().substring(0, RecordLimits.MIN_ENDPOINT_ID_DIGITS));
    if (!mayUseId) {
      labels.keySet().removeIf(key -> key.startsWith(PolicyLabels.PORT));
    }
    GatewayRole role = e.gateway();
    EndpointRecord admitted =
        new EndpointRecord(
            e.id(),
            limits.allowsName(e.name()) ? e.name() : "",
            e.networkId(),
            e.vni(),
            e.ips(),
            e.mac(),
            labels,
            e.fence(),
            e.aliases().stream().filter(limits::allowsName).toList(),
            mayUseId ? e.ports() : List.of(),
            e.allowedAddresses().stream().filter(network::mayUse).toList(),
            role == null
                ? null
                : role.withRoutes(
                    role.routes().stream().filter(r -> network.mayAdvertise(r.subnet())).toList()));
    return admitted.equals(e) ? e : admitted;
  }

  /** The member with its registered name, and the labels that count. */
  public Member admit(Member m) {
    SortedMap<String, String> labels = new TreeMap<>(limits.effectiveHostLabels(m.labels()));
    if (!limits.hostLabels().containsKey(GATEWAY_LABEL)) {
      boolean approved = gatewayRequest(m.labels()).filter(approvals::contains).isPresent();
      labels.compute(GATEWAY_LABEL, (_, _) -> approved ? "true" : null);
    }
    return new Member(
        m.id(),
        name.isEmpty() ? m.name() : name,
        m.address(),
        m.state(),
        m.incarnation(),
        m.generation(),
        m.version(),
        m.rttMillis(),
        labels,
        m.degraded());
  }

  private Optional<Approval> gatewayRequest(Map<String, String> declared) {
    String region = limits.effectiveHostLabels(declared).getOrDefault(REGION_LABEL, "");
    return region.isEmpty()
            || limits.hostLabels().containsKey(GATEWAY_LABEL)
            || !Boolean.parseBoolean(declared.get(GATEWAY_LABEL))
        ? Optional.empty()
        : Optional.of(new Approval.Gateway(region));
  }

  /** The approvals that the worker's unfiltered labels and records are waiting for. */
  public List<Approval> pending(
      Map<String, String> labels, Collection<EndpointRecord> endpoints, List<Service> services) {
    Set<Approval> wanted = new LinkedHashSet<>();
    gatewayRequest(labels).ifPresent(wanted::add);
    for (EndpointRecord endpoint : endpoints) {
      NetworkScope own = networks.get(endpoint.networkId());
      if (own != null) {
        own.unapproved(endpoint, services)
            .forEach(subnet -> wanted.add(new Approval.Route(own.network().name(), subnet)));
      }
    }
    approvals.forEach(wanted::remove);
    return List.copyOf(wanted);
  }

  /** The frames that it may send into these networks, given its admitted endpoints. */
  public FrameScope frames(Collection<EndpointRecord> admitted, Set<String> networkIds) {
    SortedMap<Integer, FrameScope.Sources> sources = new TreeMap<>();
    networks.forEach((id, own) -> {
      if (networkIds.contains(id)) {
        List<MacAddress> macs =
            admitted.stream()
                .filter(e -> e.networkId().equals(id))
                .map(EndpointRecord::mac)
                .toList();
        sources.put(own.network().vni(), new FrameScope.Sources(macs, own.sources()));
      }
    });
    return new FrameScope(sources);
  }
}
