package io.weft.overlay.planner;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.EndpointNamespace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Computes the data plane's desired state from membership, registry and endpoints (INV-NET-2).
 *
 * <ul>
 *   <li>A network is present only while it has a local endpoint. A lease alone needs no device, and
 *       nothing would receive the frames that peers flood.
 *   <li>Remote endpoints are those of alive or suspect members, and those of a failed member while
 *       its tunnel has keys, since its kernel may still forward (INV-NET-4). The endpoints of a
 *       member that left or was removed are dropped.
 *   <li>Every alive or suspect member has a tunnel, even without a shared network, so that keys are
 *       ready for the first packet. Other members have one while there are keys (see {@link
 *       PeerKeys}). In a sparse mesh, an idle peer without keys has forwarding entries but no
 *       tunnel.
 * </ul>
 *
 * <p>The planner is incremental. An endpoint or lease change costs as much as the addresses that it
 * touches, and a host change as much as that host's endpoints. The result never depends on the
 * history.
 */
public final class Planner {
  private final SortedMap<String, PersistentMap<String, EndpointRecord>> local = new TreeMap<>();
  private final SortedMap<String, NetworkPlan> networks = new TreeMap<>();
  private final FrameScopes scopes = new FrameScopes();
  private final HostPlan hosts;
  private ClusterEndpoints endpoints = ClusterEndpoints.NONE;
  private PersistentMap<String, EndpointNamespace> namespaces = PersistentMap.empty();

  /** Starts from nothing, so the first plan is a full one. */
  public Planner(PlannerInput input) {
    hosts = new HostPlan(input);
  }

  /** Replaces all peers and the settings. This host's ID, address and driver must stay the same. */
  public void hostsChanged(PlannerInput input) {
    peersChanged(input, hosts.peerIds());
  }

  /** Replaces some peers and the settings. A changed peer that the input lacks is removed. */
  public void peersChanged(PlannerInput input, Collection<NodeId> changed) {
    hosts.update(
        input, changed, host -> networks.values().forEach(network -> network.routeChanged(host)));
  }

  /** Must see every registry change; a replaced registry needs a new planner. */
  public void registryChanged(RegistryChange change) {
    if (change instanceof RegistryChange.LeaseIs(Lease lease)) {
      leaseChanged(lease.networkId(), lease.block());
    } else if (change instanceof RegistryChange.LeaseGone gone) {
      leaseChanged(gone.networkId(), gone.block());
    }
  }

  private void leaseChanged(String networkId, IpPrefix block) {
    NetworkPlan network = networks.get(networkId);
    if (network != null) {
      network.leaseChanged(block);
    }
  }

  /**
   * Plans for these endpoints, which include this host's.
   *
   * @param paths the namespace of each local endpoint that has one, by ID
   */
  public Plan plan(ClusterEndpoints now, PersistentMap<String, EndpointNamespace> paths) {
    PersistentMap<String, EndpointNamespace> before = namespaces;
    namespaces = paths;
    now.diff(endpoints, (host, e) -> update(host, e, false), (host, e) -> update(host, e, true));
    endpoints = now;
    paths.diff(before, (id, _, _) -> networks.values().forEach(network -> network.planPort(id)));
    List<Finding> findings = new ArrayList<>();
    hosts.tunnels().addFindingsTo(findings);
    selectNetworks(findings);
    List<DesiredNetwork> desired = new ArrayList<>();
    List<NetworkEndpoints> placed = new ArrayList<>();
    for (NetworkPlan network : networks.values()) {
      desired.add(network.plan(findings));
      placed.add(network.endpoints());
    }
    desired.sort(Comparator.comparingInt(DesiredNetwork::vni));
    return new Plan(
        new DesiredState(
            hosts.input().localVtep(), desired, scopes.tunnels(hosts, now, networks.keySet())),
        findings,
        placed);
  }

  private EndpointNamespace netnsOf(String id) {
    return namespaces.getOrDefault(id, EndpointNamespace.NONE);
  }

  private void update(NodeId host, EndpointRecord endpoint, boolean added) {
    String id = endpoint.networkId();
    if (host.equals(hosts.input().self())) {
      local.put(
          id,
          local
              .getOrDefault(id, PersistentMap.empty())
              .with(endpoint.id(), added ? endpoint : null));
    }
    NetworkPlan network = networks.get(id);
    if (network != null) {
      network.update(host, endpoint, added);
    }
  }

  /**
   * Keeps a plan for each network with a local endpoint. A network that the registry lacks is
   * planned from its endpoints' records, unless its VNI was reassigned (INV-NET-5).
   */
  private void selectNetworks(List<Finding> findings) {
    RegistryView registry = hosts.input().registry();
    local.values().removeIf(Map::isEmpty);
    networks.keySet().retainAll(local.keySet());
    Map<Integer, String> vnis = new TreeMap<>();
    local.forEach((id, own) -> {
      Optional<Network> known = registry.networkById(id);
      int vni = known.isPresent() ? known.get().vni() : own.values().iterator().next().vni();
      boolean ours =
          vnis.computeIfAbsent(vni, v -> registry.networkByVni(v).map(Network::id).orElse(id))
              .equals(id);
      if (known.isEmpty()) {
        findings.add(new Finding.UnknownNetwork(id, vni, ours));
      }
      LocalNetwork network = new LocalNetwork(id, vni, known);
      NetworkPlan existing = networks.get(id);
      if (!ours) {
        networks.remove(id);
      } else if (existing == null || !existing.network().equals(network)) {
        networks.put(id, new NetworkPlan(network, hosts, endpoints, this::netnsOf));
      }
    });
  }
}
